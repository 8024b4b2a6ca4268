namespace AkkaKv.Hosting;

/// <summary>The shape of an <see cref="AkkaKvTopology"/>.</summary>
/// <remarks>With a quorum or several shards the nodes form a cluster, which takes longer to start, and may fail over after a pause at a breakpoint.</remarks>
public sealed class AkkaKvTopologyOptions
{
    /// <summary>How many replicas each master has: at least 1, and at least 2 with a <see cref="Quorum"/>.</summary>
    public int Replicas { get; set; } = 2;

    /// <summary>Among how many masters the keys are divided. The router still looks like one server.</summary>
    public int Shards { get; set; } = 1;

    /// <summary>Whether a write is acknowledged only when a majority of its shard's nodes have it, so that a failover loses none.</summary>
    public bool Quorum { get; set; }

    /// <summary>Settings of the data nodes, like <see cref="AkkaKvOptions.Settings"/>.</summary>
    public IDictionary<string, string> Settings { get; } = new Dictionary<string, string>(StringComparer.Ordinal);
}
