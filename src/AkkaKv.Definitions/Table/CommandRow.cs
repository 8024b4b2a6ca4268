using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>
/// A row of the command table, which describes one command or subcommand. Its flags are checked before execution; the other fields serve COMMAND and ACL. A
/// data node binds a handler to each runnable row; sentinels and routers use the rows alone.
/// </summary>
public sealed class CommandRow
{
    private readonly CommandFlags _flags;
    private CommandFlags _flagsOfRedis8;

    /// <summary>Creates a command table row. <paramref name="arity"/> includes the command name; a negative value means at least that many arguments.</summary>
    public CommandRow(string name, int arity, string since, CommandFlags flags)
    {
        Name = name;
        NameBytes = Encoding.ASCII.GetBytes(name);
        FullName = name;
        Arity = arity;
        Since = since;
        _flags = flags;
        _flagsOfRedis8 = flags;
        RetrySafetyRule = RetrySafeWrites.Rules.GetValueOrDefault(name);
        IsDataCommand = (flags & (CommandFlags.Write | CommandFlags.ReadOnly | CommandFlags.MayReplicate | CommandFlags.RunsScript)) != 0;
        MayRevealData = IsDataCommand || name == "exec";
    }

    /// <summary>The command's name in lower case; for a subcommand, without its parent's name.</summary>
    public string Name { get; }

    /// <summary>The command's <see cref="Name"/> as bytes.</summary>
    public ReadOnlyMemory<byte> NameBytes { get; }

    /// <summary>The name that messages and statistics show: <c>get</c>, <c>config|set</c>.</summary>
    public string FullName { get; private set; }

    /// <summary>The number of arguments, including the command and subcommand names. A negative value means at least that many.</summary>
    public int Arity { get; }

    /// <summary>The Redis or Valkey version that introduced the command. For AkkaKv's own commands, the newest Redis version at the time.</summary>
    public string Since { get; }

    /// <summary>The command's flags as of Redis 7.0.</summary>
    public CommandFlags Flags => _flags;

    /// <summary>Whether the reply may reveal data. On a shard with a quorum, such a reply waits until a majority has that data.</summary>
    public bool MayRevealData { get; private set; }

    /// <summary>
    /// Whether the command's reply may reveal stored data. Unlike <see cref="MayRevealData"/>, this is false for EXEC, because a transaction might consist
    /// solely of administrative commands.
    /// </summary>
    internal bool IsDataCommand { get; private set; }

    /// <summary>Whether running the command has no effect, so that a client that gets no result may simply repeat it.</summary>
    public bool IsPlainRead { get; private set; }

    /// <summary>Whether the command writes data or runs a script, and has not run unless the replication stream says so. A router can recover it.</summary>
    public bool HasRecordedResult { get; private set; }

    /// <summary>Whether the command is PUBLISH or SPUBLISH.</summary>
    public bool Publishes { get; private set; }

    /// <summary>Whether the command is a plain read whose reply depends only on the keys among its arguments.</summary>
    public bool ReadsOnlyItsKeys { get; private set; }

    /// <summary>Tells which options make this write command safe to execute twice, as a retry might do.</summary>
    internal WriteRetrySafetyRule RetrySafetyRule { get; }

    /// <summary>The group under which COMMAND DOCS lists the command.</summary>
    public CommandGroup Group { get; private set; }

    /// <summary>The Redis module that provides the command; null for a core command.</summary>
    public BuiltInModule? Module { get; internal set; }

    /// <summary>The ACL categories given in the command's row; <see cref="AllCategories"/> adds those that follow from its flags.</summary>
    public AclCategories Categories { get; init; }

    /// <summary>The key specifications, which locate the key arguments.</summary>
    public IReadOnlyList<KeySpec> Keys { get; init; } = [];

    /// <summary>The argument position of the key, if the command always has exactly one there; otherwise 0.</summary>
    public int SingleKeyPosition { get; private set; }

    /// <summary>Which elements of a value the command touches, for prefetching.</summary>
    public TouchedElements Touches { get; init; }

    /// <summary>How a router routes the command. Every row of <see cref="CommandTable.Default"/> has a rule.</summary>
    public RoutingRule? Routing { get; init; }

    /// <summary>Whether the command changes users, settings, functions or search indexes, which a cluster keeps in its catalog.</summary>
    public bool ChangesCatalog { get; init; }

    /// <summary>The command's one-sentence summary for COMMAND DOCS.</summary>
    public required string Summary { get; init; }

    /// <summary>
    /// Redis's space-separated command tips for cluster clients: where to send the command, how to merge the replies, and whether the reply is deterministic.
    /// </summary>
    public string Tips { get; init; } = "";

    /// <summary>The command's arguments in the notation of <see cref="CommandSyntax"/>; empty if it has none.</summary>
    public string Syntax { get; init; } = "";

    /// <summary>The arguments, for COMMAND DOCS and HELP. Parsed from <see cref="Syntax"/> on each access.</summary>
    public IReadOnlyList<CommandArgument> Arguments => CommandSyntax.Parse(Syntax);

    /// <summary>The command's time complexity as a formula, for COMMAND DOCS.</summary>
    public string Complexity { get; init; } = "";

    /// <summary>The version in which the command was deprecated, and its replacement; null if it is not deprecated.</summary>
    public (string Since, string ReplacedBy)? Deprecated { get; init; }

    /// <summary>Whether the command is for Redis's internal use and is not documented for users.</summary>
    public bool IsInternal { get; init; }

    /// <summary>The command table rows of the command's subcommands.</summary>
    public IReadOnlyList<CommandRow> Subcommands
    {
        get;
        init
        {
            field = value;
            HasSubcommands = value.Count > 0;
        }
    } = [];

    /// <summary>Whether the command has subcommands.</summary>
    public bool HasSubcommands { get; private init; }

    /// <summary>The parent command of a subcommand; null for a top-level command.</summary>
    public CommandRow? Parent { get; private set; }

    /// <summary>The command's index in the per-command statistics arrays.</summary>
    public int Id { get; private set; } = -1;

    /// <summary>Whether a request can run this row itself. False for a command that needs a subcommand.</summary>
    public bool IsRunnable => !HasSubcommands || AcceptsCount(1);

    /// <summary>All ACL categories of the command: those given in its row and those that Redis derives from its flags.</summary>
    public AclCategories AllCategories
    {
        get
        {
            AclCategories all = Categories;
            all |= Has(CommandFlags.Write) ? AclCategories.Write : 0;
            all |= Has(CommandFlags.ReadOnly) && (all & AclCategories.Scripting) == 0 ? AclCategories.Read : 0;
            all |= Has(CommandFlags.Admin) ? AclCategories.Admin | AclCategories.Dangerous : 0;
            all |= Has(CommandFlags.PubSub) ? AclCategories.PubSub : 0;
            all |= Has(CommandFlags.Fast) ? AclCategories.Fast : AclCategories.Slow;
            all |= Has(CommandFlags.Blocking) ? AclCategories.Blocking : 0;
            return all;
        }
    }

    /// <summary>The command's flags when the server presents itself as Redis <paramref name="version"/>.</summary>
    public CommandFlags FlagsAt(RedisVersion version) => version == RedisVersion.Redis88 ? _flagsOfRedis8 : _flags;

    /// <summary>The command's ACL categories as COMMAND shows them when the server presents itself as Redis <paramref name="version"/>.</summary>
    public AclCategories CategoriesAt(RedisVersion version) => AllCategories | ((FlagsAt(version) & CommandFlags.Blocking) != 0 ? AclCategories.Blocking : 0);

    /// <summary>The command's tips for cluster clients on a server that reports <paramref name="version"/>.</summary>
    public string TipsAt(RedisVersion version) => version == RedisVersion.Redis88 ? Redis8CommandMetadataOverrides.Tips(FullName, Tips) : Tips;

    /// <summary>Whether the command has any of <paramref name="flags"/>.</summary>
    public bool Has(CommandFlags flags) => (_flags & flags) != 0;

    /// <summary>Whether <paramref name="argumentCount"/> arguments, the name included, satisfy the arity.</summary>
    public bool AcceptsCount(int argumentCount) => Arity >= 0 ? argumentCount == Arity : argumentCount >= -Arity;

    /// <summary>Finds a subcommand by <paramref name="name"/>, ignoring case; null if there is none.</summary>
    public CommandRow? FindSubcommand(ReadOnlySpan<byte> name)
    {
        // An enumerator of the interface would be allocated for each request.
        for (int i = 0; i < Subcommands.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(Subcommands[i].NameBytes.Span, name))
            {
                return Subcommands[i];
            }
        }

        return null;
    }

    /// <summary>Copies this command's definition for use in another command table, with the given subcommands.</summary>
    internal CommandRow Copy(IReadOnlyList<CommandRow> subcommands) => new(Name, Arity, Since, _flags)
    {
        Categories = Categories,
        Keys = Keys,
        Touches = Touches,
        Routing = Routing,
        Summary = Summary,
        Syntax = Syntax,
        Tips = Tips,
        Complexity = Complexity,
        Deprecated = Deprecated,
        IsInternal = IsInternal,
        Subcommands = subcommands,
    };

    internal void Join(CommandGroup group, CommandRow? parent, ref int nextId)
    {
        if (Id >= 0)
        {
            return;
        }

        Group = group;
        Parent = parent;
        FullName = parent is null ? Name : parent.Name + "|" + Name;
        FullName = Module is { HasUpperCaseNames: true } ? FullName.ToUpperInvariant() : FullName;
        _flagsOfRedis8 = Redis8CommandMetadataOverrides.Flags(FullName, _flags);
        Id = nextId++;

        // These commands show keys, or function libraries, which are replicated like keys. Redis does not flag them as reads.
        bool showsData = FullName is "function|list" or "function|dump" or "cluster|getkeysinslot" or "cluster|countkeysinslot" or "cluster|slot-stats";
        (IsDataCommand, MayRevealData) = (IsDataCommand || showsData, MayRevealData || showsData);
        IsPlainRead = (Has(CommandFlags.ReadOnly) && parent?.Name != "ft.cursor") || showsData || FullName is "ping" or "echo" or "time" or "info";
        ReadsOnlyItsKeys = IsPlainRead && !Has(CommandFlags.RunsScript) && Keys.Count > 0
            && Keys.All(spec => spec.Begin is not KeyStartUnknown && !spec.Flags.Contains("not_key", StringComparison.Ordinal));

        // A flush drops the catalog's indexes before it runs, which its repetition would do just the same.
        HasRecordedResult = FullName is "flushall" or "flushdb" or "swapdb" or "script|flush" or "pfcount"
            || (!Has(CommandFlags.Admin) && !ChangesCatalog && Name != "migrate"
                && (Has(CommandFlags.RunsScript) || (Has(CommandFlags.Write) && Keys.Count > 0)));
        Publishes = Routing?.Action == RouterAction.Publish;
        SingleKeyPosition = Keys is [{ Begin: KeyStartAtPosition first, Find: KeyArgumentRange { Last: 0 } }] && (Arity >= 0 ? Arity : -Arity) > first.Position
            ? first.Position
            : 0;
        foreach (CommandRow subcommand in Subcommands)
        {
            subcommand.Join(group, this, ref nextId);
        }
    }
}
