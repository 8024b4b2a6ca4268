using System.Buffers.Text;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// The marker keys that a restore or copy writes to its target server while it is in progress. Each transaction of the restore or copy sets one.
/// </summary>
public static class ImportMarkerKeys
{
    /// <summary>Begins the names under which a restore builds large values, so that clients never find half a value under its own name.</summary>
    internal static ReadOnlySpan<byte> PartialValuePrefix => "akkakv:restore-part:{"u8;

    /// <summary>Whether a key is the marker that a restore or copy writes while it is in progress.</summary>
    public static bool IsKey(ReadOnlySpan<byte> key) => key.StartsWith("akkakv:copy-in-progress:{"u8) || IsOfRestore(key);

    /// <summary>Whether a key is the marker that shows that a restore is incomplete.</summary>
    public static bool IsOfRestore(ReadOnlySpan<byte> key) => key.StartsWith("akkakv:restore-incomplete:{"u8);

    internal static bool IsPartialValue(ReadOnlySpan<byte> key) => key.StartsWith(PartialValuePrefix);

    internal static byte[] PartialValueIn(int slot) => [.. PartialValuePrefix, .. Encoding.ASCII.GetBytes($"{SlotHashTags.Of(slot)}}}")];

    /// <summary>Whether a restore relies on the key. Evicting it would hide an unfinished restore, or cut the beginning off a large value.</summary>
    internal static bool IsNeverEvicted(ReadOnlySpan<byte> key) => IsOfRestore(key) || IsPartialValue(key);

    /// <summary>Whether this node has slot 0 of a cluster in which a restore is running or was interrupted.</summary>
    internal static bool ShowsUnfinishedRestore(CommandContext context) =>
        context.Owns(InternalKeys.FirstRestoreKey) && context.Store[0].Find(InternalKeys.FirstRestoreKey).Exists;

    /// <summary>The Unix time in milliseconds up to which a standby has its primary's writes; 0 if it has no whole copy, and null outside slot 0.</summary>
    internal static long? FindStandbyPoint(CommandContext context)
    {
        if (!context.Owns(InternalKeys.FirstCopyKey))
        {
            return null;
        }

        KeyValueEntry marker = context.Store[0].Find(InternalKeys.FirstCopyKey);
        ReadOnlySpan<byte> value = marker is { Exists: true, Type: DataType.String } ? marker.StringValue : default;
        ReadOnlySpan<byte> field = " point="u8;
        int start = value.IndexOf(field);
        return start >= 0 && Utf8Parser.TryParse(value[(start + field.Length)..], out long pointMs, out _) ? pointMs : 0;
    }

    /// <summary>
    /// Whether a backup tool's command is exempt from the maxmemory check when it is queued, so that the tool can clear or promote a target server that is
    /// full. Scripts and commands that add data are not exempt, except for a SET of the tool's own progress marker key.
    /// </summary>
    internal static bool PassesMemoryLimit(ClientSession session, CommandRow row, in RequestArguments request) =>
        session.IsBackupTool && (!row.Has(CommandFlags.DenyOom | CommandFlags.RunsScript) || (row.FullName == "set" && IsKey(request[1])));
}
