using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>The keys by which a restore or copy marks its target. Each of its transactions sets one.</summary>
public static class ImportMarkerKeys
{
    /// <summary>Whether a key is the marker of a restore or copy.</summary>
    public static bool IsKey(ReadOnlySpan<byte> key) => key.StartsWith("akkakv:copy-in-progress:{"u8) || IsOfRestore(key);

    /// <summary>Whether a key is the mark of a restore.</summary>
    public static bool IsOfRestore(ReadOnlySpan<byte> key) => key.StartsWith("akkakv:restore-incomplete:{"u8);

    /// <summary>
    /// Whether a backup tool's command bypasses maxmemory. A full target must still be cleared or promoted, so only commands that add other data are refused,
    /// when they are queued.
    /// </summary>
    internal static bool PassesMemoryLimit(ClientSession session, CommandRow row, in Arguments request) =>
        session.IsBackupTool && (!row.Has(CommandFlags.DenyOom | CommandFlags.RunsScript) || (row.FullName == "set" && IsKey(request[1])));
}
