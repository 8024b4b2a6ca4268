using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>The table of all commands. Lookups allocate nothing.</summary>
public sealed class CommandTable
{
    private const int SlotBits = 10;
    private const int SlotCount = 1 << SlotBits;

    /// <summary>
    /// A hash table for looking up commands by the name that clients send, which differs from the original name after <c>rename-command</c>; see
    /// <see cref="Renamed"/>.
    /// </summary>
    private readonly (ulong Word, int Length, byte[] Name, CommandRow Row)[] _slots = new (ulong, int, byte[], CommandRow)[SlotCount];
    private bool _hasRedisCategories;
    private (CommandRow, AclCategories)[]? _categorizedRows;

    private CommandTable(params ReadOnlySpan<(CommandGroup Group, CommandRow[] Rows)> groups)
    {
        var rows = new List<CommandRow>();
        int nextId = 0;
        foreach ((CommandGroup group, CommandRow[] groupRows) in groups)
        {
            foreach (CommandRow row in groupRows)
            {
                row.Join(group, parent: null, ref nextId);
                rows.Add(row);
            }
        }

        Rows = [.. rows.OrderBy(row => row.Name, StringComparer.Ordinal)];
        IdCount = nextId;
        foreach (CommandRow row in rows)
        {
            if (Find(row.NameBytes.Span) is not null)
            {
                throw new InvalidOperationException($"The command table has two rows named '{row.Name}'.");
            }

            Add(row.NameBytes.ToArray(), row);
        }
    }

    private CommandTable(CommandTable source, CommandRow renamed, byte[] name)
    {
        IdCount = source.IdCount;
        Rows = name.Length > 0 ? source.Rows : [.. source.Rows.Where(row => row != renamed)];
        foreach ((_, _, byte[] known, CommandRow row) in source._slots)
        {
            if (row is not null && row != renamed)
            {
                Add(known, row);
            }
        }

        if (name.Length > 0)
        {
            Add(name, renamed);
        }
    }

    /// <summary>The table of all commands under their original names.</summary>
    public static CommandTable Default { get; } = new(
        (CommandGroup.Generic, GenericKeyCommandDefinitions.Rows),
        (CommandGroup.String, StringCommandDefinitions.Rows),
        (CommandGroup.List, ListCommandDefinitions.Rows),
        (CommandGroup.Set, SetCommandDefinitions.Rows),
        (CommandGroup.SortedSet, SortedSetCommandDefinitions.Rows),
        (CommandGroup.Hash, HashCommandDefinitions.Rows),
        (CommandGroup.PubSub, PubSubCommandDefinitions.Rows),
        (CommandGroup.Transactions, TransactionCommandDefinitions.Rows),
        (CommandGroup.Connection, ConnectionCommandDefinitions.Rows),
        (CommandGroup.Server, ServerCommandDefinitions.Rows),
        (CommandGroup.Server, ServerInspectionCommandDefinitions.Rows),
        (CommandGroup.Server, ServerProfilingCommandDefinitions.Rows),
        (CommandGroup.Server, ServerReplicationCommandDefinitions.Rows),
        (CommandGroup.Server, ServerSecurityCommandDefinitions.Rows),
        (CommandGroup.Scripting, ScriptingCommandDefinitions.Rows),
        (CommandGroup.HyperLogLog, HyperLogLogCommandDefinitions.Rows),
        (CommandGroup.Cluster, ClusterCommandDefinitions.Rows),
        (CommandGroup.Geo, GeoCommandDefinitions.Rows),
        (CommandGroup.Stream, StreamCommandDefinitions.Rows),
        (CommandGroup.Bitmap, BitmapCommandDefinitions.Rows),
        (CommandGroup.Array, ArrayCommandDefinitions.Rows),
        (CommandGroup.Module, [.. BuiltInModule.All.SelectMany(module => module.Rows)]));

    /// <summary>Builds the command table of a port that serves some of the default commands and some of its own, as a sentinel's port does.</summary>
    /// <param name="served">Full names of rows of <see cref="Default"/>: <c>ping</c>, <c>client|id</c>.</param>
    /// <param name="ownGroup">The COMMAND DOCS group of the commands that exist only on this port.</param>
    /// <param name="own">The command table rows of the commands that exist only on this port, such as SENTINEL on a sentinel's port.</param>
    public static CommandTable ForPort(IReadOnlySet<string> served, CommandGroup ownGroup, params CommandRow[] own)
    {
        var groups = new List<(CommandGroup, CommandRow[])> { (ownGroup, own) };
        foreach (CommandRow row in Default.Rows)
        {
            CommandRow[] subcommands = [.. row.Subcommands.Where(subcommand => served.Contains(subcommand.FullName)).Select(subcommand => subcommand.Copy([]))];
            if (subcommands.Length > 0 || served.Contains(row.Name))
            {
                groups.Add((row.Group, [row.Copy(subcommands)]));
            }
        }

        return new CommandTable([.. groups]);
    }

    /// <summary>
    /// Returns a copy of the command table with one command renamed (<c>rename-command</c>). Only the lookup name changes, so errors, statistics and ACL rules
    /// keep the original name.
    /// </summary>
    /// <param name="row">The command to rename.</param>
    /// <param name="name">The new ASCII name, which must be unused; empty disables the command.</param>
    public CommandTable Renamed(CommandRow row, string name) => new(this, row, Encoding.ASCII.GetBytes(name));

    /// <summary>Returns this table with the ACL categories that <c>acl-categories</c> selects.</summary>
    public CommandTable WithCategories(bool ofRedis)
    {
        var copy = (CommandTable)MemberwiseClone();
        (copy._hasRedisCategories, copy._categorizedRows) = (ofRedis, null);
        return copy;
    }

    /// <summary>The categories by which ACL rules name a command. COMMAND shows them for the reported <paramref name="version"/>.</summary>
    public AclCategories CategoriesOf(CommandRow row, RedisVersion version = RedisVersion.Redis70) =>
        (_hasRedisCategories ? RedisAclCategories.Of(row) : null) ?? row.CategoriesAt(version);

    /// <summary>The rows of all top-level commands, sorted by name.</summary>
    public IReadOnlyList<CommandRow> Rows { get; }

    /// <summary>The rows of all commands and their subcommands.</summary>
    public IReadOnlyList<CommandRow> RowsAndSubcommands => field ??= Rows.SelectMany(row => row.Subcommands.Prepend(row)).ToArray();

    /// <summary><see cref="RowsAndSubcommands"/>, each with its <see cref="CategoriesOf"/>.</summary>
    internal (CommandRow Row, AclCategories Categories)[] CategorizedRows =>
        _categorizedRows ??= [.. RowsAndSubcommands.Select(row => (row, CategoriesOf(row)))];

    /// <summary>One more than the highest <see cref="CommandRow.Id"/>.</summary>
    public int IdCount { get; }

    /// <summary>Finds a command by <paramref name="name"/>, ignoring case; null if there is none.</summary>
    public CommandRow? Find(ReadOnlySpan<byte> name)
    {
        ulong word = CommandNamePacking.WordOf(name);
        uint slot = Hash(word);
        while (true)
        {
            ref readonly (ulong Word, int Length, byte[] Name, CommandRow Row) named = ref _slots[slot % SlotCount];
            if (named.Row is null || (named.Word == word && named.Length == name.Length
                && (name.Length <= CommandNamePacking.LosslessLengthMax || Ascii.EqualsIgnoreCase(named.Name, name))))
            {
                return named.Row;
            }

            slot++;
        }
    }

    /// <summary>
    /// Finds the command table row for a request's command, or for its subcommand if it has one; null if this server does not offer the command.
    /// </summary>
    public CommandRow? FindForCall(in RequestArguments request)
    {
        CommandRow? row = Find(request[0]);
        if (row is { HasSubcommands: true } && request.Count > 1)
        {
            return row.FindSubcommand(request[1]);
        }

        return row;
    }

    /// <summary>Finds a command by its full name (<c>get</c>, <c>config|get</c>), ignoring case; null if there is none.</summary>
    public CommandRow? FindServed(ReadOnlySpan<byte> fullName)
    {
        int separator = fullName.IndexOf((byte)'|');
        CommandRow? row = Find(separator < 0 ? fullName : fullName[..separator]);
        if (row is null)
        {
            return null;
        }

        return separator < 0 ? row : row.FindSubcommand(fullName[(separator + 1)..]);
    }

    private void Add(byte[] name, CommandRow row)
    {
        ulong word = CommandNamePacking.WordOf(name);
        uint slot = Hash(word);
        while (_slots[slot % SlotCount].Row is not null)
        {
            slot++;
        }

        _slots[slot % SlotCount] = (word, name.Length, name, row);
    }

    private static uint Hash(ulong word) => (uint)((word * 0x9E3779B97F4A7C15) >> (64 - SlotBits));
}
