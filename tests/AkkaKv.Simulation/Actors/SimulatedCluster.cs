using AkkaKv.Cluster;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Actors;

/// <summary>
/// Replaces Akka.Cluster, which reads the system's clocks and cannot be simulated. Members discover each other with a delay, remove peers that have been
/// unreachable for some seconds, and terminate when they find that they were removed themselves. The product must be safe whatever the membership says.
/// </summary>
internal sealed class SimulatedCluster
{
    private const long RoundMs = 200;
    private const double NewsChance = 0.5;
    private const long MajorityPatienceMs = 6_000;
    private const long MinorityPatienceMs = 21_000;

    private readonly NetworkFabric _fabric;
    private readonly int _sentinels;
    private readonly List<SimulatedMember> _members = [];

    public SimulatedCluster(NetworkFabric fabric, int sentinels)
    {
        (_fabric, _sentinels) = (fabric, sentinels);
        fabric.Queue.AfterMs(RoundMs, Round);
    }

    /// <summary>Raised when a member hands an actor message to the simulated network.</summary>
    public event Action<SimulatedMember, object>? Sent;

    /// <summary>
    /// Whether any broken network link prevents new members from joining. Akka.Cluster behaves this way, because it admits members only after gossip has
    /// converged.
    /// </summary>
    public bool NeedsConvergence { get; init; }

    /// <summary>Chooses, by the receiving host and the message, which actor messages get lost; null: none.</summary>
    public Func<string, object, bool>? Loses { get; set; }

    public NetworkFabric Fabric => _fabric;

    public void Add(SimulatedMember member) => _members.Add(member);

    /// <summary>The actor system that listens at a host's cluster port; null: none does.</summary>
    public SimulatedMember? At(string host)
    {
        foreach (var member in _members)
        {
            if (member.Host == host && member.IsAlive)
            {
                return member;
            }
        }
        return null;
    }

    public void Observe(SimulatedMember sender, object message) => Sent?.Invoke(sender, message);

    private void Round()
    {
        _fabric.Queue.AfterMs(RoundMs, Round);
        _members.RemoveAll(member => !member.IsAlive);
        var running = _members.FindAll(member => !member.Life.IsPaused);
        while (running.Count > 0)
        {
            var side = TakeSide(running);
            var hasMajority = 2 * side.Count(member => member.Self.Roles.Contains(RoleNames.Sentinel)) > _sentinels;
            foreach (var member in side.Where(_ => _fabric.Random.Chance(NewsChance)))
            {
                Gossip(member, side, hasMajority);
            }
        }
    }

    /// <summary>
    /// Removes and returns one side of a network partition: the first member in the list, and all members that it reaches directly or through others.
    /// </summary>
    private List<SimulatedMember> TakeSide(List<SimulatedMember> running)
    {
        List<SimulatedMember> side = [running[0]];
        running.RemoveAt(0);
        for (var next = 0; next < side.Count && running.Count > 0; next++)
        {
            var reached = running.FindAll(other => _fabric.IsOpenBothWays(side[next].Host, other.Host, other.Port));
            running.RemoveAll(reached.Contains);
            side.AddRange(reached);
        }
        return side;
    }

    private void Gossip(SimulatedMember member, List<SimulatedMember> side, bool hasMajority)
    {
        if (member.IsRemoved && side.Exists(other => other != member))
        {
            member.End();
            return;
        }

        if (!member.HasJoined)
        {
            member.HasJoined = !(NeedsConvergence && _fabric.HasRulesFor(member.Port))
                && side.Exists(other => member.Seeds.Contains(other.SelfAddress) && (other.HasJoined || other == member));
            return;
        }

        var nowMs = _fabric.Queue.NowMs;
        foreach (var other in side.Where(other => other.HasJoined && !other.IsRemoved))
        {
            member.Hear(other, nowMs);
        }

        foreach (var silent in member.SilentSince(nowMs - (hasMajority ? MajorityPatienceMs : MinorityPatienceMs)))
        {
            member.Remove(silent);
            silent.IsRemoved |= hasMajority;
        }
    }
}
