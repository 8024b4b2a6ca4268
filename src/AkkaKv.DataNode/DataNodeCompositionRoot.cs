using AkkaKv.Commands;
using AkkaKv.DataNode.Catalog;
using AkkaKv.DataNode.CrossShard;
using AkkaKv.DataNode.Moves;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Keyspace;
using AkkaKv.Node.Rotation;
using AkkaKv.Node.Routes;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.DataNode;

/// <summary>Builds the parts of a data node and connects them.</summary>
/// <remarks>
/// The command engine and three components (replication, saving and <see cref="DataNodeServerControl"/>) call each other. The three are constructed before the
/// engine, and reach it and other later components through <see cref="DataNodeCompositionRoot"/>, which they must not do in their constructors.
/// </remarks>
internal sealed class DataNodeCompositionRoot : ISaveAndLoadHost, IReplicationListener, IDisposable
{
    private readonly IDisk _disk;
    private readonly ILog _log;

    /// <summary>Builds the data node's parts, without touching the data files or the network.</summary>
    public DataNodeCompositionRoot(DataNodeContext context, DataNodeSharedServices setup)
    {
        var (settings, machine, log) = (context.Settings, context.Machine, context.Log);
        (_disk, _log) = (machine.Disk, log);

        var store = new KeyValueStore(
            settings.Get(Setting.Databases), settings.HasShards ? SharedHashSeed.Of(_disk, settings) : machine.Random.NextUInt64(),
            freesElsewhere: memory => machine.Workers.Run(memory.Dispose));
        var saving = new SaveAndLoadServices(this, machine, context.Shell.Keyspace, log) { Reserved = context.Reserved };
        DiskQueue = saving.DiskQueue;
        Replication = new ReplicationController(settings, setup.InForce, setup.Tls, context.Traffic, setup.Fence,
            new ReplicationContext(GetEngine, context.Shell.ReplicationActors, machine, log) { Reserved = context.Reserved, DiskQueue = DiskQueue }, this);
        Persistence = new NodePersistence(saving, settings.Values, settings.DataFileDirectory);
        Aof = new NodeAof(saving, settings.Values, settings.DataFileDirectory, new ReplyDurabilityGate(machine.Clock, Replication.Quorum))
        {
            ResumesAfterPowerLoss = Replication.Quorum.MemberState.ResumesAfterPowerLoss,
        };
        Streams = new WritePropagationTargets(Replication, Aof);
        var server = new DataNodeServerControl(context, Persistence, Aof, Replication, setup.Desk, setup.Tls, this);

        Engine = BuiltInCommands.CreateEngine(store, setup.InForce, server, Replication, Streams, machine.Random.NextUInt64());
        Engine.Status = context.Status;
        Engine.Unconfirmed = Replication.Quorum.IsOn ? Engine.CreateUnconfirmedChanges() : null;
        if (settings.HasShards)
        {
            var cluster = Engine.Cluster = InitialClusterState.Of(settings, machine.Clock.UnixMs());
            var routes = new MasterRoutes(machine, log, () => Replication.OutgoingTls, () => Engine.Settings.ClusterSecret.Value);
            Mover = new SlotMover(new SlotMoveServices(context, Engine, Replication, Streams, routes));
            Bootstrap = new ClusterBootstrapStateExchange(machine, cluster, Replication, context.Shell, log);
            Engine.CrossShard.Peers = Peers = Replication.Quorum.IsOn ? new ShardPeers(context, Engine, Replication, Aof.Commits, routes) : null;
        }

        Turn = new KeyspaceWorkContext(Engine, Aof.Commits, setup.Fence, machine) { Reserved = context.Reserved, Peers = Peers };
        Streams.Throttle = Engine.Throttle;
        Backpressure = new WriteBackpressure(context, Engine, Replication, Aof);
        Checkpoints = new CheckpointCommand(context, Engine, Replication, Aof.Commits);
        Startup = new StartupDataLoader(saving, Persistence, Aof, settings, Replication, OnLoaded);
        Role = new RoleChangeHandler(context, Replication, Startup, server);
        MemoryLimit = new CopyMemoryLimit(context, Engine, Replication);
        Status = new StatusReporter(context, Engine, Replication, MemoryLimit);
        Publishing = new ClusterPublishForwarder(context, Engine);
        Passwords = new NodePasswords(context, Engine);
        Settings = new SettingChangeHandler(context, Passwords, Turn, new TlsParameters(setup.Tls), Replication, Persistence, Aof, Status);
        Stop = new DataNodeShutdownSequence(context, Engine, Replication, Persistence, Aof, Startup);
    }

    public CommandEngine Engine { get; }

    public ReplicationController Replication { get; }

    public DiskQueue DiskQueue { get; }

    public NodePersistence Persistence { get; }

    public NodeAof Aof { get; }

    public WritePropagationTargets Streams { get; }

    /// <summary>Moves slots to other shards; null in a node without shards.</summary>
    public SlotMover? Mover { get; }

    /// <summary>Exchanges the state that bootstraps a manually created cluster; null in a node without shards.</summary>
    public ClusterBootstrapStateExchange? Bootstrap { get; }

    /// <summary>The connections for transactions across shards; null without shards or without a quorum.</summary>
    public ShardPeers? Peers { get; }

    public WriteBackpressure Backpressure { get; }

    public KeyspaceWorkContext Turn { get; }

    public CheckpointCommand Checkpoints { get; }

    public StartupDataLoader Startup { get; }

    public RoleChangeHandler Role { get; }

    public CopyMemoryLimit MemoryLimit { get; }

    public StatusReporter Status { get; }

    public ClusterPublishForwarder Publishing { get; }

    public NodePasswords Passwords { get; }

    public SettingChangeHandler Settings { get; }

    public DataNodeShutdownSequence Stop { get; }

    /// <summary>The node's side of the cluster's catalog; null without a cluster port, and until the settings are applied.</summary>
    public DataNodeCatalog? Catalog { get; set; }

    bool ISaveAndLoadHost.AwaitsFsync => Replication.AwaitsFsync || Engine.Events.AwaitsFsync;

    bool ISaveAndLoadHost.HasQuorum => Replication.Quorum.IsOn;

    bool IReplicationListener.OwesAnswers => Aof.Commits.HasHeldReplies();

    AofPosition? ISaveAndLoadHost.GetAofPosition() => Replication.GetAofPosition();

    RdbReplicationPosition? ISaveAndLoadHost.GetHistory() => Replication.GetHistory();

    void IReplicationListener.StatusChanged() => Status.Report();

    void IReplicationListener.PromotedFrom(string host, int port)
    {
        Role.Promoted(host, port);
        Catalog?.OnPromoted();
    }

    void IReplicationListener.LeadershipEnded() => Turn.GiveUpQuorum();

    void IReplicationListener.KeepAside(string reason, Action<string?> done) => BackupBeforeFullResync.Keep(_disk, Persistence, Aof, reason, done);

    void IReplicationListener.QuorumFileOutdated() => Aof.Stream?.Writer.WaitFor(DiskQueue);

    void IReplicationListener.DataAdopted() => Aof.DataReplaced();

    /// <summary>Closes the node's files and frees its data.</summary>
    public void Dispose()
    {
        Peers?.Dispose();
        Passwords.Dispose();
        Startup.Abandon();
        Aof.Dispose();
        Replication.DropWaitingSnapshot();
        Replication.DropDiskBacklog();

        // The directory may be moved aside or reopened next.
        DiskQueue.Close();
        DiskQueue.Drain();
        MemoryLimit.Dispose();
        Engine.Dispose();
        Engine.Store.Dispose();
    }

    private CommandEngine GetEngine() => Engine;

    private void OnLoaded()
    {
        DiskQueue.Drain();
        Role.OnLoaded();
        Catalog?.OnLoaded();
        Turn.Disk?.DefectLog = _log;
    }
}
