namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>A test of all job frameworks; skipped, with the reason, where one of them cannot run.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class JobFrameworkTheoryAttribute : TheoryAttribute
{
    /// <summary>Skips the test unless the tests of libraries at work are enabled and all frameworks are installed.</summary>
    public JobFrameworkTheoryAttribute() => Skip = LibraryFailoverFixture.WhyOff ?? JobFramework.WhyMissing();
}
