using AkkaKv.Engine;
using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>The services shared by the classes that save and load one node's data.</summary>
/// <param name="Host">The data node whose data are saved and loaded.</param>
/// <param name="Machine">The data node's clock, disk and worker threads.</param>
/// <param name="Keyspace">The mailbox through which work runs inside the keyspace actor.</param>
/// <param name="Log">The data node's log.</param>
internal sealed record SaveAndLoadServices(ISaveAndLoadHost Host, MachineServices Machine, IMailbox Keyspace, ILog Log)
{
    /// <summary>The background saves that are running.</summary>
    public RunningSaves Running { get; } = new();

    /// <summary>The mailbox for the slices of snapshots; see <see cref="ReservedWorkQueue"/>.</summary>
    public IMailbox Reserved { get; init; } = Keyspace;

    /// <summary>The keyspace's file operations.</summary>
    public DiskQueue DiskQueue { get; } = new(Machine, Keyspace);

    /// <inheritdoc cref="ISaveAndLoadHost.Engine"/>
    public CommandEngine Engine => Host.Engine;

    /// <summary>The engine's time of day, in milliseconds since 1970.</summary>
    public long UnixMs => Engine.Server.UnixTimeMicroseconds / 1000;
}
