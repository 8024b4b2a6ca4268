using System.Collections;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Statistics;

/// <summary>The options of HOTKEYS START.</summary>
internal sealed class HotKeysOptions
{
    public bool ByTime { get; set; }

    public bool ByBytes { get; set; }

    /// <summary>How many keys HOTKEYS shows for each metric.</summary>
    public int Count { get; set; } = 10;

    /// <summary>How many milliseconds to collect hot keys for; 0 means until HOTKEYS STOP.</summary>
    public long DurationMs { get; set; }

    /// <summary>HOTKEYS samples one in this many commands.</summary>
    public int SampleRatio { get; set; } = 1;

    /// <summary>The slots that HOTKEYS observes; null for all.</summary>
    public BitArray? Slots { get; set; }
}

/// <summary>The total run time and bytes of a set of commands.</summary>
internal sealed class HotKeysCostTotals
{
    public long Nanoseconds { get; private set; }

    public long Bytes { get; private set; }

    public void Add(long nanoseconds, long bytes) => (Nanoseconds, Bytes) = (Nanoseconds + nanoseconds, Bytes + bytes);
}

/// <summary>
/// The hot key statistics collected since one HOTKEYS START. The keys of a command share its cost equally; a script's cost goes to the keys that it was given.
/// </summary>
internal sealed class HotKeys(IServerControl server, RandomSequence random, ShardScope scope, HotKeysOptions options, long startedAtMs)
{
    /// <summary>The reused list of a request's key positions is released if its capacity has grown beyond this size.</summary>
    private const int KeptPositionsMax = 1024;

    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private readonly ProcessCounters _atStart = server.GetCounters();
    private ProcessCounters _atStop;
    private long? _stoppedAtMs;

    public HotKeysOptions Options => options;

    public long StartedAtMs => startedAtMs;

    /// <summary>The top keys by run time in nanoseconds; null if not requested.</summary>
    public HeavyKeySketch? ByTime { get; } = options.ByTime ? new HeavyKeySketch() : null;

    /// <summary>The top keys by bytes; null if not requested.</summary>
    public HeavyKeySketch? ByBytes { get; } = options.ByBytes ? new HeavyKeySketch() : null;

    public HotKeysCostTotals All { get; } = new();

    /// <summary>The total run time and bytes of the commands in the slots that HOTKEYS observes.</summary>
    public HotKeysCostTotals Selected { get; } = new();

    /// <summary>The total run time and bytes of the sampled commands in the slots that HOTKEYS observes.</summary>
    public HotKeysCostTotals Sampled { get; } = new();

    /// <summary>The CPU time that the whole process used while HOTKEYS was collecting statistics.</summary>
    public (long UserMs, long SystemMs) ProcessorTime
    {
        get
        {
            ProcessCounters last = _stoppedAtMs is null ? server.GetCounters() : _atStop;
            return ((long)(1000 * (last.UserCpuSeconds - _atStart.UserCpuSeconds)), (long)(1000 * (last.SystemCpuSeconds - _atStart.SystemCpuSeconds)));
        }
    }

    public long ElapsedMs(long nowMs) => Math.Max(0, (_stoppedAtMs ?? nowMs) - startedAtMs);

    /// <summary>Whether HOTKEYS is still collecting statistics. Stops the collection if its duration has elapsed.</summary>
    public bool IsActive(long nowMs)
    {
        if (_stoppedAtMs is null && options.DurationMs > 0 && nowMs - startedAtMs >= options.DurationMs)
        {
            Stop(startedAtMs + options.DurationMs);
        }

        return _stoppedAtMs is null;
    }

    public void Stop(long nowMs) => (_stoppedAtMs, _atStop) = (nowMs, server.GetCounters());

    public void Record(CommandRow row, in RequestArguments request, in CommandCallCost cost, long nowMs)
    {
        // Count a transaction's individual commands, not its EXEC. Count a script as a whole, not the commands that it calls.
        if (!IsActive(nowMs) || row == KnownCommands.Exec || cost.RequestBytes == 0 || row.Parent?.Name == "hotkeys")
        {
            return;
        }

        long bytes = cost.RequestBytes + cost.ReplyBytes;
        All.Add(cost.Nanoseconds, bytes);
        FindKeys(row, request);
        if (options.Slots is { } slots && (_keys.Count == 0 || !slots[scope.Rules.SlotOf(request[_keys[0].Position])]))
        {
            return;
        }

        Selected.Add(cost.Nanoseconds, bytes);
        if (options.SampleRatio > 1 && random.Next() % (ulong)options.SampleRatio != 0)
        {
            return;
        }

        Sampled.Add(cost.Nanoseconds, bytes);
        foreach ((int position, _) in _keys)
        {
            ReadOnlySpan<byte> key = request[position];
            ulong hash = HeavyKeySketch.Hash(key);
            ByTime?.Add(key, hash, cost.Nanoseconds / _keys.Count);
            ByBytes?.Add(key, hash, bytes / _keys.Count);
        }
    }

    private void FindKeys(CommandRow row, in RequestArguments request)
    {
        _keys.Clear();
        if (_keys.Capacity > KeptPositionsMax)
        {
            _keys.Capacity = 0;
        }

        if (row.SingleKeyPosition > 0 && !row.Has(CommandFlags.PubSub))
        {
            _keys.Add((row.SingleKeyPosition, row.Keys[0]));
        }
        else if (row.Keys.Count > 0 && !CommandKeyExtractor.TryFind(row, request, _keys))
        {
            _keys.Clear();
        }
    }
}
