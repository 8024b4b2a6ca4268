namespace AkkaKv.Platform;

/// <summary>How much memory the keys of one shard copy may take.</summary>
/// <param name="LimitBytes">What they hold, and all that their machine has free.</param>
/// <param name="ShareBytes">What they hold, and an equal part of what is free. The shares of a machine's copies add up to its limit.</param>
public readonly record struct MemoryAllowance(long LimitBytes, long ShareBytes)
{
    /// <summary>The allowance that keeps to both.</summary>
    public MemoryAllowance Min(MemoryAllowance other) => new(Math.Min(LimitBytes, other.LimitBytes), Math.Min(ShareBytes, other.ShareBytes));
}

/// <summary>What one shard copy takes of its machine's <c>maxmemory</c>.</summary>
/// <param name="Shard">Its shard.</param>
/// <param name="KeyBytes">The memory of its keys.</param>
/// <param name="OverheadBytes">The rest, such as its backlog and clients.</param>
/// <param name="GivesSlots">Whether it is the source of a slot move, or still has the keys of one.</param>
/// <param name="TakesSlotsOf">The shard from which slots are moving to it; null if none are.</param>
public readonly record struct CopyMemoryUse(string Shard, long KeyBytes, long OverheadBytes, bool GivesSlots = false, string? TakesSlotsOf = null)
{
    /// <summary>The part of its backlog that is still empty.</summary>
    public long BacklogToComeBytes { get; init; }
}

/// <summary>Divides a machine's <c>maxmemory</c> among its shard copies, and collects what their replicas' machines allow. All threads may use it.</summary>
/// <remarks>
/// Nothing is reserved: each copy may take what the others leave, as the keys of one server do. So no limit is below what a copy holds unless the machine
/// itself is over its limit, and then all copies give way in proportion. Replicas cannot refuse or evict, so their masters keep to their allowances too.
/// </remarks>
public sealed class SharedMaxMemory
{
    /// <summary>The fraction of the limit by which a slot move between two copies may exceed it. Its keys are on the machine twice until it ends.</summary>
    public const double MoveExcess = 0.15;

    /// <summary>Each copy may have this part of an equal share, or a small shard on a full machine would evict its newest keys.</summary>
    private const double GuaranteedShare = 0.125;

    /// <summary>Replicas report every second.</summary>
    private const long ReportLastsMs = 3_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, (CopyMemoryUse Use, long CountedKeyBytes, bool HasTaken)> _copies = [];
    private readonly Dictionary<(int Master, string Replica), (MemoryAllowance Allowance, long At)> _replicas = [];

    /// <summary>The <c>maxmemory</c> that was last set at any copy while the process ran; null if none was.</summary>
    public long? ChangedLimit
    {
        get
        {
            lock (_gate)
            {
                return field;
            }
        }

        set
        {
            lock (_gate)
            {
                field = value;
            }
        }
    }

    /// <summary>How many copies have reported.</summary>
    public int Copies
    {
        get
        {
            lock (_gate)
            {
                return _copies.Count;
            }
        }
    }

    /// <summary>The part of each copy's share that the backlogs will take. A split leaves them mostly empty, and the first moves fill them.</summary>
    public long BacklogToComeBytes
    {
        get
        {
            lock (_gate)
            {
                return _copies.Count > 1 ? _copies.Values.Sum(one => one.Use.BacklogToComeBytes) / _copies.Count : 0;
            }
        }
    }

    /// <summary>Records what a copy uses, and returns its allowance; null if it has the machine to itself, or there is no limit.</summary>
    public MemoryAllowance? Report(int copy, CopyMemoryUse use, long maxMemory)
    {
        lock (_gate)
        {
            Record(copy, use);
            return _copies.Count > 1 && maxMemory > 0 ? Divide(copy, maxMemory) : null;
        }
    }

    /// <summary>Forgets a copy that has stopped.</summary>
    public void Remove(int copy)
    {
        lock (_gate)
        {
            _copies.Remove(copy);
        }
    }

    /// <summary>Records the allowance that another machine gives a replica of one of these copies.</summary>
    public void RecordReplica(int master, string replica, MemoryAllowance allowance, long now)
    {
        lock (_gate)
        {
            _replicas[(master, replica)] = (allowance, now);
        }
    }

    /// <summary>The smallest allowance of a copy's replicas; null if none has one.</summary>
    public MemoryAllowance? FindSmallestReplica(int master, long now)
    {
        MemoryAllowance? smallest = null;
        lock (_gate)
        {
            foreach (var (key, (allowance, at)) in _replicas)
            {
                if (now - at >= ReportLastsMs)
                {
                    _replicas.Remove(key);
                }
                else if (key.Master == master)
                {
                    smallest = allowance.Min(smallest ?? allowance);
                }
            }
        }

        return smallest;
    }

    /// <summary>While slots move within the machine, their keys go on counting at the source alone.</summary>
    private void Record(int copy, CopyMemoryUse use)
    {
        var isKnown = _copies.TryGetValue(copy, out var before);
        var hasTaken = isKnown && _copies.Any(
            other => other.Key != copy && (other.Value.Use.Shard == use.TakesSlotsOf || (before.HasTaken && other.Value.Use.GivesSlots)));
        var hasGiven = isKnown && use.GivesSlots && _copies.Any(other => other.Key != copy && other.Value.HasTaken);

        // A source may begin to take slots before it has removed the keys that it gave away. They must not go on counting here once they count there.
        var counted = hasTaken ? Math.Min(before.CountedKeyBytes, hasGiven ? long.MaxValue : use.KeyBytes)
            : hasGiven ? Math.Max(before.CountedKeyBytes, use.KeyBytes)
            : use.KeyBytes;
        _copies[copy] = (use, counted, hasTaken);
    }

    private MemoryAllowance Divide(int copy, long maxMemory)
    {
        var (use, counted, hasTaken) = _copies[copy];
        var allKeys = _copies.Values.Sum(one => one.CountedKeyBytes);
        var free = maxMemory - allKeys - _copies.Values.Sum(one => one.Use.OverheadBytes);
        var limit = counted + (free >= 0 ? free : (long)((double)free * counted / Math.Max(1, allKeys)));
        var share = free >= 0 ? counted + (free / _copies.Count) : limit;
        var least = (long)(GuaranteedShare * maxMemory / _copies.Count);
        return hasTaken
            ? new MemoryAllowance(limit + (long)(MoveExcess * maxMemory), Math.Max(least, share + use.KeyBytes - counted))
            : new MemoryAllowance(Math.Max(least, limit), Math.Max(least, share));
    }
}
