using Akka;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Durability;
using AkkaKv.Commands.Host;
using AkkaKv.Node;
using AkkaKv.Sentinel;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Fencing;

/// <summary>
/// <c>/user/lease</c>: keeps the lease of a master. It asks the sentinels of the cluster directly, and tells the keyspace, by way of the <see cref="Fence"/>, until when it
/// may write.
/// </summary>
internal sealed class LeaseActor : HandlerActor, IWithTimers
{
    /// <summary>How long a sentinel may take to have the master replaced, before the next one is asked.</summary>
    private static readonly TimeSpan HandoverPatience = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Machine _machine = Context.GetMachine();
    private readonly SentinelVoices _sentinels = new(Context);
    private readonly NodeSettings _settings;
    private readonly IActorRef _self = Context.Self;
    private readonly Fence _fence;
    private WriteLease? _lease;
    private int _term;
    private bool _isDirect;
    private long? _firstAwaitedSince;
    private WriteRight _right = WriteRight.Granted;
    private readonly Queue<ICanTell> _notAsked = new();
    private IActorRef? _leaving;

    public LeaseActor(NodeSettings settings, Fence fence)
    {
        _settings = settings;
        _fence = fence;
        Receive<ClusterMember>(OnMember);
        Receive<ReignChanged>(_ => OnReignChanged());
        Receive<LeaseGrant>(OnGrant);
        Receive<Due>(_ => Ask());
        Receive<HandOver>(_ => OnHandOver());
        Receive<AskNext>(_ => AskForSuccessor());
        Receive<Establish>(_ => OnEstablish());
        Receive<MakeRoom>(_ => OnMakeRoom());
        Receive<Reachable>(reachable => _isDirect = reachable.IsDirect);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>How to make one.</summary>
    public static Props Props(NodeSettings settings, Fence fence) => Akka.Actor.Props.Create(() => new LeaseActor(settings, fence));

    private long Now => _machine.Clock.LeaseMs;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _sentinels.Subscribe();
        _fence.ReignChanged += PostReignChanged;
        _fence.EstablishRequested += PostEstablish;
        _fence.ReplacementRequested += PostMakeRoom;
        CheckDirectness();
        (_term, _lease) = _fence.KeptLease;
        OnReignChanged();
        Ask();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _fence.ReignChanged -= PostReignChanged;
        _fence.EstablishRequested -= PostEstablish;
        _fence.ReplacementRequested -= PostMakeRoom;
        _fence.KeptLease = (_term, _lease);
        _sentinels.Unsubscribe();
    }

    private void PostReignChanged() => _self.Tell(ReignChanged.Instance, ActorRefs.NoSender);

    private void PostEstablish() => _self.Tell(Establish.Instance, ActorRefs.NoSender);

    private void PostMakeRoom() => _self.Tell(MakeRoom.Instance, ActorRefs.NoSender);

    private void OnMember(ClusterMember member)
    {
        if (!_sentinels.Observe(member))
            return;
        _lease?.AskSoon(Now);
        Ask();
    }

    private void OnReignChanged()
    {
        var reign = _fence.Current;
        if (reign.Term == _term)
            return;
        if (_lease is { } former)
            TellSentinels(former.Return());
        _term = reign.Term;
        _right = WriteRight.Granted;
        _lease = null;
        EndHandover();
        if (!reign.IsMaster)
            return;
        _firstAwaitedSince = Now;
        var gateway = _settings.Gateway;
        _lease = new WriteLease(
            _settings.Replication.MasterName, reign.RunId, reign.Term, new InstanceAddress(gateway.ReachableHost, gateway.ReachablePort), Now, reign.Epoch);
        Ask();
    }

    private void OnEstablish()
    {
        if (_lease is not { Establishes: false } lease)
            return;
        lease.Establishes = true;
        lease.AskSoon(Now);
        Ask();
    }

    /// <summary>One sentinel after the other, so that they do not compete for it.</summary>
    private void OnMakeRoom()
    {
        if (_lease is not { } lease)
            return;
        if (_notAsked.Count == 0)
        {
            foreach (var sentinel in _sentinels)
                _notAsked.Enqueue(sentinel);
        }

        if (_notAsked.TryDequeue(out var next))
            next.Tell(lease.HandOver() with { LacksData = true }, Self);
    }

    /// <summary>The process ends: one sentinel after the other is asked to let a replica take over. Answered when that has happened, or cannot be.</summary>
    private void OnHandOver()
    {
        _leaving = Sender;
        _notAsked.Clear();
        foreach (var sentinel in _sentinels)
            _notAsked.Enqueue(sentinel);
        AskForSuccessor();
    }

    private void AskForSuccessor()
    {
        if (_lease is not { } lease || !_notAsked.TryDequeue(out var sentinel))
        {
            EndHandover();
            return;
        }

        sentinel.Tell(lease.HandOver(), Self);
        Timers.StartSingleTimer(nameof(AskNext), AskNext.Instance, HandoverPatience);
    }

    private void EndHandover()
    {
        Timers.Cancel(nameof(AskNext));
        _notAsked.Clear();
        _leaving?.Tell(Done.Instance);
        _leaving = null;
    }

    private void Ask()
    {
        if (_lease is not { } lease)
            return;
        lease.IsDirect = _isDirect;
        if (lease.Ask(Now) is { } request)
            TellSentinels(request);
        Publish(lease);
        ScheduleNext(lease);
    }

    private void ScheduleNext(WriteLease lease) =>
        Timers.StartSingleTimer(nameof(Due), Due.Instance, TimeSpan.FromMilliseconds(Math.Max(1, lease.NextDeadline - Now)));

    private void OnGrant(LeaseGrant grant)
    {
        if (_lease is not { } lease)
            return;
        var due = lease.NextDeadline;
        lease.OnGrant(grant, Now);
        Publish(lease);

        // A majority may have to be asked once more, at once.
        if (lease.NextDeadline < due)
            ScheduleNext(lease);
    }

    private void Publish(WriteLease lease)
    {
        var now = Now;
        var quorum = lease.Epoch > 0 && now < lease.HeldUntil
            ? new QuorumLease(lease.Epoch, lease.IsEstablishedSomewhere(now), lease.IsEstablished(now))
            : _fence.Quorum;
        var isNews = quorum != _fence.Quorum;
        _fence.Renew(_term, lease.HeldUntil, lease.RefusesFrom, lease.CountGrants(now), quorum, lease.SlotMap);
        var right = _fence.Look();
        if (right == WriteRight.Granted && _firstAwaitedSince is { } since)
        {
            _firstAwaitedSince = null;
            _log.Info("A majority of the sentinels stands behind this master, {0} ms after it became one", now - since);
        }

        if (right == _right && !isNews)
            return;
        if (right == _right)
            _log.Debug("The lease has epoch {0}", quorum?.Epoch ?? 0);
        else if (right == WriteRight.Refused)
            _log.Warning("No majority of the sentinels grants this master a lease: writes are refused");
        else if (_right == WriteRight.Refused && right == WriteRight.Granted)
            _log.Info("A majority of the sentinels has granted this master a lease: writes go on");
        _right = right;

        // Not on this thread: the keyspace would run on it, with everything that others tell it meanwhile, and the lease would not be renewed.
        _machine.Workers.Run(_fence.NotifyRightChanged);
    }

    private void TellSentinels(LeaseMessage message)
    {
        foreach (var sentinel in _sentinels)
            sentinel.Tell(message, Self);
    }

    /// <summary>Finds out whether others connect to a port of this process on this host, and not to a proxy or an address translator.</summary>
    private void CheckDirectness()
    {
        var gateway = _settings.Gateway;
        if (gateway.AnnouncePort == 0 || gateway.AnnouncePort == gateway.Port || gateway.AnnouncePort == gateway.TlsPort)
            _machine.Network.IsOwnHost(gateway.ReachableHost, isOwn => _self.Tell(new Reachable(isOwn), _self));
    }

    private sealed record Reachable(bool IsDirect);

    private sealed class AskNext
    {
        public static readonly AskNext Instance = new();
    }

    private sealed class ReignChanged
    {
        public static readonly ReignChanged Instance = new();
    }

    private sealed class Establish
    {
        public static readonly Establish Instance = new();
    }

    private sealed class MakeRoom
    {
        public static readonly MakeRoom Instance = new();
    }

    private sealed class Due
    {
        public static readonly Due Instance = new();
    }
}

/// <summary>Asks the lease's actor to find a successor for this master; answered with <see cref="Done"/> when there is one, or none can be found.</summary>
internal sealed class HandOver
{
    public static readonly HandOver Instance = new();
}
