using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Node;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Node;

/// <summary>
/// <c>/user/place</c>: a data node whose place among the shards the sentinels decide. It takes the place that it is given, and asks before the node stops whether its shard can do without it.
/// </summary>
internal sealed class PlaceActor : HandlerActor, IWithTimers
{
    /// <summary>Several nodes may be told to stop together; each is to know of the others soon.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(300);

    /// <summary>Whoever has sent the command gets its answer before the node starts anew.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(200);

    /// <summary>A sentinel wants to know first who else stops, which is no news for anybody.</summary>
    private const long GatherMs = 2_000;

    /// <summary>Data nodes that are asked at a time, chosen at random: when a large cluster stops, all of its nodes ask.</summary>
    private const int AskedNodesMax = 8;

    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Machine _machine = Context.GetMachine();
    private readonly SentinelVoices _sentinels = new(Context);
    private readonly NodeSettings _settings;
    private readonly FoundShards _shards;
    private readonly IActorRef _keyspace;
    private readonly Action<PlaceChange> _changed;
    private IActorRef? _leaving;
    private PlaceTold? _place;
    private LeaveWait? _wait;
    private bool _hasWarned;
    private bool _isSaid;
    private bool _isWanted;

    public PlaceActor(NodeSettings settings, FoundShards shards, IActorRef keyspace, Action<PlaceChange> changed)
    {
        (_settings, _shards, _keyspace, _changed) = (settings, shards, keyspace, changed);
        Receive<ClusterMember>(e => _sentinels.Observe(e));
        Receive<PlaceTold>(OnTold);
        Receive<PlaceChosen>(chosen => Timers.StartSingleTimer(nameof(PlaceChosen), new Answered(chosen.Place), AnswerTime));
        Receive<Answered>(answered => Take(answered.Place, isWanted: true));
        Receive<PlaceGivenUp>(answer => OnGivenUp(answer.IsDone));
        Receive<AskToLeave>(OnAskToLeave);
        Receive<LeaveAsked>(OnLeaveAsked);
        Receive<LeaveAnswered>(answer => OnAnswered(answer.Verdict));
        Receive<Due>(_ => Ask(_wait!));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private long Now => _machine.Clock.MonotonicMs;

    /// <summary>How to make one.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="shards">How the shards are found.</param>
    /// <param name="keyspace">The node's keyspace.</param>
    /// <param name="changed">The node has another place now, or null for none; it is to start anew with that.</param>
    public static Props Props(NodeSettings settings, FoundShards shards, IActorRef keyspace, Action<PlaceChange> changed) =>
        Akka.Actor.Props.Create(() => new PlaceActor(settings, shards, keyspace, changed));

    /// <inheritdoc/>
    protected override void PreStart() => _sentinels.Subscribe();

    /// <inheritdoc/>
    protected override void PostStop() => _sentinels.Unsubscribe();

    private void OnTold(PlaceTold told)
    {
        if (_leaving is null && (told.ShardName.Length > 0) == _settings.IsSpare)
            Take(told, isWanted: false);
    }

    private void Take(PlaceTold told, bool isWanted)
    {
        if (_place is not null)
            return;
        (_place, _isWanted) = (told, isWanted);
        if (_settings.IsSpare)
            Change(told);
        else
            GiveUpPlace(isWanted);
    }

    private void Change(PlaceTold told) =>
        _changed(new PlaceChange(told.ShardName.Length == 0 ? null : new DeclaredShard(told.ShardName, [.. told.Nodes.Select(node => new HostPort(node.Host, node.Port))])) { IsWanted = _isWanted });

    /// <summary>Only the keyspace knows for certain that nothing is lost by it: slots may be on their way here at this moment.</summary>
    private void GiveUpPlace(bool isWanted) => _keyspace.Tell(new GiveUpPlace(isWanted), Self);

    private void OnGivenUp(bool isDone)
    {
        if (isDone && _leaving is not null)
            End(LeaveVerdict.GoForGood);
        else if (isDone && _place is { } told)
            Change(told);
        else
            _place = null;
    }

    private void OnAskToLeave(AskToLeave ask)
    {
        _wait = new LeaveWait(ask.SinceMs, (long)_shards.LeaveTimeout.TotalMilliseconds, Now);
        if (_settings.IsSpare || _shards.LeaveTimeout == TimeSpan.Zero)
        {
            Sender.Tell(LeaveVerdict.Go);
            return;
        }

        _leaving = Sender;
        Timers.StartPeriodicTimer(nameof(Due), Due.Instance, TimeSpan.Zero, AskInterval);
    }

    private void Ask(LeaveWait wait)
    {
        var step = wait.Next(Now);
        if (step is LeaveStep.StopAfterTimeout or LeaveStep.StopAlone)
        {
            _log.Warning(step == LeaveStep.StopAlone
                ? "This node stops and keeps its place and its files: no sentinel answers, and no other shard keeps running"
                : "This node stops, and others do not have yet what only its shard has: akkakv.leave-timeout is over. Start it again, or another one with its files");
            End(LeaveVerdict.Go);
            return;
        }

        if (step == LeaveStep.WarnAndAskAll && !_hasWarned)
        {
            _log.Warning("No sentinel answers, so this node's slots cannot move. It waits until akkakv.leave-timeout is over: start the sentinels, or send a second signal to end it now");
            _hasWarned = true;
        }

        var asked = new LeaveAsked(_settings.Gateway.ReachableHost, _settings.Gateway.ReachablePort, _settings.Replication.MasterName, wait.WaitedMs(Now));
        foreach (var sentinel in _sentinels)
            sentinel.Tell(asked, Self);
        if (step != LeaveStep.AskSentinels)
            AskOtherDataNodes(asked);
    }

    private void AskOtherDataNodes(LeaveAsked asked)
    {
        var membership = Context.GetMembership();
        ClusterMember[] others = [.. membership.Members.Where(member => member.Roles.Contains(RoleNames.Data) && !member.Address.Equals(membership.SelfAddress))];
        _machine.Random.Shuffle(others.AsSpan());
        foreach (var member in others.Take(AskedNodesMax))
            membership.At(member.Address, Self.Path.Name).Tell(asked, Self);
    }

    /// <summary>Another data node hears no sentinel, and asks whether anything is left that could take its slots.</summary>
    private void OnLeaveAsked(LeaveAsked asked)
    {
        if (_wait is null && asked.ShardName != _settings.Replication.MasterName)
            Sender.Tell(new LeaveAnswered(LeaveVerdict.Stay), Self);
    }

    private void OnAnswered(LeaveVerdict verdict)
    {
        if (_wait is not { } wait)
            return;
        if (Sender.Path.Name == Self.Path.Name)
        {
            wait.HearOtherShard(Now);
            return;
        }

        wait.HearSentinel(Now);
        if (verdict == LeaveVerdict.GoForGood)
        {
            GiveUpPlace(isWanted: false);
            return;
        }

        if (verdict != LeaveVerdict.Stay)
        {
            End(verdict);
            return;
        }

        if (!_isSaid && _leaving is not null && wait.WaitedMs(Now) > GatherMs)
        {
            _log.Info("This node waits for the sentinels before it stops: other shards may have to take over its keys first");
            _isSaid = true;
        }
    }

    private void End(LeaveVerdict verdict)
    {
        Timers.Cancel(nameof(Due));
        _leaving?.Tell(verdict);
        _leaving = null;
    }

    private sealed record Answered(PlaceTold Place);

    private sealed class Due
    {
        public static readonly Due Instance = new();
    }
}

/// <summary>A user wants this node to have another place.</summary>
/// <param name="Place">The place.</param>
internal sealed record PlaceChosen(PlaceTold Place);

/// <summary>The node is told to stop. Answered with a <see cref="LeaveVerdict"/> when it may; never with <see cref="LeaveVerdict.Stay"/>.</summary>
/// <param name="SinceMs">When it was told, by <see cref="IClock.MonotonicMs"/>.</param>
internal sealed record AskToLeave(long SinceMs);
