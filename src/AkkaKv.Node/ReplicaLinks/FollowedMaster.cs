using AkkaKv.Network;
using AkkaKv.Node.Durability;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>
/// The keyspace's side of the link to the master: which one is followed, and what happens to data and history when the link changes.
/// Everything runs on the keyspace's turn, except <see cref="Show"/> and <see cref="BeginLoad"/>.
/// </summary>
internal sealed class FollowedMaster
{
    private readonly ReplicationContext _context;
    private readonly ReplicationHistory _history;
    private readonly AttachedReplicas _replicas;
    private readonly ShardQuorum _quorum;
    private readonly IReplicationListener _listener;
    private readonly OverwriteGuard _overwrite;
    private readonly IMailbox _upstream;

    private UpstreamSettings? _settings;
    private UpstreamView? _view;
    private int _generation;
    private int _viewGeneration;

    /// <summary>The master is not asked for anything before <see cref="Release"/>: the node does not have its own data yet.</summary>
    private bool _isHeld = true;

    /// <summary>Starts the actor of the link, which waits until a master is followed.</summary>
    public FollowedMaster(
        ReplicationContext context, ReplicationHistory history, AttachedReplicas replicas, ShardQuorum quorum, MasterAccess access, TrafficCounters traffic, IReplicationListener listener)
    {
        (_context, _history, _replicas, _quorum, _listener) = (context, history, replicas, quorum, listener);
        _overwrite = new OverwriteGuard(quorum, history, listener.KeepAside);
        Offsets = new ConfirmableOffsets(quorum);
        Session = new MasterSession(context, history, quorum, Offsets, GiveUp);
        _upstream = context.Actors.StartUpstream(shell => new UpstreamClient(this, access, traffic, context, shell));
    }

    /// <summary>Raised when the node that was asked to take over has done so (true), or refuses.</summary>
    public event Action<bool>? FailoverAnswered;

    /// <summary>Executes the master's stream.</summary>
    public MasterSession Session { get; }

    /// <summary>What the link may confirm.</summary>
    public ConfirmableOffsets Offsets { get; }

    /// <summary>Whether a master is followed, whatever the state of the link.</summary>
    public bool IsFollowing => _settings is not null;

    /// <summary>Whether the stream flows.</summary>
    public bool IsLinkUp { get; private set; }

    /// <summary>Whether the data have ever been the present master's.</summary>
    public bool WasLinkUp { get; private set; }

    /// <summary>Whom to follow; null on a master.</summary>
    public UpstreamSettings? Settings => _settings;

    /// <summary>This replica could not execute all of its master's stream, so its data match no offset of the master's history.</summary>
    public bool MayDiffer => IsFollowing && Session.Failed.Any;

    /// <summary>With a quorum: the append-only file has taken more, or there is none any more. The master's clients wait for the confirmation.</summary>
    public void SetKept(long? offset)
    {
        if (Offsets.SetKept(offset) && offset is { } reached && IsLinkUp)
            _upstream.Post(new UpstreamMessage.Fsynced(_generation, reached));
    }

    /// <summary>The disk has taken more, or there is no append-only file any more.</summary>
    public void SetFsynced(long? offset)
    {
        if (Offsets.SetFsynced(offset))
            _upstream.Post(new UpstreamMessage.Fsynced(_generation, _history.Offset));
    }

    /// <summary>The node has its data, and the place in the history where they stand.</summary>
    public void Release()
    {
        _isHeld = false;
        if (_settings is { } settings)
            _upstream.Post(new UpstreamMessage.Follow(_generation, _settings = Mark(settings)));
    }

    /// <summary>Follows a master from now on, instead of whom it followed before.</summary>
    public void Follow(UpstreamSettings settings, long nowMs)
    {
        _settings = Mark(settings);
        _generation++;
        IsLinkUp = WasLinkUp = false;
        _history.Follow();
        Session.IsFromRedis8 = false;
        RenewSession(nowMs, Session.Database);
        if (!_isHeld)
            _upstream.Post(new UpstreamMessage.Follow(_generation, _settings));
    }

    /// <summary>Other rules hold for the link from now on; nothing happens on a master.</summary>
    public void Change(Func<UpstreamSettings, UpstreamSettings> change)
    {
        if (_settings is null)
            return;
        _settings = change(_settings);
        _upstream.Post(new UpstreamMessage.Change(_generation, _settings));
    }

    /// <summary>As <see cref="Change"/>, of what a link may have failed for: where there is none yet, the next attempt does not wait for its time. One that is up stays, as in Redis.</summary>
    public void ChangeAccess(Func<UpstreamSettings, UpstreamSettings> change)
    {
        Change(change);
        _upstream.Post(new UpstreamMessage.TryAgain(_generation));
    }

    /// <inheritdoc cref="UpstreamInput.EndBackOff"/>
    public void EndBackOff()
    {
        if (!IsLinkUp)
            _upstream.Post(new UpstreamMessage.EndBackOff(_generation));
    }

    /// <summary>Follows nobody from now on.</summary>
    public void Leave()
    {
        _settings = null;
        _generation++;
        IsLinkUp = false;
        Session.End();
        _upstream.Post(UpstreamMessage.Unfollow.Instance);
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
            _upstream.Post(new UpstreamMessage.Position(generation, _history.Id, _history.Offset, _quorum.Introduce() is { } member ? member with { HasKeys = _quorum.HasKeys } : null));
    }

    /// <summary>The master lets this node continue.</summary>
    public void Continue(int generation, ReplicationId id)
    {
        if (generation != _generation)
            return;
        if (_history.AdoptContinue(id))
            _replicas.DropAll();
        _quorum.Standing.Continue();
    }

    /// <summary>The node that was asked to take over has done so, or refuses.</summary>
    public void AnswerFailover(int generation, bool accepted)
    {
        if (generation == _generation)
            FailoverAnswered?.Invoke(accepted);
    }

    /// <summary>Makes a store for the master's snapshot, with the rules of the node's own, and its hash seed unless the snapshot brings one. Called by the link's actor.</summary>
    public SnapshotLoad BeginLoad(UpstreamEffect.BeginLoad begin)
    {
        var engine = _context.Engine;
        var use = engine.KeyUseAt(_context.Machine.Clock.UnixMs());
        return new SnapshotLoad(begin.Id, begin.Offset, engine.Store.DatabaseCount, engine.Store.HashSeed, engine.Store.Grouping, use) { MasterEpoch = begin.MasterEpoch };
    }

    /// <summary>A loaded snapshot becomes the node's data, and its history the node's.</summary>
    public void Adopt(int generation, SnapshotLoad load, long nowMs)
    {
        if (generation != _generation)
        {
            load.Dispose();
            return;
        }

        if (_overwrite.KeepOwnData(load.Id, load.MasterEpoch) is { } problem)
        {
            load.Dispose();
            GiveUp($"The master's data are not loaded, because this node's own cannot be kept aside first: {problem}");
            return;
        }

        if (_context.Engine.Definitions.ReplaceFunctionLibraries(load.FunctionLibraries) is { } error)
        {
            load.Dispose();
            GiveUp($"a library of functions of the master cannot be loaded: {error}");
            return;
        }

        _context.Engine.KeyChanges.DataReplaced(nowMs);
        var old = _context.Engine.Store.AdoptDetached(load.Store);
        _context.Engine.Definitions.ReplaceIndexes(load.Indexes);
        foreach (var module in load.SkippedModules.Distinct())
            _context.Log.Warning("The master's snapshot holds data of the module {0}, which are passed over", module);
        Change(Mark);
        _replicas.DropAll();
        _history.AdoptFullSync(load.Id, load.Offset);
        _quorum.DataReplaced(load.MasterEpoch, load.QuorumMembers);
        Session.IsFromRedis8 = load.IsFromRedis8;
        RenewSession(nowMs, load.StreamDatabase);
        _context.Engine.KeyChanges.DataLoaded(nowMs);
        Session.Failed.Forget();
        _listener.DataAdopted();
        Offsets.DataReplaced();
        _upstream.Post(new UpstreamMessage.Adopted(generation, old));
    }

    /// <summary>The stream flows, or has stopped: what was left of a transaction will come again.</summary>
    public void ChangeLink(int generation, bool isUp, long nowMs)
    {
        if (generation != _generation)
            return;
        IsLinkUp = isUp;
        WasLinkUp |= isUp;
        if (!isUp)
            RenewSession(nowMs, Session.Database);
        _listener.StatusChanged();
    }

    /// <summary>Executes commands of the stream, and tells the link how far they reach.</summary>
    public void Apply(AppliedCommands commands, long nowMs)
    {
        if (commands.Generation == _generation && Session.Apply(commands, nowMs))
            _upstream.Post(new UpstreamMessage.Applied(commands));
    }

    /// <summary>The master is to know by what seed the data here are hashed, and to which shard they belong.</summary>
    private UpstreamSettings Mark(UpstreamSettings settings) => settings with { HashSeedMark = HashSeedMark.Of(_context.Engine.Store.HashSeed), ShardName = _context.Engine.Cluster?.ShardName ?? "" };

    private void GiveUp(string reason) => _upstream.Post(new UpstreamMessage.GiveUp(_generation, reason));

    private void RenewSession(long nowMs, int database) => Session.Renew($"{_settings!.Host}:{_settings.Port}", database, nowMs);
}
