namespace AkkaKv.Sentinel.Scripts;

/// <summary>How the process of a script has ended.</summary>
/// <param name="Code">The script's exit code; 0 if a signal ended the script.</param>
/// <param name="Signal">The signal that ended the script; 0 for none.</param>
public readonly record struct ScriptExitStatus(int Code, int Signal)
{
    private const int SignalBase = 128;
    private const int SignalMax = 31;

    /// <summary>
    /// Decodes the exit code that .NET reports for a script's process. As in shells, 128 plus a signal number means that the signal killed the process, so a
    /// script that itself exits with such a code looks killed. Code 255, from ssh or <c>exit -1</c>, is not treated as a signal.
    /// </summary>
    public static ScriptExitStatus Of(int reported) =>
        reported is > SignalBase and <= SignalBase + SignalMax ? new ScriptExitStatus(0, reported - SignalBase) : new ScriptExitStatus(reported, 0);
}
