namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>The kind of disruption, such as slot moves or crashes, that a differential test applies to the cluster while its client sessions run.</summary>
internal enum ClusterDisturbance
{
    None,

    /// <summary>Hash slots move between shards while the test's client sessions run.</summary>
    Moves,

    /// <summary>Slots move, and masters hand their role over to replicas.</summary>
    Handovers,

    /// <summary>Masters are killed while the test's client sessions run.</summary>
    Crashes,
}

/// <summary>Describes the two sides of a differential test: the router under test, and the standalone reference server that it is compared with.</summary>
/// <param name="HasShards">Whether the router has shards.</param>
internal sealed record SessionComparisonOptions(bool HasShards)
{
    /// <summary>False if a data node is tested instead of a router.</summary>
    public bool HasRouter { get; init; } = true;

    /// <summary>Whether the shards have quorums, so that a request may have keys in any slots.</summary>
    public bool HasTransactions { get; init; }

    public ClusterDisturbance Disturbance { get; init; }

    /// <summary>Whether the reference server is an AkkaKv node, so that the test can also use commands newer than Redis 7.0.</summary>
    public bool HasNewerCommands { get; init; }

    /// <summary>The password that the default user is configured with. Null: it has none, and sessions may set one.</summary>
    public string? Password { get; init; }
}
