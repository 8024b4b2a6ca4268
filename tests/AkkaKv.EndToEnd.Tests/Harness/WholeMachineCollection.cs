namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// Tests that run with no other test beside them. A <see cref="StartedCluster"/> has the shipped timeouts, so a neighbour that keeps a member off the
/// processors for a second would be a fault that the test has not planned.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class WholeMachineCollection
{
    /// <summary>The name of the xunit collection.</summary>
    public const string Name = "the whole machine";
}
