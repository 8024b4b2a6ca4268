namespace AkkaKv.Simulation.Workloads;

/// <summary>Which keys a node may evict.</summary>
internal enum EvictionPolicy
{
    NoEviction,
    VolatileLru,
    AllKeysLru,
    AllKeysRandom,
}

/// <summary>Describes the simulated cluster to the workload's clients: its addresses and the guarantees that they can expect.</summary>
internal sealed record WorkloadClusterDescription
{
    /// <summary>The routers' addresses; there is at least one.</summary>
    public required IReadOnlyList<(string Host, int Port)> Routers { get; init; }

    /// <summary>The addresses of all data nodes now, whether they run or not.</summary>
    public required Func<IReadOnlyList<(string Host, int Port)>> DataNodes { get; init; }

    public bool HasShards { get; init; }

    /// <summary>The Unix time at which the simulation starts.</summary>
    public required long UnixStartMs { get; init; }

    /// <summary>The maximum error of any node's wall clock, in milliseconds, including drift and jumps. It is less than a day.</summary>
    public long SkewMaxMs { get; init; }

    public EvictionPolicy Eviction { get; init; }

    /// <summary>
    /// Whether the cluster guarantees that no acknowledged write is lost and no read is stale, as it does with a quorum. If false, a key may revert to an
    /// earlier state.
    /// </summary>
    public required bool KeepsAcknowledgedWrites { get; init; }

    /// <summary>Whether routers find out what became of the writes whose replies are lost, as they do with a quorum.</summary>
    public bool RecoversReplies { get; init; }

    /// <summary>The routers' <c>park-timeout</c>.</summary>
    public long ParkTimeoutMs { get; init; }

    public bool MayEvict(bool hasExpiry) =>
        Eviction is EvictionPolicy.AllKeysLru or EvictionPolicy.AllKeysRandom || (hasExpiry && Eviction == EvictionPolicy.VolatileLru);
}
