using System.Buffers.Binary;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Catalog;

/// <summary>The changes of the catalog that this shard's transactions and scripts have made, and that the sentinels may not have yet.</summary>
/// <remarks>
/// <list type="number">
/// <item>A transaction that also writes keys waits until a majority of the sentinels answers (<c>CatalogChangeQueue</c>). A script cannot wait, because
/// its commands are not known beforehand.</item>
/// <item>The request runs, and <c>PendingWriteCollector</c> adds its changes here. Their record is in one transaction of the stream with the request's
/// writes, so a node has both or neither.</item>
/// <item>When the quorum has the record, the master or any successor proposes the changes (<c>PendingWriteProposal</c>). Until then they take precedence
/// over the catalog at that master, and the reply waits.</item>
/// <item>A second record removes the changes that the catalog has, or that a later change has overtaken.</item>
/// </list>
/// <para>Below <see cref="FeatureLevels.PendingCatalogWrites"/> there are no records, so only the master that ran a script knows of its changes.</para>
/// </remarks>
public sealed class PendingCatalogWrites
{
    private readonly IServerControl _server;
    private readonly IReplicationControl _replication;
    private readonly CommandEffects _effects;
    private readonly SortedDictionary<CatalogKey, PendingWrite> _writes = [];

    /// <summary>A random number that is drawn whenever no write is pending; see <see cref="WriterOf"/>.</summary>
    private long _series;

    internal PendingCatalogWrites(IServerControl server, IReplicationControl replication, CommandEffects effects) =>
        (_server, _replication, _effects) = (server, replication, effects);

    /// <summary>Raised when the catalog decides about a key again.</summary>
    internal event Action<CatalogKey>? Closed;

    /// <summary>Whether writes travel in the replication stream.</summary>
    public bool AreRecorded => _replication.FeatureLevel >= FeatureLevels.PendingCatalogWrites;

    /// <summary>Whether there are no writes, open or closed.</summary>
    public bool IsEmpty => _writes.Count == 0;

    /// <summary>The writes that may still have to be proposed. Of each key there is only the latest.</summary>
    public IEnumerable<PendingWrite> Open => _writes.Values.Where(write => write.IsOpen);

    /// <summary>The cluster whose catalog the writes are meant for. A data file may be loaded in another one.</summary>
    public string ClusterId { get; private set; } = "";

    /// <summary>The number of the latest request's writes.</summary>
    public long LastNumber { get; private set; }

    /// <summary>Whether a key has an open write.</summary>
    public bool IsOpen(CatalogKey key) => _writes.GetValueOrDefault(key) is { IsOpen: true };

    /// <summary>The open write of a key; null if it has none.</summary>
    public CatalogWrite? FindOpen(CatalogKey key) => IsOpen(key) ? _writes[key].Write : null;

    /// <summary>What a write puts into its entry of the catalog, so that the entry tells which write has made it.</summary>
    public long WriterOf(PendingWrite write) => write.IsRecorded ? _series + write.Number : 0;

    /// <summary>Whether an entry was made by a write that this one has replaced while it was pending.</summary>
    public bool Follows(PendingWrite write, long writer) => writer > _series && writer < WriterOf(write);

    /// <summary>Notes that a write needs no proposal any more. Each node finds that out by itself.</summary>
    public void Close(PendingWrite write)
    {
        write.IsOpen = false;
        Closed?.Invoke(write.Write.Key);
    }

    /// <summary>Removes the closed writes that precede all open ones, at all nodes of the shard. The node must be allowed to write.</summary>
    public void RemoveClosed()
    {
        long last = Open.Select(write => write.Number - 1).DefaultIfEmpty(LastNumber).Min();
        if (_writes.Values.Any(write => write.IsRecorded && write.Number <= last))
        {
            _effects.PropagateRecord(new StreamRecord { CatalogWritesDone = last });
            _effects.Flush();
        }

        Remove(write => write.Number <= last);
    }

    /// <summary>Forgets the writes that the next master does not know of.</summary>
    public void RemoveUnrecorded() => Remove(write => !write.IsRecorded);

    /// <summary>Adds the writes of the running request. Call it inside the group of its effects.</summary>
    internal void Add(IEnumerable<CatalogWrite> writes, string clusterId, long baseVersion)
    {
        (_series, ClusterId) = (IsEmpty ? DrawSeries() : _series, clusterId);
        long number = ++LastNumber;
        List<PendingWrite> added = [.. writes.Select(write => new PendingWrite(write, number, baseVersion, AreRecorded))];
        added.ForEach(write => _writes[write.Write.Key] = write);
        if (AreRecorded)
        {
            _effects.PropagateRecord(Encode(added));
        }
    }

    /// <summary>Applies a record. Returns false if it is of another kind.</summary>
    internal bool TryApply(StreamRecord? record)
    {
        if (record is { HasCatalogWritesDone: true })
        {
            Remove(write => write.Number <= record.CatalogWritesDone);
            return true;
        }

        if (record?.CatalogWrites is not { } list)
        {
            return false;
        }

        (_series, ClusterId) = (list.Series, list.ClusterId);
        foreach (RecordedCatalogWrite one in list.Writes)
        {
            var write = new CatalogWrite(new CatalogKey((CatalogKind)one.Kind, one.Name), one.HasValue ? one.Value : null) { IsRemoval = one.IsRemoval };
            _writes[write.Key] = new PendingWrite(write, one.Number, one.BaseVersion, isRecorded: true);
            LastNumber = Math.Max(LastNumber, one.Number);
        }

        return true;
    }

    /// <summary>The records that rebuild this state.</summary>
    internal IEnumerable<StreamRecord> GetRecords() => _writes.Values.Where(write => write.IsRecorded).ToList() is [_, ..] recorded ? [Encode(recorded)] : [];

    /// <summary>Call it before a snapshot's records are applied.</summary>
    internal void ForgetRecords() => Remove(write => write.IsRecorded);

    private StreamRecord Encode(List<PendingWrite> writes)
    {
        var list = new RecordedCatalogWrites { ClusterId = ClusterId, Series = _series };
        foreach (PendingWrite pending in writes)
        {
            CatalogWrite write = pending.Write;
            var one = new RecordedCatalogWrite
            {
                Kind = (int)write.Key.Kind,
                Name = write.Key.Name,
                IsRemoval = write.IsRemoval,
                Number = pending.Number,
                BaseVersion = pending.BaseVersion,
            };
            if (write.Value is not null)
            {
                one.Value = write.Value;
            }

            list.Writes.Add(one);
        }

        return new StreamRecord { CatalogWrites = list };
    }

    /// <summary>The number leaves room to add those of the writes.</summary>
    private long DrawSeries()
    {
        Span<byte> random = stackalloc byte[sizeof(long)];
        _server.FillRandom(random);
        return BinaryPrimitives.ReadInt64LittleEndian(random) & (long.MaxValue >> 1);
    }

    private void Remove(Func<PendingWrite, bool> isChosen)
    {
        foreach (PendingWrite write in _writes.Values.Where(isChosen).ToList())
        {
            _writes.Remove(write.Write.Key);
            if (write.IsOpen)
            {
                Close(write);
            }
        }
    }
}

/// <summary>One of the <see cref="PendingCatalogWrites"/>.</summary>
public sealed class PendingWrite(CatalogWrite write, long number, long baseVersion, bool isRecorded)
{
    /// <summary>The entry and its value.</summary>
    public CatalogWrite Write => write;

    /// <summary>Grows with each request that adds writes.</summary>
    public long Number => number;

    /// <summary>The version of the catalog that the request has seen. Another change of the entry after it takes precedence.</summary>
    public long BaseVersion => baseVersion;

    /// <summary>Whether the write is in the replication stream.</summary>
    public bool IsRecorded => isRecorded;

    /// <summary>Whether the write may still have to be proposed.</summary>
    public bool IsOpen { get; internal set; } = true;
}
