using AkkaKv.Commands;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Node.Saving;

/// <summary>
/// The services that a data node offers to the classes that save and load its data. Those classes are built before the engine, which calls them, so their
/// constructors must not read the engine.
/// </summary>
internal interface ISavingHost
{
    /// <summary>The command engine that operates on the node's data.</summary>
    CommandEngine Engine { get; }

    /// <summary>Whether a client or the master waits for an fsync.</summary>
    bool AwaitsFsync { get; }

    /// <summary>Whether the node is a member of a write quorum, which relies on the data that the node has confirmed.</summary>
    bool HasQuorum { get; }

    /// <summary>The replication position to note in the append-only file; null without a quorum.</summary>
    AofPosition? GetAofPosition();

    /// <summary>The replication position to store in an RDB file; null if there is none.</summary>
    RdbReplicationPosition? GetHistory();
}
