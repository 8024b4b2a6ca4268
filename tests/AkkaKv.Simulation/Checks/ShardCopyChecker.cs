using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks the masters' quorums where machines have several copies. No machine runs two members of one shard, and a shard gives up a copy without a
/// replacement only if its machine is being removed. Either would lose data only with a further fault at the right moment, which is too rare to wait for.
/// </summary>
internal sealed class ShardCopyChecker(ClusterSimulation world)
{
    private readonly Dictionary<HostPort, (long Epoch, IReadOnlyList<string> Members)> _quorums = [];

    public static void Watch(ClusterSimulation world)
    {
        if (world.Options.SplitsOnNeed)
        {
            world.Monitoring.HeardCopy += new ShardCopyChecker(world).OnHeard;
        }
    }

    private void OnHeard(HostPort master, DataNodeInfoReply info)
    {
        _quorums.Remove(master, out var before);
        if (info is not { IsMaster: true, IsAtWork: true, Quorum: { } quorum })
        {
            return;
        }

        _quorums[master] = (quorum.Epoch, quorum.Members);
        var running = quorum.Members.Where(member => world.Monitoring.InfoAt(member)?["quorum_shard"] == info["quorum_shard"]);
        if (running.CountBy(CopyPorts.MachineOf).Any(machine => machine.Value > 1))
        {
            world.Fail("copies", $"one machine has two members of {master}'s quorum: {quorum}");
        }

        if (before.Epoch != quorum.Epoch || before.Members is null || before.Members.Except(quorum.Members).ToList() is not [_, ..] dropped)
        {
            return;
        }

        world.Count("copies that left a quorum");
        if (quorum.Members.Count < world.Options.NodesPerShard
            && !world.Hosts.Any(host => host.MayLeave && dropped.Select(CopyPorts.MachineOf).Contains(host.Plan.DataAddress)))
        {
            world.Fail("copies", $"{master} has given up {dropped[0]} before another copy took its place: {quorum}");
        }
    }
}
