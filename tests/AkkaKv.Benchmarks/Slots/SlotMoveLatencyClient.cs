using System.Diagnostics;
using System.Globalization;
using AkkaKv.Benchmarks.SideBySide;
using AkkaKv.Slots;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>A cluster client that sets keys in the moving slots one at a time, follows MOVED and ASK, and times each SET including its redirections.</summary>
/// <param name="firstPort">Any master's port.</param>
internal sealed class SlotMoveLatencyClient(int firstPort) : IDisposable
{
    /// <summary>One hash tag for each of the slots that the benchmark moves, starting at slot 0.</summary>
    public static readonly string[] Tags = FindTags(SlotMoveBenchmark.MovingSlots);

    private readonly Dictionary<int, RespConnection> _connections = [];
    private readonly int[] _homes = [.. Enumerable.Repeat(firstPort, Tags.Length)];
    private readonly List<double> _waits = [];
    private volatile bool _isEnding;
    private Thread? _thread;
    private Exception? _failure;

    public void Start()
    {
        _thread = new Thread(() =>
        {
            try
            {
                Write();
            }
            catch (Exception failure) when (failure is IOException or InvalidOperationException)
            {
                _failure = failure;
            }
        });
        _thread.Start();
    }

    /// <summary>Stops the writing client, and returns the maximum and the 99.9th percentile of its SET latencies, in milliseconds.</summary>
    public (double Longest, double P999) Stop()
    {
        _isEnding = true;
        _thread!.Join();
        if (_failure is not null)
        {
            throw new InvalidOperationException($"A client of the cluster got an error: {_failure.Message}", _failure);
        }

        _waits.Sort();
        return (_waits[^1], _waits[(int)(_waits.Count * 0.999)]);
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    /// <summary>Finds a hash tag for each of the first <paramref name="slots"/> slots.</summary>
    public static string[] FindTags(int slots)
    {
        var tags = new string[slots];
        for (int number = 0, found = 0; found < slots; number++)
        {
            var tag = number.ToString(CultureInfo.InvariantCulture);
            if (KeySlot.Of(System.Text.Encoding.ASCII.GetBytes(tag)) is var slot && slot < slots && tags[slot] is null)
            {
                (tags[slot], found) = (tag, found + 1);
            }
        }

        return tags;
    }

    private void Write()
    {
        var random = new Random(1);
        while (!_isEnding)
        {
            var slot = random.Next(Tags.Length);
            var began = Stopwatch.GetTimestamp();
            Set(slot);
            _waits.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }
    }

    private void Set(int slot)
    {
        var (port, asks) = (_homes[slot], false);
        while (true)
        {
            try
            {
                if (asks)
                {
                    ConnectionTo(port).Call("ASKING");
                }

                ConnectionTo(port).Call("SET", $"{{{Tags[slot]}}}:probe", "1");
                return;
            }
            catch (InvalidOperationException answer)
                when (answer.Message.Contains("MOVED ", StringComparison.Ordinal) || answer.Message.Contains("ASK ", StringComparison.Ordinal))
            {
                port = int.Parse(answer.Message.AsSpan(answer.Message.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);
                asks = answer.Message.Contains("-ASK ", StringComparison.Ordinal);
                if (!asks)
                {
                    _homes[slot] = port;
                }
            }
            catch (InvalidOperationException answer) when (answer.Message.Contains("TRYAGAIN", StringComparison.Ordinal))
            {
                Thread.Sleep(1);
            }
        }
    }

    private RespConnection ConnectionTo(int port)
    {
        if (!_connections.TryGetValue(port, out var connection))
        {
            _connections[port] = connection = new RespConnection(port);
        }

        return connection;
    }
}
