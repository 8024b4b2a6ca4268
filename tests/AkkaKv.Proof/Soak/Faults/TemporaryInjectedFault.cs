namespace AkkaKv.Proof.Soak.Faults;

/// <summary>A temporary injected fault.</summary>
/// <param name="Description">A description of the injected fault and of what it hits.</param>
/// <param name="Begin">Injects the fault.</param>
/// <param name="Hold">How long the fault lasts.</param>
/// <param name="Heal">Ends the fault.</param>
internal sealed record TemporaryInjectedFault(string Description, Func<Task> Begin, TimeSpan Hold, Func<Task> Heal)
{
    /// <summary>Whether the master stays healthy, and so must not be replaced.</summary>
    public bool SparesMaster { get; init; }
}
