using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>The masters' latest load reports, with the memory limit of each shard's smallest node, which could be its next master.</summary>
internal sealed class ShardLoads(NodeRoster roster)
{
    /// <summary>A master may hear of a new slot map this much later than a sentinel.</summary>
    public const long MapDelayMs = 1_000;

    private const long DayMs = 24 * 3_600_000;

    private readonly Dictionary<string, (ShardLoad Load, long At, long? BusySince)> _reports = new(StringComparer.Ordinal);
    private long _mapVersion;
    private long _changedAt;
    private long? _workingSince;
    private long? _workedLongAt;

    /// <summary>Whether the shards together have little work, and have had no long spell of more for a day. Such a spell may come back daily.</summary>
    public bool IsQuiet(long now) => _workingSince is null && !(now - _workedLongAt < DayMs);

    /// <summary>A shard's last load, however old; null if it has reported none.</summary>
    public ShardLoad? Find(string shardName) => _reports.TryGetValue(shardName, out var report) ? report.Load : null;

    /// <summary>Records a report, and returns it with the limit of the whole shard.</summary>
    public ShardLoad Record(ShardLoad load, ClusterView view, long now)
    {
        if (view.Map?.Version is { } version && version != _mapVersion)
        {
            (_mapVersion, _changedAt) = (version, now);
        }

        var smallest = roster.PresentIn(load.ShardName, now).Where(node => !roster.IsLeaving(node, now)).Min(node => (long?)roster.MaxMemoryOf(node));
        if (smallest < (load.MaxMemory > 0 ? load.MaxMemory : long.MaxValue))
        {
            load = load with { MaxMemory = smallest.Value, OverheadBytes = Math.Min(load.OverheadBytes, smallest.Value / 2) };
        }

        _reports[load.ShardName] = (load, now, load.IsBusy ? _reports.GetValueOrDefault(load.ShardName).BusySince ?? now : null);
        var work = _reports.Values.Where(report => now - report.At < RebalanceScheduler.LoadAgeMaxMs).Sum(report => report.Load.BusyShare);
        _workingSince = work >= ShardThresholds.Busy / 2 ? _workingSince ?? now : null;
        _workedLongAt = now - _workingSince >= SplitPolicy.BusyMinMs ? now : _workedLongAt;
        return load;
    }

    /// <summary>The loads of all shards with slots; null if one is not known.</summary>
    public List<ShardLoad>? FindAll(ClusterView view, long now)
    {
        List<string> names = [.. view.Map?.Shards.Where(view.HasOrAwaitsSlots) ?? []];
        var areKnown = names.TrueForAll(name => _reports.TryGetValue(name, out var report) && now - report.At < RebalanceScheduler.LoadAgeMaxMs);
        return names.Count > 0 && areKnown ? names.ConvertAll(name => _reports[name].Load) : null;
    }

    /// <summary>Whether each key counts once in these loads. During a move and shortly after it, both shards count the moved keys.</summary>
    public bool AreExact(List<ShardLoad> loads, ClusterView view) => view.Map is { Moves.Count: 0 } map && map.Version == _mapVersion
        && loads.TrueForAll(load => !load.HasMovedKeys && _reports[load.ShardName].At >= _changedAt + MapDelayMs);

    /// <summary>How long a shard has been busy with the slots that it has now.</summary>
    public long BusyForMs(string shardName, long now) =>
        _reports.GetValueOrDefault(shardName).BusySince is { } since ? now - Math.Max(since, _changedAt) : 0;

    /// <summary>Why the data would not fit into one shard fewer; null if they would, or if that is not known.</summary>
    /// <param name="ending">The shard that would give its slots away.</param>
    /// <param name="view">The sentinel's view of the cluster.</param>
    /// <param name="now">The current time in milliseconds.</param>
    public string? FindLackOfRoom(string ending, ClusterView view, long now)
    {
        if (FindAll(view, now) is not { Count: > 1 } loads || loads.Exists(load => load.Evicts)
            || loads.Find(load => load.ShardName == ending) is not { } source)
        {
            return null;
        }

        var room = loads.Where(load => load != source).Sum(RoomPlanner.RoomOf);
        return source.Bytes <= room
            ? null
            : $"{ending} would have to give away {ByteSizeFormatter.Format(source.Bytes)}, and the other shards have room for "
                + $"{ByteSizeFormatter.Format((long)room)}. Join another machine first, or delete keys";
    }
}
