using Akka.Actor;

namespace AkkaKv.Actors.Cluster;

/// <summary>Finds the <see cref="IMembership"/> of an actor system.</summary>
internal static class MembershipExtension
{
    /// <summary>The membership set by <see cref="UseMembership"/>, or else Akka.Cluster's.</summary>
    public static IMembership GetMembership(this IActorContext context) =>
        context.System.TryGetExtension<MembershipHolder>(out var holder) ? holder.Membership : new AkkaMembership((ExtendedActorSystem)context.System);

    /// <summary>Sets the cluster membership implementation of a new actor system. Call it before any AkkaKv actor is started in that system.</summary>
    public static void UseMembership(this ActorSystem system, IMembership membership) => system.RegisterExtension(new MembershipExtensionId(membership));

    private sealed record MembershipHolder(IMembership Membership) : IExtension;

    private sealed class MembershipExtensionId(IMembership membership) : ExtensionIdProvider<MembershipHolder>
    {
        public override MembershipHolder CreateExtension(ExtendedActorSystem system) => new(membership);
    }
}
