using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Platform;

namespace AkkaKv.DataNode;

/// <summary>Keeps a shard copy within the <see cref="SharedMaxMemory"/> of its machine, and a master also within that of its replicas' machines.</summary>
internal sealed class CopyMemoryLimit(DataNodeContext context, CommandEngine engine, ReplicationController replication) : IDisposable
{
    /// <summary>Every change of <see cref="Allowance"/> is sent to all machines, so it moves in steps of this part of <c>maxmemory</c>.</summary>
    private const int StepsPerLimit = 256;

    /// <summary>The source of a move begins to remove the moved keys only when it has stored the new slot map.</summary>
    private const long RemovalDelayMs = 1_000;

    /// <summary>An import fills the master before the replicas' machines can report that they allow for it.</summary>
    private const long ImportAdvanceMs = 3_000;

    private readonly SharedMaxMemory _machine = context.Settings.MemoryBudget.MaxMemory;
    private readonly int _copy = context.Settings.Gateway.Copy;

    /// <summary>The <c>maxmemory</c> that the other copies know of. They do not read what CONFIG REWRITE has saved for this one.</summary>
    private long _maxMemory = context.Settings.Rewritten.Contains(Setting.MaxMemory.Path!) ? -1 : engine.Settings.MaxMemory;
    private long _givesUntil = long.MinValue;
    private bool _isImporting;
    private long _advanceUntil = long.MinValue;
    private long _limitBeforeImport;

    /// <summary>What this machine allows the copy's keys; null if the copy has the machine to itself.</summary>
    public MemoryAllowance? Allowance { get; private set; }

    /// <summary>Makes room for an import that the last keyspace message has begun.</summary>
    public void EndTurn()
    {
        if (_isImporting != (engine.Cluster is { IsImporting: true }))
        {
            _isImporting = !_isImporting;
            _advanceUntil = _isImporting ? context.MonotonicMs + ImportAdvanceMs : _advanceUntil;
            Cron();
        }
    }

    /// <summary>Updates the limit; call several times a second.</summary>
    public void Cron()
    {
        if (!context.Settings.Cluster.HasRoster)
        {
            return;
        }

        ShareSetting();
        if (context.Settings.IsSpare)
        {
            return;
        }

        var use = Measure();
        var own = _machine.Report(_copy, use, _maxMemory);
        replication.ShareBacklog(_machine.Copies);
        var step = Math.Max(1, _maxMemory / StepsPerLimit);
        Allowance = own is var (limit, share) ? new MemoryAllowance((limit + (step / 2)) / step * step, (share + (step / 2)) / step * step) : null;
        var smallest = _machine.FindSmallestReplica(_copy, context.MonotonicMs) is { } replica ? replica.Min(own ?? replica) : own;
        var settings = engine.Settings;
        settings.CopiesOnMachine = _machine.Copies;
        settings.SharedMemoryLimit = AddAdvance(smallest?.LimitBytes) + use.OverheadBytes ?? long.MaxValue;
        settings.MemoryShare = smallest?.ShareBytes + use.OverheadBytes ?? long.MaxValue;
        if (smallest is not null && !replication.IsReplica)
        {
            engine.OnMemoryLimitChanged();
        }
    }

    public void Dispose() => _machine.Remove(_copy);

    private long? AddAdvance(long? limit)
    {
        if (context.MonotonicMs >= _advanceUntil)
        {
            _limitBeforeImport = limit ?? _maxMemory;
            return limit;
        }

        return limit is null ? null : Math.Max(limit.Value, _limitBeforeImport + (long)(SharedMaxMemory.MoveExcess * _maxMemory));
    }

    /// <summary><c>maxmemory</c> is the machine's limit, so a CONFIG SET at one copy holds for all.</summary>
    private void ShareSetting()
    {
        if (engine.Settings.MaxMemory != _maxMemory)
        {
            _machine.ChangedLimit = _maxMemory = engine.Settings.MaxMemory;
        }
        else if (_machine.ChangedLimit is { } limit && limit != _maxMemory)
        {
            engine.Settings.MaxMemory = _maxMemory = limit;
            engine.OnMemoryLimitChanged();
        }
    }

    private CopyMemoryUse Measure()
    {
        var (moves, now) = (engine.Cluster?.View.Map?.Moves ?? [], context.MonotonicMs);
        _givesUntil = moves.Any(move => move.From == context.ShardName) ? now + RemovalDelayMs : _givesUntil;

        // Requests that wait for room do not count towards maxmemory, and must not cause refusals at the other copies.
        var waitingBytes = engine.Throttle.AwaitsRoom ? Math.Min(engine.ClientBytes, _maxMemory / 2) : 0;
        return new CopyMemoryUse(
            context.ShardName, engine.Store.UsedMemory - engine.Store.ReclaimBytes, engine.OverheadBytes - waitingBytes,
            GivesSlots: now < _givesUntil || engine.Slots.HasMovedKeys, TakesSlotsOf: moves.FirstOrDefault(move => move.To == context.ShardName)?.From)
        {
            BacklogToComeBytes = replication.BacklogSizeMax - replication.BacklogMemory,
        };
    }
}
