namespace AkkaKv.Simulation.Workloads;

/// <summary>A set of workload keys, with a checker that knows which values they may legally have.</summary>
internal interface IVerifiableWorkloadKeys
{
    IReadOnlyList<string> Keys { get; }

    /// <summary>The read requests that show the complete final state of the checked keys.</summary>
    IEnumerable<WorkloadRequest> FinalReads { get; }

    /// <summary>Checks the reply to one of the <see cref="FinalReads"/>, which run after all workload clients have stopped.</summary>
    void CheckFinal(RequestResult answer);

    /// <summary>
    /// Whether it is correct for a SCAN, run after the workload's final reads, to list the key or to omit it, as <paramref name="isListed"/> says.
    /// </summary>
    bool AllowsScan(string key, bool isListed) => true;
}
