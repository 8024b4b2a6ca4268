namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>What happens to the cluster while sessions run.</summary>
internal enum ClusterDisturbance
{
    None,

    /// <summary>Slots move between shards during the sessions.</summary>
    Moves,

    /// <summary>Slots move, and masters hand their role over to replicas.</summary>
    Handovers,

    /// <summary>Masters are killed.</summary>
    Crashes,
}

/// <summary>The properties of the router and the single server in a comparison.</summary>
/// <param name="HasShards">Whether the router has shards.</param>
internal sealed record SessionOptions(bool HasShards)
{
    /// <summary>False if a data node is tested instead of a router.</summary>
    public bool HasRouter { get; init; } = true;

    public ClusterDisturbance Disturbance { get; init; }

    /// <summary>The single server is an AkkaKv node, which also has commands that are newer than Redis 7.0.</summary>
    public bool HasNewerCommands { get; init; }

    /// <summary>The password that the default user is configured with. Null: it has none, and sessions may set one.</summary>
    public string? Password { get; init; }
}
