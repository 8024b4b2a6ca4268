using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A simulated client that keeps incrementing a key on one connection, and checks that each reply is one more than the last.</summary>
internal sealed class CountingClient
{
    private const long TimeoutMs = 30_000;

    private readonly EventQueue _queue;
    private readonly SimulatedRespClient _link;
    private readonly string _key;
    private readonly string[] _increment;
    private long _count;
    private string? _surprise;

    public CountingClient(EventQueue queue, SimulatedRespClient link, string key, string[]? increment = null)
    {
        (_queue, _link, _key, _increment) = (queue, link, key, increment ?? ["INCR", key]);
        Increment();
    }

    public long PauseMs { get; init; } = 10;

    /// <summary>The longest time that an answered request has taken.</summary>
    public long LongestWaitMs { get; private set; }

    /// <summary>The current counter value. Fails the test if the client got an error, a wrong number or a disconnect.</summary>
    public long Count
    {
        get
        {
            Assert.True(_surprise is null, $"After {_count} increments of {_key}: {_surprise}");
            return _count;
        }
    }

    private void Increment()
    {
        if (_count > 0 && !_link.IsOpen)
        {
            _surprise = "a disconnect";
            return;
        }

        var sentMs = _queue.NowMs;
        _link.Call(_increment, TimeoutMs, reply =>
        {
            if (reply?.Text != $"{_count + 1}")
            {
                _surprise = reply?.ToString() ?? "no answer";
                return;
            }
            _count++;
            LongestWaitMs = Math.Max(LongestWaitMs, _queue.NowMs - sentMs);
            _queue.AfterMs(PauseMs, Increment);
        });
    }
}
