using AkkaKv.Protocol;

namespace AkkaKv.Commands.Table;

/// <summary>Where a router of several shards sends a command. With a single master, everything but <see cref="Router"/> goes to that master.</summary>
public enum RouteTo
{
    /// <summary>The shard of its keys, which must share a slot.</summary>
    Keys,

    /// <summary>Each shard that has some of its keys, with those keys only.</summary>
    SplitKeys,

    /// <summary>One shard, because all would answer alike or the command is about one server.</summary>
    AnyShard,

    /// <summary>Every shard. Nothing is sent until all can be reached.</summary>
    AllShards,

    /// <summary>Every shard that has a master.</summary>
    LiveShards,

    /// <summary>The shards that the client has written to.</summary>
    WrittenShards,

    /// <summary>The shard that the cursor names.</summary>
    Cursor,

    /// <summary>Every shard that has slots.</summary>
    Owners,

    /// <summary>Every shard that has slots runs the search, and one merges the partial results.</summary>
    Query,

    /// <summary>The first shard and then all others, so that all define their search indexes alike.</summary>
    IndexDefinitions,

    /// <summary>The shard that owns the slot in the lowest bits of FT.CURSOR's id.</summary>
    QueryCursor,

    /// <summary>The router handles it, as its <see cref="RouterAction"/> says.</summary>
    Router,

    /// <summary>The command is refused with the rule's reason.</summary>
    Refused,
}

/// <summary>How the replies of several shards become one. An error of one shard is the reply, except with <see cref="OneSucceeds"/>.</summary>
public enum MergeBy
{
    /// <summary>The first reply.</summary>
    First,

    /// <summary>The sum of the numbers.</summary>
    Sum,

    /// <summary>The smallest number; of arrays, the smallest at each index.</summary>
    Minimum,

    /// <summary>Like <see cref="Sum"/>, or the first reply that is not an error.</summary>
    OneSucceeds,

    /// <summary>One array with the elements of all replies.</summary>
    Elements,

    /// <summary>One array in the order of the request's keys.</summary>
    Values,

    /// <summary>A reply that is not null.</summary>
    AnyValue,

    /// <summary>INFO, with sums where they make sense.</summary>
    Info,

    /// <summary>CLIENT LIST, with each client once.</summary>
    Clients,

    /// <summary>SLOWLOG GET, with the newest entries first.</summary>
    SlowLog,

    /// <summary>The elements that all replies have.</summary>
    CommonElements,

    /// <summary>FT.INFO, with the sums of the figures and the least progress.</summary>
    IndexInfo,
}

/// <summary>What a router must do for a command besides forwarding it.</summary>
public enum RouterAction
{
    /// <summary>The router only forwards the command.</summary>
    None,

    /// <summary>AUTH or HELLO.</summary>
    Login,

    /// <summary>Changes the connection's state, which the router repeats at every shard.</summary>
    Remember,

    /// <summary>Begins or ends subscriptions, and is answered by one confirmation for each.</summary>
    Subscription,

    /// <summary>CLIENT CACHING, which applies to the next command.</summary>
    Caching,

    /// <summary>CLIENT REPLY.</summary>
    ReplyMode,

    /// <summary>RESET.</summary>
    Reset,

    /// <summary>QUIT.</summary>
    Quit,

    /// <summary>MULTI.</summary>
    Multi,

    /// <summary>EXEC.</summary>
    Exec,

    /// <summary>DISCARD.</summary>
    Discard,

    /// <summary>WATCH.</summary>
    Watch,

    /// <summary>UNWATCH.</summary>
    Unwatch,

    /// <summary>Carries a script's source.</summary>
    DefineScript,

    /// <summary>Names scripts by their digests.</summary>
    NameScript,

    /// <summary>SCRIPT FLUSH.</summary>
    FlushScripts,

    /// <summary>Publishes a message. Subscribers would notice if it overtook the client's earlier requests.</summary>
    Publish,

    /// <summary>Changes users, or settings that the router obeys.</summary>
    Configure,

    /// <summary>DEBUG, whose subcommands have no rows.</summary>
    Debug,

    /// <summary>REPLCONF, PSYNC or SYNC.</summary>
    Replication,

    /// <summary>Only routers may send it.</summary>
    Internal,
}

/// <summary>Returns the zero-based index of a key whose arguments any shard would refuse; -1 if there is none.</summary>
public delegate int MalformedKeyFinder(in Arguments request);

/// <summary>What a router does with a command.</summary>
/// <param name="To">Where the command is sent.</param>
/// <param name="Merge">How several replies become one.</param>
public sealed record RoutingRule(RouteTo To, MergeBy Merge = MergeBy.First)
{
    /// <summary>The router's additional action.</summary>
    public RouterAction Action { get; init; }

    /// <summary>Whether a command for several shards changes something there.</summary>
    public bool Changes { get; init; }

    /// <summary>
    /// Called before a write is split. If it finds a malformed key, only that key's part is sent, so the client gets the error and no shard changes.
    /// </summary>
    public MalformedKeyFinder? FindMalformedKey { get; init; }

    /// <summary>The error text for a refused command.</summary>
    public string Reason { get; init; } = "";

    /// <summary>This rule with an action.</summary>
    public RoutingRule And(RouterAction action) => this with { Action = action };
}

/// <summary>Shorthands for the routing rules in the command table.</summary>
internal static class Route
{
    public static RoutingRule ByKeys { get; } = new(RouteTo.Keys);

    public static RoutingRule AnyShard { get; } = new(RouteTo.AnyShard);

    public static RoutingRule ChangeAll { get; } = new(RouteTo.AllShards) { Changes = true };

    public static RoutingRule ByCursor { get; } = new(RouteTo.Cursor);

    public static RoutingRule WrittenShards { get; } = new(RouteTo.WrittenShards, MergeBy.Minimum);

    public static RoutingRule OneServerOnly { get; } = new(RouteTo.Refused)
    {
        Reason = "This command is for one server; a router of several shards does not pass it on",
    };

    public static RoutingRule Query { get; } = new(RouteTo.Query);

    public static RoutingRule ChangeIndexes { get; } = new(RouteTo.IndexDefinitions) { Changes = true };

    /// <summary>A read moves the cursor. If a router repeated one whose reply was lost, the client would miss rows.</summary>
    public static RoutingRule ByQueryCursor { get; } = new(RouteTo.QueryCursor) { Changes = true };

    public static RoutingRule Owners(MergeBy merge) => new(RouteTo.Owners, merge);

    public static RoutingRule Split(MergeBy merge) => new(RouteTo.SplitKeys, merge);

    public static RoutingRule AllShards(MergeBy merge) => new(RouteTo.AllShards, merge);

    public static RoutingRule LiveShards(MergeBy merge) => new(RouteTo.LiveShards, merge);

    public static RoutingRule Router(RouterAction action) => new(RouteTo.Router) { Action = action };
}
