using AkkaKv.Engine;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// The services that a data node offers to the classes that save and load its data. Those classes are built before the engine, which calls them, so their
/// constructors must not read the engine.
/// </summary>
internal interface ISaveAndLoadHost
{
    /// <summary>The command engine that operates on the node's data.</summary>
    CommandEngine Engine { get; }

    /// <summary>Whether a client or the master waits for an fsync.</summary>
    bool AwaitsFsync { get; }

    /// <summary>
    /// Whether the node is a member of its shard's write quorum. If so, the shard relies on the node to keep the writes that it has confirmed.
    /// </summary>
    bool HasQuorum { get; }

    /// <summary>The replication position to record in the append-only file; null if the shard does not use a quorum.</summary>
    AofPosition? GetAofPosition();

    /// <summary>The replication id and offset to store in an RDB file; null if the node has none to store.</summary>
    RdbReplicationPosition? GetHistory();
}
