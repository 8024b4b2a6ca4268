using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A client that keeps appending to one list and incrementing a few counters, so that a lost, repeated or reordered write shows.</summary>
internal sealed class CountingWriter
{
    private const int Counters = 8;

    private readonly SimulatedHost _router;
    private readonly bool _usesTransactions;
    private readonly long _pauseUs;
    private SimulatedRespClient _link;
    private int _sent;
    private bool _isStopping;

    public CountingWriter(SimulatedHost router, bool usesTransactions = false, long pauseUs = 5_000)
    {
        (_router, _usesTransactions, _pauseUs) = (router, usesTransactions, pauseUs);
        _link = Connect();
        Send();
    }

    /// <summary>The increments that were acknowledged.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>The increments whose outcome is not known.</summary>
    public int Unknown { get; private set; }

    public long? FirstAckMs { get; private set; }

    public long? LastAckMs { get; private set; }

    /// <summary>When the last acknowledged write was sent.</summary>
    public long? LastTakenSentMs { get; private set; }

    /// <summary>The values that the acknowledged increments have returned.</summary>
    public List<(string Key, long Value)> Results { get; } = [];

    public bool HasEnded { get; private set; }

    /// <summary>Keys of several shards.</summary>
    public static string[] Keys { get; } = [.. Enumerable.Range(0, Counters).Select(number => $"counter{number}")];

    public void Stop() => _isStopping = true;

    private SimulatedRespClient Connect() => _router.World.Cli.Connect(_router, SimulatedClusterTopology.RouterPort);

    private void Send()
    {
        string[][] increments = [.. Keys.Select(key => (string[])["INCR", key])];
        string[][] commands = _usesTransactions ? [["MULTI"], .. increments, ["EXEC"]] : [.. increments, ["RPUSH", "order", $"{_sent++}"]];
        var sentMs = _router.World.Queue.NowMs;
        _link.Send(commands, 10_000, (replies, _) =>
        {
            var results = _usesTransactions ? [.. Enumerable.Repeat(replies[^1], Counters)] : replies[..Counters];
            var taken = results.Count(reply => reply is { IsError: false, IsNull: false });
            Acknowledged += taken;
            Unknown += results.Count(reply => reply is null || reply.Text.StartsWith("UNKNOWNOUTCOME", StringComparison.Ordinal));
            if (taken > 0)
            {
                (FirstAckMs, LastAckMs) = (FirstAckMs ?? _router.World.Queue.NowMs, _router.World.Queue.NowMs);
                LastTakenSentMs = sentMs;
                var values = _usesTransactions ? [.. replies[^1]!.Items] : results;
                Results.AddRange(Keys.Zip(values).Where(pair => pair.Second is { IsError: false }).Select(pair => (pair.First, pair.Second!.Integer)));
            }

            HasEnded = _isStopping;
            if (!HasEnded)
            {
                _link = replies[^1] is null ? Connect() : _link;
                _router.World.Queue.After(_pauseUs, Send);
            }
        });
    }
}
