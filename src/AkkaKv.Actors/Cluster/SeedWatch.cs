using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// <c>/user/seeds</c>: notices that there are two clusters. The first seed node founds one if it reaches nobody when it starts, and membership never brings the two together again:
/// each knows nothing of the other. So every node asks the seed nodes that its own cluster does not have.
/// </summary>
/// <remarks>
/// A node that is alone gives its cluster up: declared down, it starts again, and joins through the seed node that has answered. Only the first seed node founds, and only when nobody
/// answers, so nodes do not go to and fro. One with data does not do so by itself, because the only copy may be in its memory; nor do several nodes together, which may have a master
/// and its majority of sentinels among them. Then the log says what is to be done.
/// </remarks>
internal sealed class SeedWatch : HandlerActor, IWithTimers
{
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    /// <summary>Answers before a node goes over: while nodes join, the news of them may still be on its way to the others.</summary>
    private const int AnswersToGo = 3;

    /// <summary>Answers before an operator is asked: the other node may be about to come over.</summary>
    private const int AnswersToTell = 10;

    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly Dictionary<Address, int> _answers = [];
    private readonly bool _hasData;
    private readonly Address[] _seeds;
    private readonly FormerMembers? _formerMembers;
    private bool _isNotingFailing;

    /// <summary>Creates it.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="formerMembers">Where a seed node notes who else is there.</param>
    public SeedWatch(NodeSettings settings, FormerMembers? formerMembers)
    {
        _hasData = settings.Has(RoleSet.Data);
        _formerMembers = formerMembers;

        // Behind them stand the members of former days.
        _seeds = [.. _cluster.Settings.SeedNodes.Take(settings.Cluster.Seeds.Count)];
        Receive<Ask>(_ => OnAsk());
        Receive<MembershipAsked>(OnMembershipAsked);
        Receive<OtherCluster>(OnOtherCluster);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Ask), Ask.Instance, AskInterval);

    private void OnAsk()
    {
        if (!IsMember(_cluster.SelfAddress))
            return;
        NoteMembers();
        foreach (var seed in _seeds)
        {
            if (IsMember(seed))
                _answers.Remove(seed);
            else
                Context.ActorSelection(new RootActorPath(seed) / "user" / Self.Path.Name).Tell(new MembershipAsked(_cluster.SelfUniqueAddress.Uid), Self);
        }
    }

    private void NoteMembers()
    {
        try
        {
            _formerMembers?.Write(_cluster.State.Members, member => _seeds.Contains(member.Address));
            _isNotingFailing = false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!_isNotingFailing)
                _log.Warning("The members of the cluster cannot be noted: {0}. This is tried again until the disk works.", e.Message);
            _isNotingFailing = true;
        }
    }

    private void OnMembershipAsked(MembershipAsked asked)
    {
        var asker = Sender.Path.Address;
        if (IsMember(_cluster.SelfAddress) && !_cluster.State.Members.Any(member => member.Address.Equals(asker) && member.UniqueAddress.Uid == asked.Uid))
            Sender.Tell(new OtherCluster(_cluster.State.Members.Count), Self);
    }

    private void OnOtherCluster(OtherCluster other)
    {
        var seed = Sender.Path.Address;
        var answers = _answers[seed] = _answers.GetValueOrDefault(seed) + 1;
        if (answers < AnswersToGo || IsMember(seed))
            return;
        var count = _cluster.State.Members.Count;
        if (!_hasData && count == 1 && (other.MemberCount > 1 || IsBeforeThisNode(seed)))
        {
            _log.Warning("Node {0} is in another cluster, of {1}, and this node is alone in its own: it gives that up and joins the other", seed, other.MemberCount);
            _cluster.Down(_cluster.SelfAddress);
            Context.Stop(Self);
        }
        else if (answers == AnswersToTell)
        {
            _log.Error("There are two clusters: node {0} is in one of {1}, this node in one of {2}. Restart the nodes of the smaller one", seed, other.MemberCount, count);
        }
    }

    private bool IsMember(Address address) => _cluster.State.Members.Any(member => member.Address.Equals(address));

    /// <summary>Of two nodes that are both alone, the one that stands later among the seed nodes goes to the other.</summary>
    private bool IsBeforeThisNode(Address seed) =>
        Array.IndexOf(_seeds, _cluster.SelfAddress) is var own && (own < 0 || Array.IndexOf(_seeds, seed) < own);

    private sealed class Ask
    {
        public static readonly Ask Instance = new();
    }
}
