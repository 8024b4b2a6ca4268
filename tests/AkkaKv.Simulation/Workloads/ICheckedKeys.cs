namespace AkkaKv.Simulation.Workloads;

/// <summary>Keys with a checker that knows what they may hold.</summary>
internal interface ICheckedKeys
{
    IReadOnlyList<string> Keys { get; }

    /// <summary>The read requests that show the complete final state of the checked keys.</summary>
    IEnumerable<Request> FinalReads { get; }

    /// <summary>Checks one of <see cref="FinalReads"/> that was executed after all clients had stopped.</summary>
    void CheckFinal(RequestResult answer);

    /// <summary>Whether a SCAN that began after the final reads may list the key, or may leave it out.</summary>
    bool AllowsScan(string key, bool isListed) => true;
}
