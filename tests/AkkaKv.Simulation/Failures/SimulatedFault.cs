using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Failures;

/// <summary>A kind of fault, or something that an operator does while clients work.</summary>
/// <param name="Name">The fault's name in traces, statistics and on the command line.</param>
/// <param name="Happen">Applies the fault to a host or its surroundings. Returns false if it does not apply to that host now.</param>
internal sealed record SimulatedFault(string Name, Func<FaultContext, SimulatedHost, bool> Happen)
{
    /// <summary>Whether the fault applies to a cluster with these options.</summary>
    public Func<ClusterOptions, bool> Fits { get; init; } = _ => true;

    /// <summary>The minimum probability that an eligible simulation includes this fault.</summary>
    public double ChanceMin { get; init; }

    /// <summary>
    /// Whether the fault stays active from the start of a simulation round until all faults are repaired. If false, it is injected at random times during a
    /// burst of faults.
    /// </summary>
    public bool LastsAllRound { get; init; }
}
