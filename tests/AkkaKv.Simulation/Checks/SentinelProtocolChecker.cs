using AkkaKv.Cluster;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks the sentinels' protocol by inspecting their messages. Unless it loses its disk, a sentinel must vote only once per epoch, and its epochs must never
/// decrease. Each epoch must have one leader, elected by a majority, and one master. Each slot map version must have only one content.
/// </summary>
internal sealed class SentinelProtocolChecker
{
    private readonly ClusterSimulation _world;
    private readonly Dictionary<(SimulatedHost Voter, int Disk, string Id, string Master, long Epoch), string> _votes = [];
    private readonly Dictionary<(string Master, long Epoch), string> _leaders = [];
    private readonly Dictionary<(string Master, long Epoch), string> _configurations = [];
    private readonly Dictionary<(SimulatedHost Sender, int Disk, string Id, string Master), SentinelHello> _hellos = [];
    private readonly Dictionary<long, SlotMap> _maps = [];

    private SentinelProtocolChecker(ClusterSimulation world) => _world = world;

    /// <summary>
    /// Whether this simulation must have only one elected sentinel and one master per epoch. False if epochs can restart, because a majority of the sentinels
    /// lost their disks. Also false after a forced failover, which needs no majority.
    /// </summary>
    public static bool HasUniqueEpochs(ClusterSimulation world) => RemembersThePast(world) && !world.Counts.ContainsKey("forced-failover");

    /// <summary>Whether the sentinels still have their persisted history. False once a majority of them have lost their disks.</summary>
    public static bool RemembersThePast(ClusterSimulation world) => !world.Counts.ContainsKey("wipe-sentinels");

    public static void Watch(ClusterSimulation world) => world.Membership.Sent += new SentinelProtocolChecker(world).OnSent;

    private void OnSent(SimulatedMember sender, object message)
    {
        switch (message)
        {
            case PeerMessage peer when _world.AbandonedShards.Contains(peer.MasterName):
            case MasterChanged changed when _world.AbandonedShards.Contains(changed.MasterName):
                break;
            case VoteRequest request:
                OnVote(sender, request, request.SenderId, request.Epoch);
                break;
            case VoteReply reply:
                OnVote(sender, reply, reply.Leader, reply.LeaderEpoch);
                break;
            case SentinelHello hello:
                CheckEpochs(HostOf(sender), hello);
                if (hello.Phase == FailoverPhase.Leading && HasUniqueEpochs(_world))
                {
                    CheckLeader(hello);
                }

                break;
            case MasterChanged { ConfigEpoch: > 0 } change when HasUniqueEpochs(_world):
                ExpectOne(_configurations, (change.MasterName, change.ConfigEpoch), change.Host, "configurations");
                break;
            case ShardLayoutUpdate { Map: { } map } when RemembersThePast(_world):
                ExpectOne(_maps, map.Version, map, "slot maps");
                break;
        }
    }

    private void OnVote(SimulatedMember sender, PeerMessage message, string candidate, long epoch)
    {
        var voter = HostOf(sender);
        if (epoch > 0)
        {
            ExpectOne(_votes, (voter, voter.Disks, message.SenderId, message.MasterName, epoch), candidate, "votes");
        }
    }

    /// <summary>Checks that a sentinel's epochs never decrease. They would after a crash if the sentinel sent an epoch before saving it to disk.</summary>
    private void CheckEpochs(SimulatedHost sender, SentinelHello hello)
    {
        var key = (sender, sender.Disks, hello.SenderId, hello.MasterName);
        if (_hellos.TryGetValue(key, out var last)
            && (hello.CurrentEpoch < last.CurrentEpoch || hello.ConfigEpoch < last.ConfigEpoch || hello.LeaderEpoch < last.LeaderEpoch))
        {
            _world.Fail("epochs", $"{sender.Name} said {last}, and now says {hello}");
        }

        _hellos[key] = hello;
    }

    private void CheckLeader(SentinelHello hello)
    {
        var election = (hello.MasterName, hello.FailoverEpoch);
        if (!_leaders.ContainsKey(election))
        {
            var votes = _votes.Where(vote => (vote.Key.Master, vote.Key.Epoch) == election && vote.Value == hello.SenderId)
                .DistinctBy(vote => vote.Key.Voter).Count();
            if (2 * votes <= _world.Options.Sentinels)
            {
                _world.Fail("leaders", $"{hello.SenderId} leads in {election} with {votes} votes of {_world.Options.Sentinels}");
            }
        }

        ExpectOne(_leaders, election, hello.SenderId, "leaders");
    }

    private SimulatedHost HostOf(SimulatedMember member) => _world.Hosts.First(host => host.Address == member.Host);

    private void ExpectOne<TKey, TValue>(Dictionary<TKey, TValue> seen, TKey key, TValue value, string checker)
        where TKey : notnull
        where TValue : notnull
    {
        if (!seen.TryAdd(key, value) && !seen[key].Equals(value))
        {
            _world.Fail(checker, $"{key} was {seen[key]}, and is now {value}");
        }
    }
}
