using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Table;

/// <summary>Runs a command: reads its arguments, changes the data, writes the reply.</summary>
public delegate void CommandHandler(CommandContext context);

/// <summary>
/// One command or subcommand, as data. The gates read the flags, COMMAND and ACL the rest. A row without handler is known to Redis but not
/// served: it answers as an unknown command and is not listed.
/// </summary>
public sealed class CommandRow
{
    private readonly CommandFlags _flags;
    private CommandFlags _flagsOfRedis8;

    /// <summary>A row; <paramref name="arity"/> counts the command name, negative means "at least".</summary>
    public CommandRow(string name, int arity, string since, CommandFlags flags, CommandHandler? handler = null)
    {
        Name = name;
        NameBytes = Encoding.ASCII.GetBytes(name);
        FullName = name;
        Arity = arity;
        Since = since;
        _flags = flags;
        _flagsOfRedis8 = flags;
        Handler = handler;
        IsServed = handler is not null;
        RepeatRule = RepeatableWrites.Rules.GetValueOrDefault(name);
        IsDataCommand = (flags & (CommandFlags.Write | CommandFlags.ReadOnly | CommandFlags.MayReplicate | CommandFlags.RunsScript)) != 0;
        IsAboutData = IsDataCommand || name == "exec";
    }

    /// <summary>The name in lower case, without the container's.</summary>
    public string Name { get; }

    /// <summary><see cref="Name"/> as bytes.</summary>
    public ReadOnlyMemory<byte> NameBytes { get; }

    /// <summary>The name that messages and statistics show: <c>get</c>, <c>config|set</c>.</summary>
    public string FullName { get; private set; }

    /// <summary>The number of arguments with the command name and, in a subcommand, its own; negative: at least so many.</summary>
    public int Arity { get; }

    /// <summary>The version of Redis or Valkey that introduced it; of a command of our own the version of Redis that was the newest then.</summary>
    public string Since { get; }

    /// <summary>What the gates need to know.</summary>
    public CommandFlags Flags => _flags;

    /// <summary>Whether its reply may tell of data: those of a shard with a quorum wait until a majority has what they tell of.</summary>
    public bool IsAboutData { get; }

    /// <summary>Like <see cref="IsAboutData"/>, but false for EXEC, whose transaction may be all administration.</summary>
    internal bool IsDataCommand { get; }

    /// <summary>Of a write: with which options it may run twice.</summary>
    internal RepeatRule RepeatRule { get; }

    /// <summary>The group under which it is documented.</summary>
    public CommandGroup Group { get; private set; }

    /// <summary>The module in which Redis has it; null for a command of its core.</summary>
    public BuiltInModule? Module { get; internal set; }

    /// <summary>The ACL categories: those given and those that follow from the flags.</summary>
    public AclCategories Categories { get; init; }

    /// <summary>Where its keys are.</summary>
    public IReadOnlyList<KeySpec> Keys { get; init; } = [];

    /// <summary>Where its key stands, if it always has exactly one at that place; else 0.</summary>
    public int OnlyKeyAt { get; private set; }

    /// <summary>Which elements it touches: those of requests that arrived together are loaded at the same time.</summary>
    public TouchedElements Touches { get; init; }

    /// <summary>What a router does with it. Every row of <see cref="CommandTable.Default"/> has a rule.</summary>
    public RoutingRule? Routing { get; init; }

    /// <summary>One sentence for COMMAND DOCS.</summary>
    public required string Summary { get; init; }

    /// <summary>
    /// Redis's tips for clients that spread commands over several servers, with blanks between them: to which to send it, how to make one reply of theirs, whether the same data always
    /// give the same reply. Empty: none.
    /// </summary>
    public string Tips { get; init; } = "";

    /// <summary>Its arguments in the notation of <see cref="CommandSyntax"/>; empty: none.</summary>
    public string Syntax { get; init; } = "";

    /// <summary>Its arguments, for COMMAND DOCS and HELP. Read anew from <see cref="Syntax"/> whenever somebody asks.</summary>
    public IReadOnlyList<CommandArgument> Arguments => CommandSyntax.Parse(Syntax);

    /// <summary>The complexity as a formula, for COMMAND DOCS.</summary>
    public string Complexity { get; init; } = "";

    /// <summary>The version since which another command should be used, and which.</summary>
    public (string Since, string ReplacedBy)? Deprecated { get; init; }

    /// <summary>Whether the command is Redis's own tool and not documented for users.</summary>
    public bool IsInternal { get; init; }

    /// <summary>Runs it; null when it is not served, or for a container, which only its subcommands run.</summary>
    public CommandHandler? Handler { get; }

    /// <summary>The rows of a container's subcommands.</summary>
    public IReadOnlyList<CommandRow> Subcommands
    {
        get;
        init
        {
            field = value;
            HasSubcommands = value.Count > 0;
            IsServed = Handler is not null || value.Any(subcommand => subcommand.Handler is not null);
        }
    } = [];

    /// <summary>Whether it is a container.</summary>
    public bool HasSubcommands { get; private init; }

    /// <summary>The container of a subcommand.</summary>
    public CommandRow? Parent { get; private set; }

    /// <summary>Its place in the table's statistics arrays.</summary>
    public int Id { get; private set; } = -1;

    /// <summary>Whether clients can run it: it, or one of its subcommands, has a handler.</summary>
    public bool IsServed { get; private init; }

    /// <summary>All categories: those of the row and those that follow from its flags, as Redis derives them.</summary>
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

    /// <summary>The flags on a server that reports <paramref name="version"/>.</summary>
    public CommandFlags FlagsAt(RedisVersion version) => version == RedisVersion.Redis88 ? _flagsOfRedis8 : _flags;

    /// <summary>The categories that COMMAND shows on a server that reports <paramref name="version"/>.</summary>
    public AclCategories CategoriesAt(RedisVersion version) => AllCategories | ((FlagsAt(version) & CommandFlags.Blocking) != 0 ? AclCategories.Blocking : 0);

    /// <summary>The tips on a server that reports <paramref name="version"/>.</summary>
    public string TipsAt(RedisVersion version) => version == RedisVersion.Redis88 ? Redis8Changes.Tips(FullName, Tips) : Tips;

    /// <summary>Whether any of <paramref name="flags"/> is set.</summary>
    public bool Has(CommandFlags flags) => (_flags & flags) != 0;

    /// <summary>Whether <paramref name="argumentCount"/> arguments, the name included, satisfy the arity.</summary>
    public bool AcceptsCount(int argumentCount) => Arity >= 0 ? argumentCount == Arity : argumentCount >= -Arity;

    /// <summary>The served subcommand named <paramref name="name"/>, in any case; null if there is none.</summary>
    public CommandRow? FindSubcommand(ReadOnlySpan<byte> name)
    {
        foreach (CommandRow subcommand in Subcommands)
        {
            if (subcommand.Handler is not null && Ascii.EqualsIgnoreCase(subcommand.NameBytes.Span, name))
            {
                return subcommand;
            }
        }

        return null;
    }

    /// <summary>The same row for another table, with these subcommands.</summary>
    internal CommandRow Copy(IReadOnlyList<CommandRow> subcommands) => new(Name, Arity, Since, _flags, Handler)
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
        _flagsOfRedis8 = Redis8Changes.Flags(FullName, _flags);
        Id = nextId++;
        OnlyKeyAt = Keys is [{ Begin: SearchPosition first, Find: KeyRange { Last: 0 } }] && (Arity >= 0 ? Arity : -Arity) > first.Position ? first.Position : 0;
        foreach (CommandRow subcommand in Subcommands)
        {
            subcommand.Join(group, this, ref nextId);
        }
    }
}
