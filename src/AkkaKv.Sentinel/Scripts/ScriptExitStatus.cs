namespace AkkaKv.Sentinel;

/// <summary>How the process of a script has ended.</summary>
/// <param name="Code">The script's exit code; 0 if a signal ended the script.</param>
/// <param name="Signal">The signal that ended the script; 0 for none.</param>
public readonly record struct ScriptExitStatus(int Code, int Signal)
{
    private const int SignalBase = 128;
    private const int SignalMax = 31;

    /// <summary>
    /// Decodes .NET's exit code, which is 128 plus the signal number for a killed process, as in shells. A script that exits with such a code looks killed;
    /// ssh's 255 and <c>exit -1</c> are not treated as signals.
    /// </summary>
    public static ScriptExitStatus Of(int reported) =>
        reported is > SignalBase and <= SignalBase + SignalMax ? new ScriptExitStatus(0, reported - SignalBase) : new ScriptExitStatus(reported, 0);
}
