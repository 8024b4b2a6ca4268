using AkkaKv.Commands.Search;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol.Records;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Loads a master's snapshot into a separate store, leaving the replica's current data untouched.</summary>
internal sealed class SnapshotLoadInProgress : IDisposable
{
    private readonly RdbKeyspaceLoader _loader;
    private readonly RdbReader _reader;

    public SnapshotLoadInProgress(ReplicationId id, long offset, int databaseCount, ulong hashSeed, KeySlotGrouping? grouping, AccessClockConverter use)
    {
        (Id, Offset) = (id, offset);
        Store = new KeyValueStore(databaseCount, hashSeed) { NewEntryClock = use.NewClock, Grouping = grouping };
        _loader = new RdbKeyspaceLoader(Store, use: use);
        _reader = new RdbReader(_loader);
    }

    /// <summary>The id of the replication history to which the snapshot belongs.</summary>
    public ReplicationId Id { get; }

    /// <summary>The replication offset at the moment of the snapshot.</summary>
    public long Offset { get; }

    /// <summary>The epoch of the master that sends the snapshot; see <see cref="UpstreamLinkEffect.BeginSnapshotLoad.MasterEpoch"/>.</summary>
    public long MasterEpoch { get; init; }

    /// <summary>The store with the snapshot's keys loaded so far.</summary>
    public KeyValueStore Store { get; }

    /// <summary>The database to which the replication stream's commands after the snapshot apply, until the next SELECT.</summary>
    public int StreamDatabase => Math.Max(_loader.StreamDatabase, 0);

    /// <summary>The members of the master's quorum at the moment of the snapshot; empty if it does not name any.</summary>
    public IReadOnlyList<string> QuorumMembers => _loader.QuorumMembers;

    /// <summary>The source code of the function libraries in the master's snapshot.</summary>
    public IReadOnlyList<byte[]> FunctionLibraries => _loader.FunctionLibraries;

    /// <summary>The records in the snapshot.</summary>
    public IReadOnlyList<StreamRecord> Records => _loader.Records;

    /// <summary>The master's search indexes, once the snapshot is complete.</summary>
    public IndexDefinitionSet Indexes { get; private set; } = IndexDefinitionSet.Empty;

    /// <inheritdoc cref="RdbKeyspaceLoader.IsFromRedis8"/>
    public bool IsFromRedis8 => _loader.IsFromRedis8;

    /// <summary>After a failed load, whether the snapshot holds a data type that this server does not support.</summary>
    public bool HasUnsupportedType { get; private set; }

    /// <summary>Loads the next bytes of the master's snapshot. Returns an error text, or null.</summary>
    public string? Feed(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return _reader.Feed(bytes) == bytes.Length ? null : "RDB: more bytes than the file has";
        }
        catch (OutOfMemoryException)
        {
            return "not enough memory to load the master's data in addition to this node's own";
        }
        catch (RdbFormatException error)
        {
            HasUnsupportedType = error.IsUnsupported;
            return error.Message;
        }
    }

    /// <summary>Ends the load after the last byte. Returns the error if the snapshot is incomplete or unusable, or null.</summary>
    public string? Complete()
    {
        try
        {
            _reader.Complete();
            Indexes = IndexDefinitionSet.Of(_loader.Indexes);
            return null;
        }
        catch (Exception error) when (error is RdbFormatException or NotSupportedException)
        {
            HasUnsupportedType = error is NotSupportedException;
            return error.Message;
        }
    }

    public void Dispose() => Store.Dispose();
}
