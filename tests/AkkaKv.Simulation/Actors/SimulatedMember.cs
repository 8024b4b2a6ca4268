using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Actors;

/// <summary>One actor system in the <see cref="SimulatedCluster"/>, and its view of the others.</summary>
internal sealed class SimulatedMember : IMembership
{
    private readonly List<(SimulatedMember Member, long HeardAtMs)> _known = [];
    private readonly List<IActorRef> _subscribers = [];
    private readonly SimulatedRemoting _remoting;
    private readonly Action _end;
    private bool _hasLeft;

    /// <param name="cluster">The simulated cluster that the member joins.</param>
    /// <param name="system">The member's actor system.</param>
    /// <param name="life">The lifetime of the member's process.</param>
    /// <param name="self">The member's address and roles.</param>
    /// <param name="seeds">The seed nodes through which the member joins.</param>
    /// <param name="end">Terminates the actor system.</param>
    public SimulatedMember(
        SimulatedCluster cluster, ExtendedActorSystem system, ProcessLifetime life, ClusterMember self, IReadOnlyList<Address> seeds, Action end)
    {
        (System, Life, Self, Seeds, _end) = (system, life, self, seeds, end);
        _remoting = new SimulatedRemoting(cluster, this);
    }

    /// <summary>Raised when this member removes another member from its view of the cluster.</summary>
    public event Action<SimulatedMember>? Removing;

    /// <summary>Where the member believes the machines to be.</summary>
    public required AddressBook Addresses { get; init; }

    public ExtendedActorSystem System { get; }

    public ProcessLifetime Life { get; }

    public ClusterMember Self { get; }

    public Address SelfAddress => Self.Address;

    public string Host => Self.Address.Host!;

    public int Port => Self.Address.Port!.Value;

    public IReadOnlyList<Address> Seeds { get; }

    public IEnumerable<ClusterMember> Members => _known.Select(known => known.Member.Self);

    public SimulatedRemoting Remoting => _remoting;

    public bool IsAlive => !_hasLeft && !Life.IsOver;

    public bool HasJoined { get; set; }

    /// <summary>Whether the cluster's majority has removed this member. The member itself may not know yet.</summary>
    public bool IsRemoved { get; set; }

    public IDisposable Subscribe(IActorRef subscriber)
    {
        _subscribers.Add(subscriber);
        foreach (var member in Members.ToList())
        {
            subscriber.Tell(member, ActorRefs.NoSender);
        }

        return new MemberEventSubscription(() => _subscribers.Remove(subscriber));
    }

    public ICanTell At(Address address, string actorName) =>
        address.HasLocalScope || address.Equals(SelfAddress) ? _remoting.Local(actorName) : _remoting.Remote(address, actorName);

    /// <summary>Records gossip from another cluster member. If a different member was known at the same address, that one is removed first.</summary>
    public void Hear(SimulatedMember other, long nowMs)
    {
        var index = _known.FindIndex(known => known.Member.Host == other.Host);
        if (index >= 0 && _known[index].Member == other)
        {
            _known[index] = (other, nowMs);
            return;
        }
        if (index >= 0)
        {
            Remove(_known[index].Member);
        }

        _known.Add((other, nowMs));
        Publish(other.Self);
    }

    public List<SimulatedMember> SilentSince(long ms) =>
        [.. _known.Where(known => (known.HeardAtMs < ms || known.Member._hasLeft) && known.Member != this).Select(known => known.Member)];

    public void Remove(SimulatedMember other)
    {
        Removing?.Invoke(other);
        _known.RemoveAll(known => known.Member == other);
        Publish(other.Self with { Status = ClusterMemberStatus.Removed });
    }

    /// <summary>Makes the member's actor system terminate itself.</summary>
    public void End() => Life.Deliver(_end);

    /// <summary>Records that the member's actor system shut down gracefully, so the other members can remove it without waiting.</summary>
    public void OnEnded() => _hasLeft = true;

    private void Publish(ClusterMember change)
    {
        foreach (var subscriber in _subscribers.ToList())
        {
            subscriber.Tell(change, ActorRefs.NoSender);
        }
    }

    private sealed class MemberEventSubscription(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
