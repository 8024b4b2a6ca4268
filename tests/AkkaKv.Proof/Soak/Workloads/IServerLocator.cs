namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>How a client finds its server.</summary>
internal interface IServerLocator
{
    /// <summary>The route's name in the soak report.</summary>
    string Name { get; }

    /// <summary>The port to connect to now; null if it is unknown.</summary>
    Task<int?> FindAsync(CancellationToken cancel);
}
