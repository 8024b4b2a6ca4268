namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>How a client finds its server.</summary>
internal interface IServerLocator
{
    /// <summary>The name that the soak test's report uses for this way of finding the server.</summary>
    string Name { get; }

    /// <summary>Finds the server port that the client should connect to now; null if it is unknown.</summary>
    Task<int?> FindAsync(CancellationToken cancel);
}
