using System.Diagnostics;
using AkkaKv.EndToEnd.Tests.Clients;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// A test that runs a script with the system's Python, for which Debian packages client libraries. If the required Python module is missing, the test is
/// skipped with a message that names the module.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RequiresPythonAttribute : FactAttribute
{
    /// <summary>The path of the system's own Python, whatever else is in PATH.</summary>
    public const string Program = "/usr/bin/python3";

    /// <summary>Skips the test unless the system's Python has the named module.</summary>
    public RequiresPythonAttribute(string module) => Skip = NodeJsScripts.ScriptFolder is null ? "needs the source tree, which is not above the tests' binaries"
        : Has(module) ? null
        : $"needs {Program} with the module {module}, which this machine does not have";

    private static bool Has(string module)
    {
        if (!File.Exists(Program))
        {
            return false;
        }

        using Process process = Process.Start(new ProcessStartInfo(Program, ["-c", $"import {module}"]) { RedirectStandardError = true })!;
        process.WaitForExit();
        return process.ExitCode == 0;
    }
}
