using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Replay;

/// <summary>Classifies the commands of a replication stream.</summary>
internal static class ReplicationCommandClassifier
{
    public static CommandRow RowOf(in RequestArguments command)
    {
        var row = CommandTable.Default.FindForCall(command) ?? throw Unsupported(command);
        return row.AcceptsCount(command.Count) ? row : throw Unsupported(command);
    }

    /// <summary>Whether the command is Redis's SFLUSH, which has no row in our command table.</summary>
    public static bool IsSlotFlush(in RequestArguments command) => Ascii.EqualsIgnoreCase(command[0], "SFLUSH"u8);

    public static NotSupportedException Unsupported(in RequestArguments command) =>
        new($"it has the command {IncompatibleKey.Quote(command[0])}, which AkkaKv cannot replay");

    /// <summary>Whether a command writes keys. This includes PFCOUNT, which is replicated when it has cached its result in the HyperLogLog.</summary>
    public static bool WritesKeys(CommandRow row) => row.Keys.Count > 0 && (row.Has(CommandFlags.Write) || row.Name == "pfcount");

    /// <summary>For a multi-key command that can be split by key, such as DEL or MSET, the number of arguments per key; 0 for other commands.</summary>
    public static int ArgumentsPerKey(CommandRow row) => row.Name switch
    {
        "del" or "unlink" => 1,
        "mset" or "msetnx" or "msetex" => 2,
        _ => row is { Module: not null, Routing.To: RoutingTarget.SplitKeys, Keys: [{ Find: KeyArgumentRange range }] } ? range.Step : 0,
    };

    public static bool IsWritten(KeySpec spec) => !spec.Flags.StartsWith("RO", StringComparison.Ordinal);

    public static void FindKeys(CommandRow row, in RequestArguments command, List<(int Position, KeySpec Spec)> keys)
    {
        keys.Clear();
        if (row.SingleKeyPosition > 0)
        {
            keys.Add((row.SingleKeyPosition, row.Keys[0]));
        }
        else if (!CommandKeyExtractor.TryFind(row, command, keys) || keys.Count == 0)
        {
            throw Unsupported(command);
        }
    }

    /// <summary>The position of the argument in which MOVE or COPY names another database; otherwise 0.</summary>
    public static int DatabaseArgument(CommandRow row, in RequestArguments command)
    {
        for (var i = command.Count - 2; i >= 3 && row.Name == "copy"; i--)
        {
            if (Ascii.EqualsIgnoreCase(command[i], "DB"u8))
            {
                return i + 1;
            }
        }

        return row.Name == "move" ? 2 : 0;
    }

    /// <summary>The argument position of a RESTORE payload whose checksum is zero, as in Redis's atomic slot migration; otherwise 0.</summary>
    public static int PayloadWithoutChecksum(CommandRow row, in RequestArguments command) =>
        row.Name is "restore" or "restore-asking" && command[3] is [.., 0, 0, 0, 0, 0, 0, 0, 0] ? 3 : 0;

    /// <summary>
    /// Returns the argument position of JUSTID in an XCLAIM sent by a Redis or Valkey slot migration, the only sender that puts JUSTID before FORCE; otherwise
    /// 0. On this command those servers remove a deleted stream entry from the pending list, which AkkaKv does only without JUSTID.
    /// </summary>
    public static int FindMigrationJustId(CommandRow row, in RequestArguments command) =>
        command.Count == 12 && row.Name == "xclaim" && command[10].SequenceEqual("JUSTID"u8) ? 10 : 0;

    /// <summary>Whether the command is a SORT whose patterns read keys that the command does not name.</summary>
    public static bool ReadsByPattern(CommandRow row, in RequestArguments command)
    {
        for (var i = 2; i + 1 < command.Count && row.Name == "sort"; i++)
        {
            if ((Ascii.EqualsIgnoreCase(command[i], "BY"u8) || Ascii.EqualsIgnoreCase(command[i], "GET"u8)) && command[i + 1].Contains((byte)'*'))
            {
                return true;
            }
        }

        return false;
    }

    public static int Number(ReadOnlySpan<byte> argument, int max = int.MaxValue) =>
        DecimalNumber.TryParse(argument, out var number) && number >= 0 && number <= max
            ? (int)number
            : throw new InvalidDataException("a database or slot number is out of range");

    public static SlotRange Range(ReadOnlySpan<byte> first, ReadOnlySpan<byte> last)
    {
        var end = Number(last, KeySlot.Count - 1);
        return new SlotRange(Number(first, end), end);
    }

    /// <summary>Parses pairs of arguments as slot ranges, starting at the given argument position.</summary>
    public static SlotSet Ranges(in RequestArguments command, int from)
    {
        var ranges = new List<SlotRange>();
        for (var i = from; i + 1 < command.Count; i += 2)
        {
            ranges.Add(Range(command[i], command[i + 1]));
        }

        return new SlotSet(ranges);
    }
}
