using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands;

[Collection(AllocationTestCollection.Name)]
public sealed class CommandTableTests
{
    private static readonly CommandTable Table = CommandTable.Default;

    [Fact]
    public void Every_row_has_its_own_id() => Assert.Equal(Table.IdCount, Table.RowsAndSubcommands.Select(row => row.Id).Distinct().Count());

    [Theory]
    [InlineData("get")]
    [InlineData("zadd")]
    [InlineData("eval_ro")]
    [InlineData("restore-asking")]
    public void Name_lookup_ignores_case_but_no_other_difference(string name)
    {
        for (int at = 0; at < name.Length; at++)
        {
            byte[] changed = Encoding.ASCII.GetBytes(name);
            for (int value = 0; value <= byte.MaxValue; value++)
            {
                changed[at] = (byte)value;
                Assert.Equal(Ascii.EqualsIgnoreCase(changed, name), Table.Find(changed)?.Name == name);
            }
        }

        Assert.Null(Table.Find(Encoding.ASCII.GetBytes(name + name)));
    }

    [Fact]
    public void Every_row_is_documented_and_consistent()
    {
        foreach (CommandRow row in Table.RowsAndSubcommands)
        {
            Assert.True(row.Summary.Length > 10 && row.Summary.EndsWith('.'), row.FullName);
            Assert.Matches(@"^\d+\.\d+\.\d+$", row.Since);
            Assert.NotEqual(0, row.Arity);
            Assert.Equal(row.Name.ToLowerInvariant(), row.Name);
            Assert.True(row.Complexity == "" || row.Complexity.StartsWith("O("), row.FullName + ": " + row.Complexity);
            Assert.False(row.Has(CommandFlags.Write) && row.Has(CommandFlags.ReadOnly), row.FullName);
            Assert.True((row.AllCategories & (AclCategories.Fast | AclCategories.Slow)) != 0, row.FullName);
        }
    }

    [Fact]
    public void Every_row_describes_its_arguments()
    {
        foreach (CommandRow row in Table.RowsAndSubcommands)
        {
            int needed = Math.Abs(row.Arity) - (row.Parent is null ? 1 : 2);
            IReadOnlyList<CommandArgument> arguments = row.Arguments;

            // These commands need not describe their arguments. As in Redis, COMMAND GETKEYS and GETKEYSANDFLAGS take another command, and DEBUG is
            // deliberately undocumented.
            bool isOpen = row.FullName is "debug" or "command|getkeys" or "command|getkeysandflags";
            Assert.True(arguments.Count > 0 || needed == 0 || row.Subcommands.Count > 0 || isOpen, row.FullName + " describes no arguments");
            Assert.True(arguments.Count(argument => !argument.IsOptional) <= needed || row.Arity < 0, row.FullName);
            Assert.All(Leaves(arguments), argument => Assert.True(argument.KeySpec < row.Keys.Count, row.FullName + ": " + argument.Name));
        }
    }

    [Theory]
    [InlineData("set", "<key> <value> [NX | XX | IFEQ <ifeq-value> | IFNE <ifne-value> | IFDEQ <ifdeq-digest> | IFDNE <ifdne-digest>] [GET] "
        + "[EX <seconds> | PX <milliseconds> | EXAT <unix-time-seconds> | PXAT <unix-time-milliseconds> | KEEPTTL]")]
    [InlineData("xread", "[COUNT <count>] [BLOCK <milliseconds>] STREAMS <key> ... <id> ...")]
    [InlineData("geosearch", "<key> [FROMMEMBER <member> | FROMLONLAT <longitude> <latitude>] (BYRADIUS <radius> (M | KM | FT | MI) | BYBOX <width> <height> "
        + "(M | KM | FT | MI) | BYPOLYGON <num_vertices> <longitude> <latitude> ...) "
        + "[ASC | DESC] [COUNT <count> [ANY]] [WITHCOORD] [WITHDIST] [WITHHASH]")]
    [InlineData("client|setinfo", "(LIB-NAME <libname> | LIB-VER <libver>)")]
    public void Arguments_are_shown_in_the_usual_syntax_notation(string name, string usage) =>
        Assert.Equal(usage, string.Join(' ', Table.FindServed(Encoding.ASCII.GetBytes(name))!.Arguments.Select(argument => argument.Usage)));

    [Theory]
    [InlineData("key.thing")]
    [InlineData("[key")]
    [InlineData("a(b|c")]
    [InlineData("a b)")]
    public void A_mistake_in_the_notation_of_arguments_is_found(string syntax)
    {
        CommandRow row = new("x", 1, "1.0.0", CommandFlags.None) { Summary = "", Syntax = syntax };
        Assert.Throws<FormatException>(() => row.Arguments);
    }

    private static IEnumerable<CommandArgument> Leaves(IEnumerable<CommandArgument> arguments) =>
        arguments.SelectMany(argument => argument.Parts.Count == 0 ? [argument] : Leaves(argument.Parts));

    [Fact]
    public void Data_commands_say_where_their_keys_are()
    {
        string[] withoutKeys =
        [
            "flushall", "flushdb", "swapdb", "randomkey", "keys", "scan", "dbsize", "restore-asking", "wait", "function|delete", "function|flush",
            "function|load", "function|restore", "lolwut", "memory|usage", "pfselftest", "cluster|flushslot", "trimslots",
            "ts.mget", "ts.mrange", "ts.mrevrange", "ts.queryindex",
        ];
        foreach (CommandRow row in Table.RowsAndSubcommands.Where(row => row.Has(CommandFlags.Write | CommandFlags.ReadOnly)))
        {
            Assert.True(
                row.Keys.Count > 0 || row.Module == BuiltInModule.Search || withoutKeys.Contains(row.FullName), row.FullName + " has no key specification");
        }
    }

    [Theory]
    [InlineData("get")]
    [InlineData("GET")]
    [InlineData("GeT")]
    public void A_command_is_found_in_any_case(string name) =>
        Assert.Equal("get", Table.Find(Encoding.ASCII.GetBytes(name))?.Name);

    [Theory]
    [InlineData("")]
    [InlineData("ge")]
    [InlineData("gett")]
    [InlineData("g\u0005t")]
    [InlineData("sentinel")]
    public void Other_names_are_not_found(string name) => Assert.Null(Table.Find(Encoding.ASCII.GetBytes(name)));

    [Fact]
    public void Looking_a_command_up_takes_no_memory()
    {
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            for (int i = 0; i < 1000; i++)
            {
                Assert.True(Table.Find("SET"u8) is not null && Table.Find("nope"u8) is null);
            }
        }));
    }

    [Fact]
    public void Handlers_are_refused_unless_each_runnable_row_has_exactly_one()
    {
        (string, CommandHandler)[] all = [.. Table.RowsAndSubcommands.Where(row => row.IsRunnable).Select(row => (row.FullName, (CommandHandler)(_ => { })))];

        var handlers = new CommandHandlerTable();
        handlers.Bind(all);

        Assert.NotNull(handlers[Table.Find("get"u8)!]);
        Assert.Throws<ArgumentException>(() => handlers.Bind(all[1..]));
        Assert.Throws<ArgumentException>(() => handlers.Bind([.. all, all[0]]));
        Assert.Throws<ArgumentException>(() => handlers.Bind([.. all, ("config", all[0].Item2)]));
    }

    [Fact]
    public void Every_served_command_checks_its_number_of_arguments()
    {
        using var node = new TestNode();
        foreach (CommandRow row in Table.RowsAndSubcommands.Where(row => row.IsRunnable && Math.Abs(row.Arity) > row.FullName.Split('|').Length))
        {
            string reply = node.Ask(row.FullName.Split('|'));
            Assert.Equal($"(error) ERR wrong number of arguments for '{row.FullName}' command", reply);
        }
    }
}
