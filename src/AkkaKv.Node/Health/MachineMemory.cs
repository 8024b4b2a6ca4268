using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>The memory of the machine that has one of a shard's nodes.</summary>
/// <param name="Node">That node.</param>
/// <param name="UsedBytes">What all shard copies of the machine take of its <c>maxmemory</c>.</param>
/// <param name="Copies">How many they are.</param>
internal sealed record MachineMemory(ObservedNode Node, double UsedBytes, int Copies)
{
    /// <summary>Only a master has clients, so equal machines with the same keys differ a little.</summary>
    private const double Tolerance = 0.02;

    public double LimitBytes => LimitOf(Node);

    /// <summary>The <c>maxmemory</c> of a node's machine; 0 if it has none, or the node does not answer.</summary>
    public static double LimitOf(ObservedNode node) => Math.Max(node.Info.Number("maxmemory"), node.Info.Number("machine_maxmemory"));

    /// <summary>
    /// The machines because of which a shard's master has reached a fraction of its limit; at least one. A master of <c>akkakv start</c> keeps to the limits of
    /// its replicas' machines too, so its own may have room.
    /// </summary>
    public static List<MachineMemory> FindFull(ObservedShard shard, ObservedCluster cluster, double fill)
    {
        var machines = shard.Nodes.Where(node => node == shard.Master || (cluster.HasRoster && LimitOf(node) > 0)).Select(node => Of(node, cluster)).ToList();
        var full = machines.FindAll(machine => machine.UsedBytes >= (fill - Tolerance) * machine.LimitBytes);

        // A copy's limit has only its share of what its machine has free, so a large copy nears it sooner than the machine does.
        return full.Count > 0 ? full : [machines.MinBy(machine => (machine.LimitBytes - machine.UsedBytes) / machine.Copies)!];
    }

    private static MachineMemory Of(ObservedNode node, ObservedCluster cluster)
    {
        var machine = CopyPorts.MachineOf(node.Address);
        var copies = cluster.Shards.SelectMany(shard => shard.Nodes).Where(copy => copy.IsResponding && CopyPorts.MachineOf(copy.Address) == machine)
            .Prepend(node).DistinctBy(copy => copy.Address).ToList();
        return new(node, copies.Sum(copy => ReplicaMemory.CountedBytes(copy.Info)), copies.Count);
    }
}
