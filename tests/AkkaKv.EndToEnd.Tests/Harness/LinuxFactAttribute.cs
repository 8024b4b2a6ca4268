namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>Marks a test of Linux-only behaviour. The test is skipped on other operating systems.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class LinuxFactAttribute : FactAttribute
{
    /// <summary>Skips the test unless the operating system is Linux.</summary>
    public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "needs Linux";
}
