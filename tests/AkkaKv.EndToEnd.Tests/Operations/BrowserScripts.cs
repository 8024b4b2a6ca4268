using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>Runs the test scripts in the <c>browser</c> folder, which drive Chromium.</summary>
internal static class BrowserScripts
{
    private static readonly string? Chromium = InstalledPrograms.Find("chromium") ?? InstalledPrograms.Find("chromium-browser") ?? InstalledPrograms.Find(
        "google-chrome");
    private static readonly string Folder = Path.Combine(NodeJsScripts.ScriptFolder ?? "", "..", "browser");

    /// <summary>The reason to skip the browser tests; null if they can run.</summary>
    public static string? WhyMissing() => InstalledPrograms.WhyMissing("node", Path.GetFileName(Chromium ?? "chromium"))
        ?? (Directory.Exists(Path.Combine(Folder, "node_modules", "playwright-core"))
            ? null
            : "needs playwright-core; run 'npm ci' in tests/AkkaKv.EndToEnd.Tests/browser");

    public static TestProcess Start(string script, int httpPort) =>
        TestProcess.Start("node", Path.Combine(Folder, script), Chromium!, $"http://127.0.0.1:{httpPort}/");
}

/// <summary>A test in Chromium; skipped, with the reason, where it cannot run.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class BrowserFactAttribute : FactAttribute
{
    /// <summary>Looks for node, Chromium and playwright-core.</summary>
    public BrowserFactAttribute() => Skip = BrowserScripts.WhyMissing();
}
