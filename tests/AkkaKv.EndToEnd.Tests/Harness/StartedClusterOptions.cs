namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>How a <see cref="StartedCluster"/> differs from the default: the tested program with its own settings, on loopback.</summary>
public sealed record StartedClusterOptions
{
    /// <summary>The build of <c>akkakv</c> with which each member first starts.</summary>
    public string Program { get; init; } = TestProcess.Program;

    /// <summary>Values of <c>--set</c> for every start of every member.</summary>
    public string[] Settings { get; init; } = [];

    /// <summary>The founder's <c>--min-shards</c>; null for a shard for every three of the first members.</summary>
    public int? MinShards { get; init; }

    /// <summary>The first three numbers of the members' addresses; null for a part of loopback that no other cluster has.</summary>
    public string? Network { get; init; }

    /// <summary>Whether each member starts with <c>--tls</c>.</summary>
    public bool UsesTls { get; init; }

    /// <summary>Whether each member runs in an existing network namespace, whose name is the member's address.</summary>
    public bool UsesNamespaces { get; init; }

    /// <summary>Further environment variables of every member.</summary>
    public IReadOnlyList<(string Name, string Value)> Environment { get; init; } = [];
}
