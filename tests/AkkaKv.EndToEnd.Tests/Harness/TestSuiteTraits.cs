namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>The trait by which the project file and <c>.ci/run</c> choose the tests that they run.</summary>
public static class TestSuiteTraits
{
    /// <summary>The name of the xunit trait that assigns a test to a suite.</summary>
    public const string Name = "Suite";

    /// <summary>
    /// The core suite: one test with real processes for each topology, plus all tests that start no process. It needs no third-party program.
    /// </summary>
    public const string Core = "Core";

    /// <summary>The suite of slow variants of other tests. <c>.ci/run</c> skips them; the Cake target of the same name runs them.</summary>
    public const string Long = "Long";
}
