using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Commands;
using AkkaKv.DataNode;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary>
/// <c>/user/rehearsal</c>: warms up the code of a full resynchronisation by attaching a dummy replica to a small scratch keyspace on a background thread, then
/// stops. Otherwise compiling that code would block the keyspace for 40 ms when the first replica attaches.
/// </summary>
internal sealed class FullSyncWarmUp : LightweightReceiveActor, IWithTimers
{
    /// <summary>
    /// The delay before the full resynchronisation code is warmed up, so that the node's more urgent start-up work goes first. If a replica attaches sooner,
    /// that code is JIT-compiled on first use.
    /// </summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private readonly MachineServices _machine = Context.GetMachine();
    private readonly KeyValueStore _store = new(databaseCount: 1, hashSeed: 1);
    private readonly string _directory;
    private CommandEngine? _engine;

    /// <param name="directory">The directory for temporary files.</param>
    public FullSyncWarmUp(string directory)
    {
        _directory = directory;
        Receive<StartFullSyncWarmUp>(_ => OnBegin());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The warm-up's sample data: one key of each type.</summary>
    private static ReadOnlySpan<byte> Data =>
        "SET s v\r\nSET e v PX 100000000\r\nRPUSH l a b\r\nSADD i 1 2\r\nSADD m a b\r\nHSET h f v\r\nZADD z 1 a\r\nXADD x 1-1 f v\r\n"u8;

    /// <summary>The Akka props that create a <see cref="FullSyncWarmUp"/>; see its constructor.</summary>
    public static Props Props(string directory) => Akka.Actor.Props.Create(() => new FullSyncWarmUp(directory));

    /// <inheritdoc/>
    protected override void PreStart() => Timers.StartSingleTimer(nameof(StartFullSyncWarmUp), StartFullSyncWarmUp.Instance, Delay);

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _engine?.Dispose();
        _store.Dispose();
    }

    private void OnBegin()
    {
        var host = new AofReplayEngineHost(_machine.Clock);
        var engine = _engine = BuiltInCommands.CreateEngine(_store, new ServerSettings(), host, host, host, randomSeed: 1);
        var turn = new KeyspaceWorkContext(engine, new ReplyDurabilityGate(_machine.Clock, quorum: null), fence: null, _machine);
        turn.Begin();
        FillStore(turn);
        var context = new ReplicationContext(() => engine, new ReplicationActors(Context), _machine, NoLogger.Instance.AsLog());
        var replicas = new AttachedReplicas(
            context,
            new ReplicationHistory(new ReplicationBuffer(), context.NewId()),
            quorum: null,
            new ReplicaSettings(TimeoutMs: 60_000, LagHardMax: long.MaxValue, LagSoftMax: long.MaxValue, LagSoftMs: 60_000),
            new FullSyncSettings(DelayMs: 0, ReplicasMax: 0, KeptMax: long.MaxValue),
            _directory,
            streamDatabase: () => 0);
        Receive<IKeyspaceWorkItem>(work => OnWork(work, turn, replicas));
        var replica = Connect(turn);
        replicas.Handshake(replica).Apply("capa"u8, "eof"u8);
        replicas.Begin(replica, ReplicationId.None, offset: -1, isOldForm: false);
    }

    /// <summary>Runs the work that the replica's actor has posted to run on the keyspace thread.</summary>
    private void OnWork(IKeyspaceWorkItem work, KeyspaceWorkContext turn, AttachedReplicas replicas)
    {
        turn.Begin();
        work.Execute(turn);
        replicas.FullSyncs.Cron();
        turn.End();
        if (replicas.ListedReplicas.Views(_machine.Clock.MonotonicMs).All(replica => replica.State == ReplicaState.Online))
        {
            Context.Stop(Self);
        }
    }

    private static ClientSession Connect(KeyspaceWorkContext turn) => turn.Engine.Connect(new NullReplicaConnection(), "", "", turn.NowMs);

    private static void FillStore(KeyspaceWorkContext turn)
    {
        var (requests, batch) = (Data.ToArray(), new RequestBatch());
        new RequestParser().Parse(requests, 0, requests.Length, batch, out _);
        var session = Connect(turn);
        session.Kind = SessionKind.Master;
        session.IsAuthenticated = true;
        for (var index = 0; index < batch.Count; index++)
        {
            turn.Engine.Execute(session, batch[index], turn.NowMs);
        }
    }

    private sealed class StartFullSyncWarmUp
    {
        public static readonly StartFullSyncWarmUp Instance = new();
    }
}
