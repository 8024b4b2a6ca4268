using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>Writes the description of a command for COMMAND INFO and COMMAND DOCS.</summary>
internal static class CommandDescription
{
    private static readonly (long Bit, byte[] Name)[] FlagNames =
        [.. CommandFlagNames.All.Select(pair => ((long)pair.Flag, Encoding.ASCII.GetBytes(pair.Name)))];

    private static readonly (long Bit, byte[] Name)[] CategoryNames =
        [.. AclCategoryNames.All.Select(pair => ((long)pair.Category, Encoding.ASCII.GetBytes("@" + pair.Name)))];

    public static void WriteInfo(ReplyWriter reply, CommandTable table, CommandRow row, RedisVersion version)
    {
        reply.Array(10);
        reply.Bulk(row.FullName);
        reply.Integer(row.Arity);
        CommandFlags shown = row.FlagsAt(version) | (row.Module is null ? CommandFlags.None : CommandFlags.Module);
        WriteNames(reply, FlagNames, (long)shown);
        (int first, int last, int step) = LegacyKeyRange(row);
        reply.Integer(first);
        reply.Integer(last);
        reply.Integer(step);
        WriteNames(reply, CategoryNames, (long)table.CategoriesOf(row, version));
        string[] tips = row.TipsAt(version).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        reply.Set(tips.Length);
        foreach (string tip in tips)
        {
            reply.Bulk(tip);
        }

        reply.Set(row.Keys.Count);
        foreach (KeySpec spec in row.Keys)
        {
            WriteKeySpec(reply, spec);
        }

        IReadOnlyList<CommandRow> subcommands = row.Subcommands;
        reply.Set(subcommands.Count);
        foreach (CommandRow subcommand in subcommands)
        {
            WriteInfo(reply, table, subcommand, version);
        }
    }

    public static void WriteDocs(ReplyWriter reply, CommandRow row)
    {
        IReadOnlyList<CommandRow> subcommands = row.Subcommands;
        int docFlags = (row.Deprecated is null ? 0 : 1) + (row.IsInternal ? 1 : 0);
        reply.Map(
            3 + (row.Complexity.Length > 0 ? 1 : 0) + (docFlags > 0 ? 1 : 0) + (row.Deprecated is null ? 0 : 2)
                + (row.Module is null ? 0 : 1) + (row.Syntax.Length > 0 ? 1 : 0) + (subcommands.Count > 0 ? 1 : 0));
        reply.Field("summary"u8, row.Summary);
        reply.Field("since"u8, row.Since);
        reply.Field("group"u8, GroupName(row.Group));
        if (row.Complexity.Length > 0)
        {
            reply.Field("complexity"u8, row.Complexity);
        }

        if (row.Module is { } module)
        {
            reply.Field("module"u8, module.Name);
        }

        if (docFlags > 0)
        {
            reply.Bulk("doc_flags"u8);
            reply.Set(docFlags);
            if (row.Deprecated is not null)
            {
                reply.SimpleString("deprecated"u8);
            }

            if (row.IsInternal)
            {
                reply.SimpleString("syscmd"u8);
            }
        }

        if (row.Deprecated is { } deprecated)
        {
            reply.Field("deprecated_since"u8, deprecated.Since);
            reply.Field("replaced_by"u8, deprecated.ReplacedBy);
        }

        if (row.Syntax.Length > 0)
        {
            reply.Bulk("arguments"u8);
            ArgumentDescription.Write(reply, row.Arguments);
        }

        if (subcommands.Count > 0)
        {
            reply.Bulk("subcommands"u8);
            reply.Map(subcommands.Count);
            foreach (CommandRow subcommand in subcommands)
            {
                reply.Bulk(subcommand.FullName);
                WriteDocs(reply, subcommand);
            }
        }
    }

    /// <summary>
    /// Returns the argument positions of a command's first and last key and the step between keys, as COMMAND INFO reports them for clients that predate key
    /// specifications. All are 0 if the keys do not form a simple range.
    /// </summary>
    public static (int First, int Last, int Step) LegacyKeyRange(CommandRow row)
    {
        if (row.Keys is not [{ Begin: KeyStartAtPosition begin, Find: KeyArgumentRange range }, ..])
        {
            return (0, 0, 0);
        }

        return (begin.Position, LastKeyPosition(row, begin.Position, range.Last), range.Step);
    }

    public static string GroupName(CommandGroup group) => group switch
    {
        CommandGroup.SortedSet => "sorted-set",
        _ => group.ToString().ToLowerInvariant(),
    };

    /// <summary>
    /// Returns the argument position of a command's last key; a negative position counts from the end. Adjacent key specifications, as in RENAME and BITOP, are
    /// treated as one range.
    /// </summary>
    private static int LastKeyPosition(CommandRow row, int begin, int lastFromBegin)
    {
        int last = lastFromBegin < 0 ? lastFromBegin : begin + lastFromBegin;
        for (int i = 1; i < row.Keys.Count; i++)
        {
            if (last >= 0 && row.Keys[i] is { Begin: KeyStartAtPosition next, Find: KeyArgumentRange range } && next.Position == last + 1)
            {
                last = range.Last < 0 ? range.Last : next.Position + range.Last;
            }
        }

        return last;
    }

    private static void WriteNames(ReplyWriter reply, (long Bit, byte[] Name)[] names, long bits)
    {
        int count = 0;
        foreach ((long bit, _) in names)
        {
            count += (bits & bit) != 0 ? 1 : 0;
        }

        reply.Set(count);
        foreach ((long bit, byte[] name) in names)
        {
            if ((bits & bit) != 0)
            {
                reply.SimpleString(name);
            }
        }
    }

    private static void WriteKeySpec(ReplyWriter reply, KeySpec spec)
    {
        reply.Map(spec.Notes.Length > 0 ? 4 : 3);
        if (spec.Notes.Length > 0)
        {
            reply.Field("notes"u8, spec.Notes);
        }

        Span<byte> flags = stackalloc byte[spec.Flags.Length];
        Encoding.ASCII.GetBytes(spec.Flags, flags);
        reply.Bulk("flags"u8);
        reply.Set(flags.Count((byte)' ') + 1);
        for (int end; (end = flags.IndexOf((byte)' ')) >= 0; flags = flags[(end + 1)..])
        {
            reply.SimpleString(flags[..end]);
        }

        reply.SimpleString(flags);
        reply.Bulk("begin_search"u8);
        switch (spec.Begin)
        {
            case KeyStartAtPosition index:
                TypeAndSpec(reply, "index", 1);
                reply.Field("index"u8, index.Position);
                break;
            case KeyStartAfterKeyword keyword:
                TypeAndSpec(reply, "keyword", 2);
                reply.Field("keyword"u8, keyword.Keyword);
                reply.Field("startfrom"u8, keyword.StartFrom);
                break;
            default:
                TypeAndSpec(reply, "unknown", 0);
                break;
        }

        reply.Bulk("find_keys"u8);
        switch (spec.Find)
        {
            case KeyArgumentRange range:
                TypeAndSpec(reply, "range", 3);
                reply.Field("lastkey"u8, range.Last);
                reply.Field("keystep"u8, range.Step);
                reply.Field("limit"u8, range.Limit);
                break;
            case NumKeysKeyFinder count:
                TypeAndSpec(reply, "keynum", 3);
                reply.Field("keynumidx"u8, count.NumberIndex);
                reply.Field("firstkey"u8, count.FirstKey);
                reply.Field("keystep"u8, count.Step);
                break;
            default:
                TypeAndSpec(reply, "unknown", 0);
                break;
        }
    }

    private static void TypeAndSpec(ReplyWriter reply, string type, int pairs)
    {
        reply.Map(2);
        reply.Field("type"u8, type);
        reply.Bulk("spec"u8);
        reply.Map(pairs);
    }

    /// <summary>Writes the HELP reply that lists a container command's subcommands.</summary>
    /// <param name="container">The container command whose subcommands are listed.</param>
    /// <param name="name">The command's name on this server.</param>
    /// <param name="reply">The writer that receives the help text.</param>
    public static void WriteHelp(CommandRow container, string name, ReplyWriter reply)
    {
        reply.Array(1 + (2 * container.Subcommands.Count));
        reply.SimpleString(Encoding.ASCII.GetBytes($"{name} <subcommand> [<argument> ...], where the subcommand is one of these:"));
        foreach (CommandRow row in container.Subcommands)
        {
            IEnumerable<string> usage = row.Arguments.Select(argument => argument.Usage).Prepend(row.Name.ToUpperInvariant());
            reply.SimpleString(Encoding.ASCII.GetBytes(string.Join(' ', usage)));
            reply.SimpleString(Encoding.ASCII.GetBytes($"    {row.Summary}"));
        }
    }
}
