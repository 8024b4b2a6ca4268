using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>Measures a master's memory and work for its load reports.</summary>
internal sealed class ShardLoadMeter(CommandEngine engine)
{
    /// <summary>The weight of the newest report in <see cref="ShardLoad.BusyShare"/>. A short lull must not hide minutes of work.</summary>
    private const double NewestWeight = 0.2;

    private const long SampleEveryMs = 30_000;

    private const double GrowthBetweenReportsMax = 0.05;

    /// <summary>A move frees memory, and a large cache may take this long to fill it again.</summary>
    private const long EvictionRememberedMs = 3_600_000;

    private long _reportedBytes = long.MaxValue;
    private long _clientBytes;
    private double _busyShare;
    private double _workAfterSplit;
    private long _sampleAt;
    private long _evictedKeys;
    private long? _evictedAt;

    /// <summary>Whether the next report should not wait. A bulk load could fill a small machine before the answer that has it slowed.</summary>
    public bool HasGrownMuch => engine.Settings.MaxMemory > 0 && engine.Settings.Get(Setting.SplitOnNeed)
        && engine.Store.UsedMemory - _reportedBytes >= GrowthBetweenReportsMax * engine.Settings.MaxMemory;

    /// <summary>Describes the load since the last call.</summary>
    public ShardLoad Measure(string shardName, long now)
    {
        _busyShare += NewestWeight * ((engine.Statistics.TurnMicroseconds.PerSecond / 1e6) - _busyShare);
        engine.Statistics.IsBusy = _busyShare >= ShardThresholds.Busy;
        _reportedBytes = engine.Store.UsedMemory;

        // Evictions while the cluster can make room show only that a load has outrun a move. The rest of that load must still be slowed.
        _evictedAt = engine.Statistics.EvictedKeys > _evictedKeys && !engine.Throttle.IsRoomOffered ? now : _evictedAt;
        _evictedKeys = engine.Statistics.EvictedKeys;
        var evicts = engine.EvictableKeys.CanFreeMostMemory;
        Sample(now);
        return new ShardLoad(shardName, engine.Store.UsedMemory, engine.Statistics.Commands.PerSecond)
        {
            MaxMemory = engine.Settings.MaxMemory,
            OverheadBytes = MeasureOverhead(),
            Evicts = evicts,
            HasEvicted = evicts && now - _evictedAt < EvictionRememberedMs,
            HasMovedKeys = engine.Slots.HasMovedKeys,
            BusyShare = _busyShare,
            WorkAfterSplit = _workAfterSplit,
        };
    }

    /// <summary>Ends the measurements, because the node is a replica.</summary>
    public void Stop() => (engine.Statistics.Sample, engine.Statistics.IsBusy, _busyShare, _workAfterSplit) = (null, false, 0, 0);

    /// <summary>Counts the backlog that a move to this shard would fill, and leaves out a large request or reply that lasts for only one report.</summary>
    private long MeasureOverhead()
    {
        var backlogToCome = Math.Min(engine.Settings.Get(Setting.ReplBacklogSize), engine.Settings.MaxMemory / 2) - engine.Replication.BacklogMemory;

        // Requests that are held back need their memory only until there is room. If they counted, a move would take too many slots.
        (var former, _clientBytes) = (_clientBytes, engine.Throttle.AwaitsRoom ? 0 : engine.ClientBytes);
        return engine.OverheadBytes - engine.ClientBytes + Math.Min(former, _clientBytes) + Math.Max(0, backlogToCome);
    }

    private void Sample(long now)
    {
        if (engine.Statistics.Sample is { } sample)
        {
            (_workAfterSplit, engine.Statistics.Sample) = (sample.WorkAfterSplit, null);
        }
        else if (_busyShare < ShardThresholds.Busy)
        {
            _workAfterSplit = 0;
        }
        else if ((now >= _sampleAt || _workAfterSplit == 0) && engine.Settings.Get(Setting.SplitOnNeed))
        {
            (_sampleAt, engine.Statistics.Sample) = (now + SampleEveryMs, engine.Slots.CreateSample());
        }
    }
}
