using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Saving;
using AkkaKv.Engine;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>The services of the data node that all parts of replication share.</summary>
/// <param name="engine">
/// Returns the node's command engine. The engine is constructed after the replication components, so their constructors must not call this.
/// </param>
/// <param name="actors">Starts the actors of the replication links.</param>
/// <param name="machine">The node's clock, disk and network.</param>
/// <param name="log">The keyspace's log.</param>
internal sealed class ReplicationContext(Func<CommandEngine> engine, IReplicationActors actors, MachineServices machine, ILog log)
{
    public CommandEngine Engine => engine();

    public IReplicationActors Actors { get; } = actors;

    /// <summary>The mailbox for the slices of snapshots; see <see cref="ReservedWorkQueue"/>.</summary>
    public IMailbox Reserved { get => field ?? Actors.Keyspace; init; }

    /// <summary>The keyspace's file operations.</summary>
    public DiskQueue DiskQueue { get => field ??= new(Machine, Actors.Keyspace); init; }

    public MachineServices Machine { get; } = machine;

    public ILog Log { get; } = log;

    /// <summary>The monotonic time in milliseconds, for timeouts.</summary>
    public long MonotonicMs => Machine.Clock.MonotonicMs;

    /// <summary>Generates a new random replication id.</summary>
    public ReplicationId NewId() => Machine.Random.NextReplicationId();
}
