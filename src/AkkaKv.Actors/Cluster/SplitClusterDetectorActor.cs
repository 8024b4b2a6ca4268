using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// The actor <c>/user/seeds</c> detects that this node was removed from its cluster, or that the cluster has split in two; Akka repairs neither. It asks the
/// seed nodes and sentinels whether they count this node as a member, and they answer only if they do not.
/// </summary>
/// <remarks>
/// If the <see cref="RejoinPolicy"/> decides that this node must rejoin, the node marks itself as Down in the Akka cluster, and
/// <see cref="LifeCycle.RejoinLoop"/> joins the cluster again.
/// </remarks>
internal sealed class SplitClusterDetectorActor : LightweightReceiveActor, IWithTimers
{
    /// <summary>
    /// How many answers this node accepts from a node of a second, split-off cluster before it logs an error. The answering node should have joined this
    /// cluster by then.
    /// </summary>
    private const int AnswersBeforeError = 20;

    /// <summary>After this many rounds of membership queries without an answer from a node, that node's earlier answers are forgotten.</summary>
    private const int SilentRoundsMax = 3;

    /// <summary>For how many membership query rounds a sentinel is still queried after it has left the cluster. A seed node is always queried.</summary>
    private const int FormerSentinelRounds = 3_600;

    /// <summary>
    /// For how many rounds of membership queries (one per second) another node must keep refusing this node's connections before this node rejoins the cluster.
    /// </summary>
    private const int RefusedRoundsMin = 5;

    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly Dictionary<Address, (int Count, long Round)> _answers = [];
    private readonly Dictionary<Address, long> _sentinelsSeenAt = [];
    private readonly Dictionary<Address, (long Since, long Round)> _refusals = [];
    private readonly HashSet<Address> _nonMemberAskers = [];
    private readonly IMembership _membership = Context.GetMembership();
    private readonly RejoinState _memory;
    private readonly Address[] _seeds;
    private readonly LastKnownMembersFile? _formerMembers;
    private bool _isSavingMembersFailing;
    private long _round;

    /// <summary>Creates the actor that detects this node's removal from the cluster, or a split cluster.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="formerMembers">The file in which a seed node records the other members.</param>
    /// <param name="memory">Receives the addresses of the nodes through which to rejoin the cluster.</param>
    public SplitClusterDetectorActor(NodeSettings settings, LastKnownMembersFile? formerMembers, RejoinState memory)
    {
        (_formerMembers, _memory) = (formerMembers, memory);

        // Take only the configured seed nodes. They come first in Akka's seed node list, followed by former cluster members.
        _seeds = [.. _cluster.Settings.SeedNodes.Take(settings.Cluster.Seeds.Count)];
        Receive<MembershipQueryTick>(_ => OnAsk());
        Receive<MembershipRequest>(OnMembershipAsked);
        Receive<NotInThisClusterReply>(OnOtherCluster);
        Receive<ThisActorSystemQuarantinedEvent>(OnQuarantined);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private bool IsJoined => _cluster.State.Members.Any(member => member.UniqueAddress.Equals(_cluster.SelfUniqueAddress) && IsStaying(member));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(nameof(MembershipQueryTick), MembershipQueryTick.Instance, AskInterval);
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
    }

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void OnAsk()
    {
        if (!IsJoined)
        {
            return;
        }

        _round++;
        _memory.IsSwitchingClusters = false;
        SaveMembers();
        NoteSentinels();
        foreach (var (address, _) in _answers.Where(answer => _round - answer.Value.Round > SilentRoundsMax).ToList())
        {
            _answers.Remove(address);
        }

        foreach (var (address, _) in _refusals.Where(refusal => _round - refusal.Value.Round > RefusedRoundsMin).ToList())
        {
            _refusals.Remove(address);
        }

        // Query only one of the current cluster members per round, in rotation, to keep the traffic of an idle cluster low.
        var known = _seeds.Union(_sentinelsSeenAt.Keys).Where(address => !address.Equals(_cluster.SelfAddress)).ToList();
        foreach (var address in known.Where((address, index) => index == _round % known.Count || !IsMember(address)).Union(_answers.Keys).Union(_refusals.Keys)
            .Union(_nonMemberAskers))
        {
            _membership.At(address, Self.Path.Name).Tell(new MembershipRequest(_cluster.SelfUniqueAddress.Uid) { IsStranger = !IsMember(address) }, Self);
        }

        _nonMemberAskers.Clear();
    }

    private void SaveMembers()
    {
        try
        {
            _formerMembers?.Write(_cluster.State.Members
                .Where(member => member.Status == MemberStatus.Up && !_seeds.Contains(member.Address))
                .Select(member => member.Address.ToHostPort()));
            _isSavingMembersFailing = false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!_isSavingMembersFailing)
            {
                _log.Warning("Cannot save the list of cluster members: {0}. Retrying until the disk works.", e.Message);
            }

            _isSavingMembersFailing = true;
        }
    }

    private void NoteSentinels()
    {
        foreach (var member in _cluster.State.Members.Where(member => member.HasRole(RoleNames.Sentinel)))
        {
            _sentinelsSeenAt[member.Address] = _round;
        }

        foreach (var (address, _) in _sentinelsSeenAt.Where(sentinel => _round - sentinel.Value > FormerSentinelRounds).ToList())
        {
            _sentinelsSeenAt.Remove(address);
        }

        _memory.Contacts = [.. _sentinelsSeenAt.Keys.Select(ToHostPort)];
    }

    private void OnMembershipAsked(MembershipRequest asked)
    {
        var asker = Sender.Path.Address;
        if (!IsJoined)
        {
            return;
        }

        // If the asking node is not a member of this cluster, send it a membership query in return. The cluster may have split, this node may be the one that
        // must rejoin, and the asking node may be its only contact on the other side.
        var isMember = IsMember(asker, asked.Uid);
        if (!isMember || asked.IsStranger)
        {
            _nonMemberAskers.Add(asker);
        }

        if (isMember)
        {
            return;
        }

        var rank = Rank();
        Sender.Tell(new NotInThisClusterReply(rank, _cluster.SelfUniqueAddress.Uid), Self);
    }

    private void OnOtherCluster(NotInThisClusterReply other)
    {
        var node = Sender.Path.Address;
        var (answers, round) = _answers.GetValueOrDefault(node);
        if (!IsJoined || round == _round)
        {
            return;
        }

        _answers[node] = (++answers, _round);
        var (own, rank) = (Rank(), other.Rank);
        if (IsMember(node, other.Uid))
        {
            if (RejoinPolicy.WasRemoved(answers, _cluster.SelfMember.Status == MemberStatus.Up))
            {
                OnRemoved(node, own, rank);
            }
        }
        else if (RejoinPolicy.JoinsOtherCluster(answers, own, rank))
        {
            _memory.IsSwitchingClusters = true;
            Rejoin(
                node, $"Node {node} is in another cluster (size {rank.MemberCount}): this node leaves its own (size {own.MemberCount}) and joins the other");
        }
        else if (answers == AnswersBeforeError)
        {
            _log.Error("There are two clusters: node {0} is in one of size {1}, this node in one of size {2}. Restart the nodes of the smaller one", node,
                rank.MemberCount, own.MemberCount);
        }
    }

    private void OnRemoved(Address node, ClusterMergePriority own, ClusterMergePriority other)
    {
        if (RejoinPolicy.AcceptsRemoval(own, other))
        {
            Rejoin(node, $"The cluster of node {node} has removed this node");
            return;
        }

        _log.Info("Node {0} has split off with a minority of the sentinels: it is removed from the membership, and joins again", node);
        _answers.Remove(node);
        _cluster.Down(node);
    }

    /// <summary>
    /// Rejoins the cluster if another node keeps refusing (quarantining) this node's connections. Earlier AkkaKv versions refuse a removed member for days, so
    /// they never answer its membership queries. Later versions refuse it for only a second or two, until Akka prunes its list of refused nodes.
    /// </summary>
    private void OnQuarantined(ThisActorSystemQuarantinedEvent quarantined)
    {
        var node = quarantined.RemoteAddress;
        var since = _refusals.TryGetValue(node, out var known) ? known.Since : _round;
        _refusals[node] = (since, _round);
        if (IsJoined && _round - since >= RefusedRoundsMin)
        {
            Rejoin(node, $"The cluster of node {node} has removed this node");
        }
    }

    private void Rejoin(Address through, string reason)
    {
        _log.Warning("{0}", reason);
        _memory.Contacts = [ToHostPort(through), .. _memory.Contacts];
        _cluster.Down(_cluster.SelfAddress);
        Context.Stop(Self);
    }

    private ClusterMergePriority Rank()
    {
        var members = _cluster.State.Members.Where(IsStaying).ToList();
        return new ClusterMergePriority(members.Count(member => member.HasRole(RoleNames.Sentinel)), members.Count, $"{members.FirstOrDefault()?.Address}");
    }

    private bool IsMember(Address address) => _cluster.State.Members.Any(member => member.Address.Equals(address) && !IsDown(member));

    private bool IsMember(Address address, int uid) =>
        _cluster.State.Members.Any(member => member.Address.Equals(address) && member.UniqueAddress.Uid == uid && !IsDown(member));

    /// <summary>
    /// A member that has joined another cluster can stay in this cluster's member list with status Down, because Akka removes a downed member only while it is
    /// unreachable.
    /// </summary>
    private static bool IsDown(Member member) => member.Status == MemberStatus.Down;

    private static bool IsStaying(Member member) => member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up;

    private static HostPort ToHostPort(Address address) => new(address.Host!.Trim('[', ']'), address.Port!.Value);

    private sealed class MembershipQueryTick
    {
        public static readonly MembershipQueryTick Instance = new();
    }
}
