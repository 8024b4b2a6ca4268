using AkkaKv.Commands;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Node.Saving;

/// <summary>
/// The data node, as the classes that save and load its data see it. They are built before the engine, which calls them, so their constructors must not read
/// it.
/// </summary>
internal interface ISavingHost
{
    /// <summary>The engine over the node's data.</summary>
    CommandEngine Engine { get; }

    /// <summary>Whether a client or the master waits for an fsync.</summary>
    bool AwaitsFsync { get; }

    /// <summary>Whether the node counts in a quorum, which relies on the data that it has confirmed.</summary>
    bool HasQuorum { get; }

    /// <summary>The replication position to note in the append-only file; null without a quorum.</summary>
    AofPosition? GetAofPosition();

    /// <summary>The replication position to store in an RDB file; null if there is none.</summary>
    RdbReplicationPosition? GetHistory();
}
