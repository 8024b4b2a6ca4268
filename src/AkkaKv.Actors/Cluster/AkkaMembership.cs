using Akka.Actor;
using Akka.Cluster;
using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// Provides the cluster membership from Akka.Cluster. In an actor system without a cluster, only the <c>At</c> method, which addresses an actor on a node,
/// works.
/// </summary>
internal sealed class AkkaMembership(ExtendedActorSystem system) : IMembership
{
    /// <inheritdoc/>
    public Address SelfAddress => Cluster.SelfAddress;

    /// <inheritdoc/>
    public IReadOnlyList<Address> Seeds => Cluster.Settings.SeedNodes;

    /// <inheritdoc/>
    public IEnumerable<ClusterMember> Members => Cluster.State.Members.Select(Translate);

    private Akka.Cluster.Cluster Cluster => field ??= Akka.Cluster.Cluster.Get(system);

    private DirectLinks Links => field ??= DirectLinks.Of(system);

    /// <inheritdoc/>
    public IDisposable Subscribe(IActorRef subscriber)
    {
        var cluster = Cluster;
        return new MembershipSubscription(system.SystemActorOf(Props.Create(() => new MemberEventTranslator(cluster, subscriber))));
    }

    /// <inheritdoc/>
    public ICanTell At(Address address, string actorName) => Links.To(address).At(actorName);

    /// <inheritdoc/>
    public ICanTell At(IActorRef sender) =>
        sender.Path is { Address.HasGlobalScope: true } path && DirectFrames.CanAddress(path) ? Links.To(path.Address).At(sender) : sender;

    private static ClusterMember Translate(Member member) =>
        new(member.Address, member.UniqueAddress.Uid, [.. member.Roles.Order(StringComparer.Ordinal)], member.Status switch
        {
            MemberStatus.Joining => ClusterMemberStatus.Joining,
            MemberStatus.Leaving => ClusterMemberStatus.Leaving,
            MemberStatus.Exiting => ClusterMemberStatus.Exiting,
            MemberStatus.Down => ClusterMemberStatus.Down,
            MemberStatus.Removed => ClusterMemberStatus.Removed,
            _ => ClusterMemberStatus.Up,
        });

    private sealed class MembershipSubscription(IActorRef translator) : IDisposable
    {
        public void Dispose() => translator.Tell(PoisonPill.Instance, ActorRefs.NoSender);
    }

    private sealed class MemberEventTranslator(Akka.Cluster.Cluster cluster, IActorRef subscriber) : UntypedActor
    {
        protected override void PreStart() =>
            cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));

        protected override void PostStop() => cluster.Unsubscribe(Self);

        protected override void OnReceive(object message)
        {
            if (message is ClusterEvent.IMemberEvent change)
            {
                subscriber.Tell(Translate(change.Member), ActorRefs.NoSender);
            }
        }
    }
}
