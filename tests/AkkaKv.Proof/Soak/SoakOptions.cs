namespace AkkaKv.Proof.Soak;

/// <summary>The options of <c>soak</c>.</summary>
/// <param name="Duration">How long faults and load go on.</param>
/// <param name="Seed">The random seed that determines the faults, their victims and times, and the clients' operations.</param>
/// <param name="Replicas">Number of replicas.</param>
/// <param name="Sentinels">Number of sentinels.</param>
/// <param name="Links">
/// Whether every process is behind a proxy that can inject network faults. If not, the addresses are those of <c>akkakv local</c>, and there are no network
/// faults.
/// </param>
/// <param name="Faults">Names of the faults to draw from; empty for all.</param>
/// <param name="PaceMs">Mean time between two operations of one client, in milliseconds.</param>
/// <param name="GapMaxMs">The longest time without any acknowledged write through the router that still passes, in milliseconds.</param>
/// <param name="Report">The Markdown file to write; empty: standard output only.</param>
/// <param name="Keep">The directory in which state and logs are kept; empty for a temporary one that is removed if the run passes.</param>
internal sealed record SoakOptions(
    TimeSpan Duration, int Seed, int Replicas, int Sentinels, bool Links, IReadOnlyList<string> Faults, int PaceMs, int GapMaxMs, string Report, string Keep)
{
    /// <summary>The number of members of <c>akkakv start</c>; 0 for the separate processes of the local topology.</summary>
    public int Members { get; init; }

    /// <summary>Writes are acknowledged without waiting for a majority, so a failover may lose acknowledged writes.</summary>
    public bool IsAsynchronous { get; init; }

    /// <summary>The cluster runs on <see cref="Stress.SoakHosts"/> under a <see cref="Stress.StressLoad"/>, and its only faults are stalling disks.</summary>
    public bool IsStress { get; init; }
}
