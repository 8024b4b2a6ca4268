using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// The marker keys that a restore or copy writes to its target server while it is in progress. Each transaction of the restore or copy sets one.
/// </summary>
public static class ImportMarkerKeys
{
    /// <summary>Whether a key is the marker that a restore or copy writes while it is in progress.</summary>
    public static bool IsKey(ReadOnlySpan<byte> key) => key.StartsWith("akkakv:copy-in-progress:{"u8) || IsOfRestore(key);

    /// <summary>Whether a key is the marker that shows that a restore is incomplete.</summary>
    public static bool IsOfRestore(ReadOnlySpan<byte> key) => key.StartsWith("akkakv:restore-incomplete:{"u8);

    /// <summary>
    /// Whether a backup tool's command is exempt from the maxmemory check when it is queued, so that the tool can clear or promote a target server that is
    /// full. Scripts and commands that add data are not exempt, except for a SET of the tool's own progress marker key.
    /// </summary>
    internal static bool PassesMemoryLimit(ClientSession session, CommandRow row, in RequestArguments request) =>
        session.IsBackupTool && (!row.Has(CommandFlags.DenyOom | CommandFlags.RunsScript) || (row.FullName == "set" && IsKey(request[1])));
}
