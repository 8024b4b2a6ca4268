namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>The xunit trait that assigns tests to suites. The project file and <c>.ci/run</c> use it to select which tests to run.</summary>
public static class TestSuiteTraits
{
    /// <summary>The name of the xunit trait that assigns a test to a suite.</summary>
    public const string Name = "Suite";

    /// <summary>
    /// The core suite: one test with real processes for each topology, plus all tests that start no process. It needs no third-party program.
    /// </summary>
    public const string Core = "Core";

    /// <summary>The suite of the slowest tests. <c>.ci/run</c> runs one share; the Cake target of this name runs all.</summary>
    public const string Long = "Long";

    /// <summary>The tests of a <see cref="StartedCluster"/>. <c>.ci/run</c> starts them when its background work has ended.</summary>
    public const string Members = "Members";
}
