using System.Buffers;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Commands;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary>
/// The keyspace's side of the link to the master: which one is followed, the session in which its commands are executed, and what happens
/// to data and history. Everything runs on the keyspace's turn, except <see cref="Show"/> and <see cref="KeyUse"/>.
/// </summary>
internal sealed class FollowedMaster(ReplicationHistory history, AttachedReplicas replicas, IClock clock) : ISessionHost
{
    private readonly ArrayBufferWriter<byte> _openTransaction = new();

    private CommandEngine _engine = null!;
    private IActorRef _upstream = ActorRefs.Nobody;
    private ClientSession? _session;
    private UpstreamSettings? _settings;
    private UpstreamView? _view;
    private int _generation;
    private int _viewGeneration;
    private bool _isHeld;
    private int _restoredDatabase;
    private bool _isExecuting;
    private bool _ackRequested;
    private bool _hasDiverged;
    private long _kept = long.MaxValue;
    private (ReplicationId Id, long Offset)? _keptAside;
    private long _fsynced = -1;
    private long _fsyncAwaited = -1;

    /// <summary>What of the master's stream could not be executed here.</summary>
    public FailedCommands Failed { get; private set; } = null!;

    /// <summary>Whether a master is followed, whatever the state of the link.</summary>
    public bool IsFollowing => _settings is not null;

    /// <summary>Whether the stream flows.</summary>
    public bool IsLinkUp { get; private set; }

    /// <summary>Whether the data have ever been the present master's.</summary>
    public bool WasLinkUp { get; private set; }

    /// <summary>Whom to follow; null on a master.</summary>
    public UpstreamSettings? Settings => _settings;

    /// <summary>The database that the master's stream has selected.</summary>
    public int StreamDatabase => _session?.DatabaseIndex ?? _restoredDatabase;

    /// <summary>What the access clocks of keys mean that are loaded now.</summary>
    public KeyUse KeyUse => _engine.KeyUseAt(clock.UnixMs());

    /// <summary>How the node's keys are counted.</summary>
    public KeyGrouping? Grouping => _engine.Store.Grouping;

    /// <summary>The hash seed for a snapshot that brings none, such as one of Redis.</summary>
    public ulong HashSeed => _engine.Store.HashSeed;

    /// <summary>Called when the master's data have taken the place of the node's.</summary>
    public Action? DataAdopted { get; set; }

    /// <summary>Keeps a copy of the node's data, for the given reason. Returns what went wrong, or null.</summary>
    public Func<string, string?> KeepAside { get; set; } = _ => null;

    /// <summary>The node's part in the quorum of the shard.</summary>
    public ShardQuorum Quorum { get; set; } = null!;

    /// <summary>Called when the link went up or down.</summary>
    public Action? LinkChanged { get; set; }

    /// <summary>Called when the node that was asked to take over has done so (true), or refuses.</summary>
    public Action<bool>? FailoverAnswered { get; set; }

    /// <inheritdoc/>
    public ConnectionBuffers Buffers => default;

    /// <summary>Whether the master has asked for a confirmation while the disk did not have everything yet.</summary>
    public bool AwaitsFsync => _fsyncAwaited >= 0;

    /// <summary>Up to where the node's own disk has the stream; null: it has no append-only file. Any thread may ask.</summary>
    public long? FsyncedOffset => Volatile.Read(ref _fsynced) is var offset and >= 0 ? offset : null;

    /// <summary>Up to here the master may be told that this node has the stream; all that was applied, where there is no append-only file; -1: nothing. Any thread may ask.</summary>
    public long KeptOffset => Quorum.MayConfirm ? Volatile.Read(ref _kept) : -1;

    /// <summary>With a quorum: the append-only file has taken more, or there is none any more. The master's clients wait for the confirmation.</summary>
    public void SetKept(long? offset)
    {
        var kept = offset ?? long.MaxValue;
        if (kept == _kept)
            return;
        Volatile.Write(ref _kept, kept);
        if (offset is { } reached && IsLinkUp)
            _upstream.Tell(new UpstreamMessage.Fsynced(_generation, reached), ActorRefs.NoSender);
    }

    /// <summary>The disk has taken more, or there is no append-only file any more.</summary>
    public void SetFsynced(long? offset)
    {
        Volatile.Write(ref _fsynced, offset ?? -1);
        if (_fsyncAwaited < 0 || (offset is { } reached && reached < _fsyncAwaited))
            return;
        _fsyncAwaited = -1;
        _upstream.Tell(new UpstreamMessage.Fsynced(_generation, history.Offset), ActorRefs.NoSender);
    }

    /// <summary>Connects it with the engine, and with the actor of the link.</summary>
    public void Attach(CommandEngine engine, IActorRef upstream, ILoggingAdapter log)
    {
        (_engine, _upstream, Failed) = (engine, upstream, new FailedCommands(engine, log));
        Quorum.Content = () => (!_isHeld, HasKeys());
    }

    /// <summary>Whoever is followed is not asked for anything before <see cref="Release"/>: the node does not have its own data yet.</summary>
    public void Hold() => _isHeld = true;

    /// <summary>The node has its data, and the place in the history where they stand.</summary>
    public void Release()
    {
        _isHeld = false;
        if (_settings is { } settings)
            _upstream.Tell(new UpstreamMessage.Follow(_generation, _settings = Mark(settings)), ActorRefs.NoSender);
    }

    /// <summary>The stream that the data came from had this database selected.</summary>
    public void RestoreDatabase(int database)
    {
        _restoredDatabase = database;
        if (_session is not null)
            _session.DatabaseIndex = database;
    }

    /// <summary>Follows a master from now on, instead of whom it followed before.</summary>
    public void Follow(UpstreamSettings settings, long nowMs)
    {
        _settings = Mark(settings);
        _generation++;
        IsLinkUp = WasLinkUp = false;
        history.Follow();
        RenewSession(nowMs, StreamDatabase);
        if (!_isHeld)
            _upstream.Tell(new UpstreamMessage.Follow(_generation, _settings), ActorRefs.NoSender);
    }

    /// <summary>Other rules hold for the link from now on; nothing happens on a master.</summary>
    public void Change(Func<UpstreamSettings, UpstreamSettings> change)
    {
        if (_settings is null)
            return;
        _settings = change(_settings);
        _upstream.Tell(new UpstreamMessage.Change(_generation, _settings), ActorRefs.NoSender);
    }

    /// <summary>As <see cref="Change"/>, of what a link may have failed for: where there is none yet, the next attempt does not wait for its time. One that is up stays, as in Redis.</summary>
    public void ChangeAccess(Func<UpstreamSettings, UpstreamSettings> change)
    {
        Change(change);
        _upstream.Tell(new UpstreamMessage.TryAgain(_generation), ActorRefs.NoSender);
    }

    /// <summary>Follows nobody from now on.</summary>
    public void Leave()
    {
        _settings = null;
        _generation++;
        IsLinkUp = false;
        EndSession();
        _upstream.Tell(UpstreamMessage.Unfollow.Instance, ActorRefs.NoSender);
    }

    /// <summary>The link as INFO shows it, or null on a master.</summary>
    public UpstreamView? View()
    {
        if (_settings is null)
            return null;
        var shown = Volatile.Read(ref _view);
        var view = Volatile.Read(ref _viewGeneration) == _generation && shown is not null
            ? shown
            : new UpstreamView(_settings.Host, _settings.Port, UpstreamState.Waiting, null, null, null);

        // Whether it is up is for the keyspace to say: only then are its data the master's.
        if (IsLinkUp)
            return view with { State = UpstreamState.Streaming, DownSince = null };
        return view.State == UpstreamState.Streaming ? view with { State = UpstreamState.Loading } : view;
    }

    /// <summary>Notes how the link is. Called by its actor.</summary>
    public void Show(int generation, UpstreamView view)
    {
        Volatile.Write(ref _view, view);
        Volatile.Write(ref _viewGeneration, generation);
    }

    /// <summary>Everything that was received is applied: tells where to continue.</summary>
    public void TellPosition(int generation)
    {
        if (generation == _generation)
            _upstream.Tell(new UpstreamMessage.Position(generation, history.Id, history.Offset, Quorum.Introduce() is { } member ? member with { HasKeys = HasKeys() } : null), ActorRefs.NoSender);
    }

    /// <summary>The master lets this node continue.</summary>
    public void Continue(int generation, ReplicationId id)
    {
        if (generation != _generation)
            return;
        if (history.AdoptContinue(id))
            replicas.DropAll();
        Quorum.Standing.Continue();
    }

    /// <summary>The node that was asked to take over has done so, or refuses.</summary>
    public void AnswerFailover(int generation, bool accepted)
    {
        if (generation == _generation)
            FailoverAnswered?.Invoke(accepted);
    }

    /// <summary>A loaded snapshot becomes the node's data, and its history the node's.</summary>
    public void Adopt(int generation, SnapshotLoad load, long nowMs)
    {
        if (generation != _generation)
        {
            load.Dispose();
            return;
        }

        if (KeepOwnData(load) is { } problem)
        {
            load.Dispose();
            GiveUp($"The master's data are not loaded, because this node's own cannot be kept aside first: {problem}");
            return;
        }

        if (_engine.ReplaceFunctionLibraries(load.FunctionLibraries) is { } error)
        {
            load.Dispose();
            GiveUp($"a library of functions of the master cannot be loaded: {error}");
            return;
        }

        _engine.DataReplaced(nowMs);
        var old = _engine.Store.AdoptDetached(load.Store);
        Change(Mark);
        replicas.DropAll();
        history.AdoptFullSync(load.Id, load.Offset);
        Quorum.DataReplaced(load.MasterEpoch);
        RenewSession(nowMs, load.StreamDatabase);
        _engine.DataLoaded(nowMs);
        Failed.Forget();
        DataAdopted?.Invoke();
        _upstream.Tell(new UpstreamMessage.Adopted(generation, old), ActorRefs.NoSender);
    }

    /// <summary>The stream flows, or has stopped: what was left of a transaction will come again.</summary>
    public void ChangeLink(int generation, bool isUp, long nowMs)
    {
        if (generation != _generation)
            return;
        IsLinkUp = isUp;
        WasLinkUp |= isUp;
        if (!isUp)
            RenewSession(nowMs, StreamDatabase);
        LinkChanged?.Invoke();
    }

    /// <summary>
    /// Executes commands of the stream, and passes each on to the own history when it is done; a transaction as a whole, so that
    /// the offset never lies inside one.
    /// </summary>
    public void Apply(AppliedCommands commands, long nowMs)
    {
        if (commands.Generation != _generation || _session is not { } session)
            return;
        commands.AckRequestedAt = -1;
        var batch = commands.Connection.Commands;
        for (var index = 0; index < batch.Count; index++)
        {
            var request = batch[index];
            if (request.Raw.IsEmpty)
            {
                GiveUp("the master's stream contains an inline command");
                return;
            }

            _ackRequested = false;
            _isExecuting = true;
            var errors = session.Reply.ErrorCount;
            _engine.Execute(session, request, nowMs);
            _isExecuting = false;
            if (session.Reply.ErrorCount != errors)
                Failed.Add(request, session.Reply, nowMs);
            if (session.IsClosing || session != _session || _hasDiverged)
                return;
            if (_ackRequested)
                commands.AckRequestedAt = history.Offset;
            if (_ackRequested && FsyncedOffset is not null)
                _fsyncAwaited = history.Offset;
            Pass(request.Raw, session.Transaction is not null);
            Quorum.Passed();
        }

        commands.Offset = history.Offset;
        _upstream.Tell(new UpstreamMessage.Applied(commands), ActorRefs.NoSender);
    }

    /// <summary>A command of the stream could not be executed: what is here is not what the master has. Nothing more of the stream is applied.</summary>
    public void Diverge()
    {
        _hasDiverged = true;
        GiveUp("a command of the master got no memory: everything must come anew");
    }

    /// <summary>The master's stream asks for a confirmation (REPLCONF GETACK).</summary>
    public void RequestAck() => _ackRequested = _isExecuting;

    void ISessionHost.OutputReady()
    {
        // Nobody answers a master.
        _session?.Output.Clear();
    }

    void ISessionHost.Close(string reason) => GiveUp(reason);

    private void Pass(ReadOnlySpan<byte> raw, bool insideTransaction)
    {
        if (insideTransaction)
        {
            _openTransaction.Write(raw);
            return;
        }

        if (_openTransaction.WrittenCount > 0)
        {
            history.Buffer.Append(_openTransaction.WrittenSpan);
            _openTransaction.ResetWrittenCount();
        }

        history.Buffer.Append(raw);
    }

    /// <summary>Keeps a copy of data that the master is not proven to contain. Returns what went wrong, or null.</summary>
    private string? KeepOwnData(SnapshotLoad load)
    {
        var place = (history.Id, history.Offset);
        if (!Quorum.IsOn || place == _keptAside || !HasKeys() || !OverwriteRules.MayLoseWrites(Quorum.Standing, load.MasterEpoch, load.Id == history.Id))
            return null;
        var problem = KeepAside($"the master of epoch {load.MasterEpoch} replaces them, and may lack writes that this node has (epoch {Quorum.Standing.Epoch}, offset {history.Offset})");
        _keptAside = problem is null ? place : null;
        return problem;
    }

    private bool HasKeys()
    {
        for (var index = 0; index < _engine.Store.DatabaseCount; index++)
        {
            if (_engine.Store[index].Count > 0)
                return true;
        }

        return false;
    }

    /// <summary>The master is to know by what seed the data here are hashed, and to which shard they belong.</summary>
    private UpstreamSettings Mark(UpstreamSettings settings) => settings with { HashSeedMark = HashSeedMark.Of(_engine.Store.HashSeed), ShardName = _engine.Cluster?.ShardName ?? "" };

    private void GiveUp(string reason) => _upstream.Tell(new UpstreamMessage.GiveUp(_generation, reason), ActorRefs.NoSender);

    private void RenewSession(long nowMs, int database)
    {
        EndSession();
        _hasDiverged = false;
        _session = _engine.Connect(this, $"{_settings!.Host}:{_settings.Port}", "", nowMs);
        _session.Kind = SessionKind.Master;
        _session.IsAuthenticated = true;
        _session.DatabaseIndex = database;
    }

    private void EndSession()
    {
        _openTransaction.ResetWrittenCount();
        if (_session is not null)
            _engine.Disconnect(_session);
        _session = null;
    }
}
