using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Requests;

/// <summary>The routing properties of a command, derived once from its row in the command table.</summary>
internal sealed class RoutedCommand
{
    /// <summary>Administrative commands that only read, or that leave one server the same whether they run once or twice.</summary>
    private static readonly HashSet<string> RepeatableNames =
    [
        "acl|dryrun", "acl|getuser", "acl|list", "acl|save", "acl|users", "checkpoint|nodes", "checkpoint|settings", "client|unpause",
        "cluster|count-failure-reports", "cluster|getslotmigrations", "cluster|replicas", "cluster|saveconfig", "cluster|slaves", "commandlog|reset",
        "config|resetstat", "config|rewrite", "eviction|list", "latency|doctor", "latency|graph", "latency|histogram", "latency|reset", "module|list",
        "feed|list", "pfselftest", "save", "slowlog|reset",
    ];

    /// <summary>Changes of the catalog that reach the replication stream with the writes of their transaction.</summary>
    private static readonly HashSet<string> DefinitionNames =
    [
        "acl|deluser", "acl|setuser", "config|set", "ft.aliasadd", "ft.aliasdel", "ft.aliasupdate", "ft.alter", "ft.create", "ft.dropindex",
        "function|delete", "function|load",
    ];

    private static readonly RoutedCommand[] ById = [.. CommandTable.Default.RowsAndSubcommands.OrderBy(row => row.Id).Select(row => new RoutedCommand(row))];

    private RoutedCommand(CommandRow row)
    {
        Row = row;
        Name = row.FullName;
        Rule = row.Routing ?? throw new InvalidOperationException($"The row of {row.FullName} has no routing rule.");
        Action = Rule.Action;
        MayBlock = row.Has(CommandFlags.Blocking) || Rule.To == RoutingTarget.WrittenShards;
        var reportsOnly = Rule.To == RoutingTarget.Router || (Rule.To == RoutingTarget.AllShards && !Rule.Changes) || Rule.Merge == ReplyMergeMode.Clients
            || Name is "config|get" or "ft.config|get" or "ft.config|help";
        MayWrite = Rule.Changes || row.Has(CommandFlags.Write | CommandFlags.MayReplicate) || (row.Has(CommandFlags.Admin) && !reportsOnly);
        IsRecoverable = MayWrite && (row.HasRecordedResult || row.Publishes);
        IsRepeatableAdministration = RepeatableNames.Contains(Name);
        IsDefinition = DefinitionNames.Contains(Name);

        // MIGRATE waits for another server, and SORT may read keys of any shard.
        IsPlain = Rule.To is RoutingTarget.Keys or RoutingTarget.SplitKeys
            ? !MayBlock && !row.Has(CommandFlags.RunsScript | CommandFlags.Admin) && Name != "migrate" && !KeyspaceCommands.Sorts(row)
            : Name is "ping" or "echo" or "time" or "publish";
        MayJoinGroup = IsPlain && Action == RouterAction.None && Rule.To is RoutingTarget.Keys or RoutingTarget.SplitKeys;
        MayJoinBundle = (MayJoinGroup || Action is RouterAction.DefineScript or RouterAction.NameScript) && (IsRecoverable || !MayWrite)
            && !GrowingCommands.Has(row);

        // A change of a stream's consumer groups does not count as a change of its key.
        IsUnlockedRead = IsPlain && !MayWrite && row is { ReadsOnlyItsKeys: true, SingleKeyPosition: > 0 } && (row.AllCategories & AclCategories.Stream) == 0;
        ReturnsValues = row.Keys.Any(key => key.Flags.Contains("access", StringComparison.Ordinal)) && Name != "set";
        IsAllowedWhenSubscribed = row.Has(CommandFlags.SubscribedContext);
        Repeat = RetrySafeWrites.Rules.GetValueOrDefault(Name);
    }

    private RoutedCommand() =>
        (Name, Rule, MayWrite, IsRecoverable, IsAllowedWhenSubscribed) = ("", new RoutingRule(RoutingTarget.AnyShard), true, true, true);

    /// <summary>
    /// A command that is not in the table, or has the wrong number of arguments. Any master can produce the error, and a master with modules or renamed
    /// commands may know the command.
    /// </summary>
    public static RoutedCommand Unknown { get; } = new();

    /// <summary>A WATCH with keys in several slots. Each shard watches its own on the client's connection.</summary>
    public static RoutedCommand SplitWatch { get; } =
        new(CommandTable.Default.Find("watch"u8)!) { Rule = new RoutingRule(RoutingTarget.SplitKeys) { Action = RouterAction.Watch }, IsPlain = false };

    /// <summary>The command's row in the command table; null for <see cref="Unknown"/>.</summary>
    public CommandRow? Row { get; }

    /// <summary>The command's full name in lower case, such as <c>client|id</c>.</summary>
    public string Name { get; }

    public RoutingRule Rule { get; private init; }

    public RouterAction Action { get; }

    /// <summary>Whether the command may change data, publish or administer. If not, it can be retried.</summary>
    public bool MayWrite { get; }

    /// <summary>Whether the command may write, and a shard that records results can tell what to do when its reply is lost.</summary>
    public bool IsRecoverable { get; }

    /// <summary>Whether the command is one of <see cref="RepeatableNames"/>.</summary>
    public bool IsRepeatableAdministration { get; }

    /// <summary>Whether the command is one of <see cref="DefinitionNames"/>.</summary>
    public bool IsDefinition { get; }

    public bool MayBlock { get; }

    /// <summary>Whether the command never blocks, runs no script, and depends only on the user, the protocol and the database.</summary>
    public bool IsPlain { get; private init; }

    /// <summary>Whether the command may be part of a <see cref="PipelinedRequestGroup"/>.</summary>
    public bool MayJoinGroup { get; }

    /// <summary>Whether the command may run together with others for several shards.</summary>
    public bool MayJoinBundle { get; }

    /// <summary>Whether the command reads one key, and its reply stays true for as long as that key is unchanged.</summary>
    public bool IsUnlockedRead { get; }

    /// <summary>Whether its reply usually has stored data, and so may be much larger than the request.</summary>
    public bool ReturnsValues { get; }

    public bool IsAllowedWhenSubscribed { get; }

    public WriteRetrySafetyRule Repeat { get; }

    /// <summary>Whether the command, once accepted, changes the client state that the router keeps.</summary>
    public bool ChangesState => Action is RouterAction.Login or RouterAction.Remember or RouterAction.Subscription or RouterAction.Reset;

    /// <summary>
    /// Whether a stored reply cannot stand in for a transaction with this command. Its effect is not in the replication stream, or is a state that needs
    /// the lost connection: only that knows the user of a login, and has the messages since a subscription or the keys that were tracked.
    /// </summary>
    public bool HasUnrecordedEffects => (MayWrite && !IsRecoverable && !IsRepeatableAdministration && !IsDefinition)
        || (ChangesState && (Action != RouterAction.Remember || Name is "client|tracking" or "monitor"));

    /// <summary>Looks a command up by name. Returns <see cref="Unknown"/> also for a command with subcommands.</summary>
    public static RoutedCommand OfName(ReadOnlySpan<byte> name) =>
        CommandTable.Default.Find(name) is { Subcommands.Count: 0 } row ? ById[row.Id] : Unknown;

    public static RoutedCommand Of(in RequestArguments request)
    {
        // EXEC is recognized even with the wrong number of arguments, because a refused EXEC still ends its transaction.
        var row = CommandTable.Default.FindForCall(request);
        return row is not null && (row.AcceptsCount(request.Count) || Ascii.EqualsIgnoreCase(request[0], "exec"u8)) ? ById[row.Id] : Unknown;
    }
}
