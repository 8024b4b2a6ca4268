namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>The trait by which the project file and <c>.ci/run</c> choose the tests that they run.</summary>
public static class Suites
{
    /// <summary>The name of the xunit trait that assigns a test to a suite.</summary>
    public const string Name = "Suite";

    /// <summary>One test with real processes for each topology, and the tests that start none. They need no other program.</summary>
    public const string Core = "Core";

    /// <summary>Slow variations of tests that <c>.ci/run</c> has. It leaves them to the Cake target of this name.</summary>
    public const string Long = "Long";
}
