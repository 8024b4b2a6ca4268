using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>
/// Writes the replies of COMMAND and its subcommands from a given command table, which lists what a data node or another kind of server port offers. Only
/// supported commands are included.
/// </summary>
internal static class CommandIntrospectionReplies
{
    public static void All(CommandTable table, ReplyWriter reply, RedisVersion version = RedisVersion.Redis70)
    {
        CommandRow[] rows = [.. table.Rows];
        reply.Array(rows.Length);
        foreach (CommandRow row in rows)
        {
            CommandDescription.WriteInfo(reply, table, row, version);
        }
    }

    public static void Count(CommandTable table, ReplyWriter reply) => reply.Integer(table.Rows.Count);

    public static void Info(CommandTable table, in RequestArguments request, ReplyWriter reply, RedisVersion version = RedisVersion.Redis70)
    {
        if (request.Count == 2)
        {
            All(table, reply, version);
            return;
        }

        reply.Array(request.Count - 2);
        for (int i = 2; i < request.Count; i++)
        {
            if (table.FindServed(request[i]) is { } row)
            {
                CommandDescription.WriteInfo(reply, table, row, version);
            }
            else
            {
                reply.NullBulk();
            }
        }
    }

    public static void Docs(CommandTable table, in RequestArguments request, ReplyWriter reply)
    {
        var rows = new List<CommandRow>();
        if (request.Count == 2)
        {
            rows.AddRange(table.Rows);
        }
        else
        {
            for (int i = 2; i < request.Count; i++)
            {
                if (table.FindServed(request[i]) is { } row)
                {
                    rows.Add(row);
                }
            }
        }

        reply.Map(rows.Count);
        foreach (CommandRow row in rows)
        {
            reply.Bulk(row.FullName);
            CommandDescription.WriteDocs(reply, row);
        }
    }

    public static void List(CommandTable table, in RequestArguments request, ReplyWriter reply, RedisVersion version = RedisVersion.Redis70)
    {
        Func<CommandRow, bool>? filter = null;
        if (request.Count == 5 && Ascii.EqualsIgnoreCase(request[2], "FILTERBY"u8))
        {
            string asked = Encoding.Latin1.GetString(request[4]);
            byte[] pattern = request[4].ToArray();
            if (Ascii.EqualsIgnoreCase(request[3], "ACLCAT"u8))
            {
                AclCategories category = AclCategoryNames.Find(asked);
                filter = row => (table.CategoriesOf(row, version) & category) != 0;
            }
            else if (Ascii.EqualsIgnoreCase(request[3], "PATTERN"u8))
            {
                filter = row => GlobPattern.IsMatch(pattern, Encoding.ASCII.GetBytes(row.FullName), ignoreCase: true);
            }
            else if (Ascii.EqualsIgnoreCase(request[3], "MODULE"u8))
            {
                filter = row => asked.Equals(row.Module?.Name, StringComparison.OrdinalIgnoreCase);
            }
        }
        else if (request.Count == 2)
        {
            filter = _ => true;
        }

        if (filter is null)
        {
            reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        CommandRow[] rows = [.. table.RowsAndSubcommands.Where(filter)];
        reply.Array(rows.Length);
        foreach (CommandRow row in rows)
        {
            reply.Bulk(row.FullName);
        }
    }

    public static void GetKeys(CommandTable table, in RequestArguments request, ReplyWriter reply, RedisVersion version = RedisVersion.Redis70) =>
        GetKeys(table, request, reply, version, withFlags: false);

    public static void GetKeysAndFlags(CommandTable table, in RequestArguments request, ReplyWriter reply, RedisVersion version = RedisVersion.Redis70) =>
        GetKeys(table, request, reply, version, withFlags: true);

    private static void GetKeys(CommandTable table, in RequestArguments request, ReplyWriter reply, RedisVersion version, bool withFlags)
    {
        RequestArguments asked = request.From(2);
        CommandRow? row = table.Find(asked[0]);
        if (row is { Subcommands.Count: > 0 } && asked.Count > 1)
        {
            row = row.FindSubcommand(asked[1]);
        }

        if (row is null)
        {
            reply.Error("ERR Invalid command specified"u8);
            return;
        }

        if (row.Keys.All(spec => spec.Flags.Contains("not_key", StringComparison.Ordinal)))
        {
            reply.Error("ERR The command has no key arguments"u8);
            return;
        }

        if (!row.AcceptsCount(asked.Count))
        {
            reply.Error("ERR Invalid number of arguments specified for command"u8);
            return;
        }

        var keys = new List<(int Position, KeySpec Spec)>();
        GetKeysCommandKeyFinder.Find(row, asked, keys, version);
        if (keys.Count == 0 && !row.Has(CommandFlags.NoMandatoryKeys))
        {
            reply.Error("ERR Invalid arguments specified for command"u8);
            return;
        }

        Write(reply, row, asked, keys, withFlags);
    }

    private static void Write(ReplyWriter reply, CommandRow row, in RequestArguments request, List<(int Position, KeySpec Spec)> keys, bool withFlags)
    {
        reply.Array(keys.Count);
        foreach ((int position, KeySpec spec) in keys)
        {
            if (!withFlags)
            {
                reply.Bulk(request[position]);
                continue;
            }

            string[] flags = RequestKeyAccessFlags.For(row, spec, request).Split(' ', StringSplitOptions.RemoveEmptyEntries);
            reply.Array(2);
            reply.Bulk(request[position]);
            reply.Set(flags.Length);
            foreach (string flag in flags)
            {
                reply.SimpleString(Encoding.ASCII.GetBytes(flag));
            }
        }
    }
}
