using System.Text;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Routing.Requests;

/// <summary>What the router needs to know of a command, derived once from its row.</summary>
internal sealed class RoutedCommand
{
    private static readonly RoutedCommand[] ById = [.. CommandTable.Default.RowsAndSubcommands.OrderBy(row => row.Id).Select(row => new RoutedCommand(row))];

    private RoutedCommand(CommandRow row)
    {
        Row = row;
        Name = row.FullName;
        Rule = row.Routing ?? throw new InvalidOperationException($"The row of {row.FullName} has no routing rule.");
        Action = Rule.Action;
        MayBlock = row.Has(CommandFlags.Blocking) || Rule.To == RouteTo.WrittenShards;
        var reportsOnly = Rule.To == RouteTo.Router || (Rule.To == RouteTo.AllShards && !Rule.Changes) || Rule.Merge == MergeBy.Clients || Name == "config|get";
        MayWrite = Rule.Changes || row.Has(CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.RunsScript) || (row.Has(CommandFlags.Admin) && !reportsOnly);

        // MIGRATE waits for another server, and a script that runs long must leave the others their BUSY errors.
        IsPlain = Rule.To is RouteTo.Keys or RouteTo.SplitKeys
            ? !MayBlock && !row.Has(CommandFlags.RunsScript | CommandFlags.Admin) && Name != "migrate"
            : Name is "ping" or "echo" or "time" or "publish";
        MayJoinGroup = IsPlain && Action == RouterAction.None && Rule.To is RouteTo.Keys or RouteTo.SplitKeys;
        IsAllowedWhenSubscribed = row.Has(CommandFlags.SubscribedContext);
        Repeat = RepeatableWrites.Rules.GetValueOrDefault(Name);
    }

    private RoutedCommand() => (Name, Rule, MayWrite, IsAllowedWhenSubscribed) = ("", new RoutingRule(RouteTo.AnyShard), true, true);

    /// <summary>A request without a row, or with the wrong number of arguments. Any master can say what is wrong with it, and one with modules or renamed commands may know it.</summary>
    public static RoutedCommand Unknown { get; } = new();

    /// <summary>Null for <see cref="Unknown"/>.</summary>
    public CommandRow? Row { get; }

    /// <summary>The full name in lower case, such as <c>client|id</c>.</summary>
    public string Name { get; }

    public RoutingRule Rule { get; }

    public RouterAction Action { get; }

    /// <summary>Whether it may change data, publish or administer. If not, it can be repeated.</summary>
    public bool MayWrite { get; }

    public bool MayBlock { get; }

    /// <summary>Whether it may use a connection that clients share: it never waits, and depends only on the user, the protocol and the database.</summary>
    public bool IsPlain { get; }

    /// <summary>Whether it may be part of a <see cref="RequestGroup"/>.</summary>
    public bool MayJoinGroup { get; }

    public bool IsAllowedWhenSubscribed { get; }

    public RepeatRule Repeat { get; }

    /// <summary>Whether its acceptance changes what the router remembers of the client.</summary>
    public bool ChangesState => Action is RouterAction.Login or RouterAction.Remember or RouterAction.Subscription or RouterAction.Reset;

    /// <summary><see cref="Unknown"/> for a command with subcommands, too.</summary>
    public static RoutedCommand OfName(ReadOnlySpan<byte> name) => CommandTable.Default.Find(name) is { IsServed: true, Subcommands.Count: 0 } row ? ById[row.Id] : Unknown;

    public static RoutedCommand Of(in Arguments request)
    {
        // A refused EXEC still ends its transaction.
        var row = CommandTable.Default.FindForCall(request);
        return row is not null && (row.AcceptsCount(request.Count) || Ascii.EqualsIgnoreCase(request[0], "exec"u8)) ? ById[row.Id] : Unknown;
    }
}
