namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>The trait by which the project file chooses what <c>dotnet test</c> runs without a filter.</summary>
public static class Suites
{
    /// <summary>The trait's name.</summary>
    public const string Name = "Suite";

    /// <summary>One test with real processes for each topology, and the tests that start none. They need no other program.</summary>
    public const string Core = "Core";
}
