using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>The part of a data node's status that is needed to assign nodes to shards according to their zones and memory.</summary>
/// <param name="Zone">The node's zone; empty if not set.</param>
/// <param name="Source">The master that the node replicates: itself if it is a master, and null while its link is down.</param>
/// <param name="Members">The quorum members as of the node's replication offset; empty without a quorum.</param>
public sealed record NodeReplicationStatus(string Zone, ShardNode? Source, IReadOnlyList<string> Members)
{
    /// <summary>The node's <c>maxmemory</c>; 0 for none.</summary>
    public long MaxMemory { get; init; }

    /// <summary>The node's socket threads, which are half its processors.</summary>
    public int SocketThreads { get; init; }

    /// <summary>Whether the node cannot write to its disk, or is a master that has lost its lease.</summary>
    public bool IsImpaired { get; init; }
}
