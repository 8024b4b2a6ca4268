namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>A test that runs the program which <c>tests/build-released</c> publishes.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RequiresReleasesFactAttribute : FactAttribute
{
    public RequiresReleasesFactAttribute() => Skip = LastRelease.Length == 0 || !OperatingSystem.IsLinux()
        ? "needs Linux and the last release: run tests/build-released, and set RELEASED_PROGRAM"
        : null;

    /// <summary>The program of e796840, which has feature level 2.</summary>
    public static string LastRelease => Environment.GetEnvironmentVariable("RELEASED_PROGRAM") ?? "";
}
