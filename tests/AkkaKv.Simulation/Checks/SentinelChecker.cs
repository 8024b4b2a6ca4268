using AkkaKv.Node.Cluster;
using AkkaKv.Sentinel;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Reads the messages between the nodes. A sentinel votes once in an epoch while it keeps its disk, an epoch has one leader, a configuration names one master,
/// and a version of the slot map has one content.
/// </summary>
internal sealed class SentinelChecker
{
    private readonly ClusterWorld _world;
    private readonly Dictionary<(Host Voter, int Disk, string Master, long Epoch), string> _votes = [];
    private readonly Dictionary<(string Master, long Epoch), string> _leaders = [];
    private readonly Dictionary<(string Master, long Epoch), string> _configurations = [];
    private readonly Dictionary<long, SlotMap> _maps = [];

    private SentinelChecker(ClusterWorld world) => _world = world;

    /// <summary>A majority that has lost its disks counts anew, and so does a shard that begins again under a former name. A forced failover needs no majority.</summary>
    private bool AreEpochsUnique => RemembersThePast && !_world.Counts.ContainsKey("forced-failover") && _world.Options.Layout != Layout.FoundShards;

    private bool RemembersThePast => !_world.Counts.ContainsKey("wipe-sentinels");

    public static void Watch(ClusterWorld world) => world.Membership.Sent += new SentinelChecker(world).OnSent;

    private void OnSent(SimulatedMember sender, object message)
    {
        switch (message)
        {
            case VoteRequest request:
                OnVote(sender, request, request.SenderId, request.Epoch);
                break;
            case VoteReply reply:
                OnVote(sender, reply, reply.Leader, reply.LeaderEpoch);
                break;
            case SentinelHello { Phase: FailoverPhase.Leading } hello when AreEpochsUnique:
                ExpectOne(_leaders, (hello.MasterName, hello.FailoverEpoch), hello.SenderId, "leaders");
                break;
            case MasterChanged { ConfigEpoch: > 0 } change when AreEpochsUnique:
                ExpectOne(_configurations, (change.MasterName, change.ConfigEpoch), change.Host, "configurations");
                break;
            case ShardsTold { Map: { } map } when RemembersThePast:
                ExpectOne(_maps, map.Version, map, "slot maps");
                break;
        }
    }

    private void OnVote(SimulatedMember sender, PeerMessage message, string candidate, long epoch)
    {
        var voter = _world.Hosts.First(host => host.Address == sender.Host);
        if (epoch > 0 && _world.Options.Layout != Layout.FoundShards)
            ExpectOne(_votes, (voter, voter.Disks, message.MasterName, epoch), candidate, "votes");
    }

    private void ExpectOne<TKey, TValue>(Dictionary<TKey, TValue> seen, TKey key, TValue value, string checker)
        where TKey : notnull
        where TValue : notnull
    {
        if (!seen.TryAdd(key, value) && !seen[key].Equals(value))
            _world.Fail(checker, $"{key} was {seen[key]}, and is now {value}");
    }
}
