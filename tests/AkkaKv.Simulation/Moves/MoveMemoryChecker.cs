using System.Globalization;
using System.Text;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Machines;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Checks the documented memory limits of a slot move: the source shard buffers a bounded amount of writes, and copies no keys to a target shard that is out of
/// memory.
/// </summary>
internal sealed class MoveMemoryChecker(ClusterSimulation world)
{
    /// <summary>
    /// How far a slot move may exceed its buffer limit. The buffer also holds one chunk of copied keys, with values of up to 10 MB, and the writes made since
    /// the source last checked the limit.
    /// </summary>
    private const long ToleranceBytes = 40 << 20;

    /// <summary>The connections whose peer has reported in INFO that it has reached maxmemory and has the noeviction policy.</summary>
    private readonly HashSet<SimulatedTcpEndpoint> _toFullNodes = [];

    public static void Watch(ClusterSimulation world)
    {
        if (!world.Options.HasShards)
        {
            return;
        }

        var checker = new MoveMemoryChecker(world);
        world.Moves.Reported += checker.CheckBuffer;
        world.Fabric.Sent += checker.OnSent;
    }

    private static bool IsFull(DataNodeInfoReply info)
    {
        long Number(string field) => long.Parse(info[field], CultureInfo.InvariantCulture);
        return info["maxmemory_policy"] == "noeviction" && info["machine_maxmemory"] == "" && Number("maxmemory") is > 0 and var limit
            && Number("used_memory") - Number("mem_not_counted_for_evict") >= limit;
    }

    /// <summary>
    /// Checks that a slot move buffers no more than its limit, which depends on <c>maxmemory</c>. Injected faults only ever set <c>maxmemory</c> to a few
    /// megabytes, which gives the minimum limit.
    /// </summary>
    private void CheckBuffer(ObservedSlotMove move)
    {
        var memoryBytes = world.Options.MaxMemoryBytes > 0 ? world.Options.MaxMemoryBytes : ConstantProcessInfo.MachineMemoryBytes;
        var bytesMax = Math.Clamp(memoryBytes / 4, 64L << 20, 2L << 30);
        if (move.BytesLeft > bytesMax + ToleranceBytes)
        {
            world.Fail("bounds", $"{move} keeps {move.BytesLeft} bytes for its target, but may keep {bytesMax}");
        }
    }

    /// <summary>
    /// Fails the simulation if a slot move copies keys to a target shard that reported being out of memory. Only keys created at the start of the simulation
    /// are checked, because slots without such keys may have been empty when the source checked the target's memory.
    /// </summary>
    private void OnSent(SimulatedTcpEndpoint end, ReadOnlySpan<byte> bytes)
    {
        if (end.Port == SimulatedClusterTopology.DataPort)
        {
            // Look for an INFO reply that reports full memory. This check misses a reply that is split over several sends.
            if (bytes.IndexOf("# Memory\r\n"u8) is >= 0 and var start && bytes[start..].IndexOf("# Keyspace\r\n"u8) is >= 0 and var length
                && IsFull(new DataNodeInfoReply(Encoding.ASCII.GetString(bytes.Slice(start, length)), world.Queue.NowMs)))
            {
                _toFullNodes.Add(end.Peer);
            }
        }
        else if (_toFullNodes.Contains(end) && bytes.IndexOf(Encoding.ASCII.GetBytes($"\r\n{MovedKeyMetadataChecker.KeyPrefix}")) >= 0)
        {
            world.Fail("moves", $"{end.Host} copies keys to {end.Peer.Host}, which has told it that it is full");
        }
    }
}
