using System.Collections;
using Akka.Actor;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// The sentinels of the cluster, for a data node that has something to tell them. Membership names them; the seed nodes are asked from the beginning on, because a node that was killed and
/// started again is let in only when the others have agreed that its former process is gone, which may take ten seconds, and it can be the master long before.
/// </summary>
/// <param name="context">The actor that speaks to them.</param>
internal sealed class SentinelVoices(IActorContext context) : IEnumerable<ICanTell>
{
    private readonly IMembership _membership = context.GetMembership();
    private readonly Dictionary<Address, ICanTell> _sentinels = [];
    private IDisposable? _subscription;

    /// <summary>Begins to listen to membership; its events are to be given to <see cref="Observe"/>.</summary>
    public void Subscribe()
    {
        // A seed node with other roles has no such actor, and does not hear it.
        foreach (var seed in _membership.Seeds)
            _sentinels[seed] = _membership.At(seed, "sentinel");
        _subscription = _membership.Subscribe(context.Self);
    }

    /// <summary>Listens no longer.</summary>
    public void Unsubscribe() => _subscription?.Dispose();

    /// <summary>A member comes or goes; true if it is a sentinel that was not known.</summary>
    public bool Observe(ClusterMember member)
    {
        var address = member.Address;
        if (member.Status is ClusterMemberStatus.Removed or ClusterMemberStatus.Exiting or ClusterMemberStatus.Leaving)
        {
            if (!_membership.Seeds.Contains(address))
                _sentinels.Remove(address);
            return false;
        }
        return member.Roles.Contains(RoleNames.Sentinel) && _sentinels.TryAdd(address, _membership.At(address, "sentinel"));
    }

    /// <inheritdoc/>
    public IEnumerator<ICanTell> GetEnumerator() => _sentinels.Values.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
