using System.Globalization;
using System.Text;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Machines;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Checks the manual's promises about a move's memory: the source buffers a bounded amount of writes, and copies nothing to a target that is full.
/// </summary>
internal sealed class MoveMemoryChecker(ClusterSimulation world)
{
    /// <summary>
    /// How far a slot move may exceed its buffer limit. The buffer also holds one chunk of copied keys, with values of up to 10 MB, and the writes made since
    /// the source last checked the limit.
    /// </summary>
    private const long ToleranceBytes = 40 << 20;

    /// <summary>The connections on which a peer has reported that it is full and evicts nothing.</summary>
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

    private static bool IsFull(NodeInfo info)
    {
        long Number(string field) => long.Parse(info[field], CultureInfo.InvariantCulture);
        return info["maxmemory_policy"] == "noeviction" && Number("maxmemory") is > 0 and var limit
            && Number("used_memory") - Number("mem_not_counted_for_evict") >= limit;
    }

    /// <summary>Checks the bound on a slot move's buffer. Faults set <c>maxmemory</c> only to a few megabytes, where the bound is at its floor.</summary>
    private void CheckBuffer(WatchedMove move)
    {
        var memoryBytes = world.Options.MaxMemoryBytes > 0 ? world.Options.MaxMemoryBytes : SimulatedProcessFacts.MachineMemoryBytes;
        var bytesMax = Math.Clamp(memoryBytes / 4, 64L << 20, 2L << 30);
        if (move.BytesLeft > bytesMax + ToleranceBytes)
        {
            world.Fail("bounds", $"{move} keeps {move.BytesLeft} bytes for its target, but may keep {bytesMax}");
        }
    }

    /// <summary>
    /// Detects keys that are copied to a full target. Only keys that have always existed count, because the slots may have been empty when the source checked
    /// the target's free memory.
    /// </summary>
    private void OnSent(SimulatedTcpEndpoint end, ReadOnlySpan<byte> bytes)
    {
        if (end.Port == Topology.DataPort)
        {
            // An INFO reply that was sent in several parts is not detected.
            if (bytes.IndexOf("# Memory\r\n"u8) is >= 0 and var start && bytes[start..].IndexOf("# Keyspace\r\n"u8) is >= 0 and var length
                && IsFull(new NodeInfo(Encoding.ASCII.GetString(bytes.Slice(start, length)), world.Queue.NowMs)))
            {
                _toFullNodes.Add(end.Peer);
            }
        }
        else if (_toFullNodes.Contains(end) && bytes.IndexOf(Encoding.ASCII.GetBytes($"\r\n{MetadataChecker.KeyPrefix}")) >= 0)
        {
            world.Fail("moves", $"{end.Host} copies keys to {end.Peer.Host}, which has told it that it is full");
        }
    }
}
