using AkkaKv.Protocol;

namespace AkkaKv.Routing.Shards;

/// <summary>What <see cref="DirectRequests"/> has under way at one shard.</summary>
internal sealed class DirectLane
{
    /// <summary>Requests that the shared connection has not been given yet.</summary>
    public OutputBuffer Requests { get; } = new();

    /// <summary>How many those are.</summary>
    public int Unsent { get; set; }

    /// <summary>Replies that have come before their turn.</summary>
    public OutputBuffer Replies { get; } = new();

    /// <summary>The length of each of those.</summary>
    public Queue<int> Lengths { get; } = new();

    /// <summary>How many replies of this shard the client is still to get.</summary>
    public int Count { get; set; }
}
