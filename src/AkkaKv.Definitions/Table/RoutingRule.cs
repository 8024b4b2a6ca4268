namespace AkkaKv.Definitions.Table;

/// <summary>Where a router of several shards sends a command. With a single master, everything but <see cref="Router"/> goes to that master.</summary>
public enum RoutingTarget
{
    /// <summary>The command is sent to the shard of its keys, which must share a slot.</summary>
    Keys,

    /// <summary>The command is split: each shard that owns some of its keys gets it with only those keys.</summary>
    SplitKeys,

    /// <summary>The command is sent to any one shard, because all would answer alike or the command concerns one server.</summary>
    AnyShard,

    /// <summary>The command is sent to every shard, but not until all shards are reachable.</summary>
    AllShards,

    /// <summary>The command is sent to every shard that has a master.</summary>
    LiveShards,

    /// <summary>The command is sent to the shards that the client has written to.</summary>
    WrittenShards,

    /// <summary>The command is sent to the shard that its scan cursor names.</summary>
    Cursor,

    /// <summary>The command is sent to every shard that has slots.</summary>
    Owners,

    /// <summary>Every shard that owns slots runs the search, and one shard merges the partial results.</summary>
    Query,

    /// <summary>The command is sent to one live shard, which changes the search indexes of all through the catalog.</summary>
    IndexDefinitions,

    /// <summary>The command is sent to the shard that owns the slot in the lowest bits of FT.CURSOR's id.</summary>
    QueryCursor,

    /// <summary>The router handles the command itself, as the command's <see cref="RouterAction"/> says.</summary>
    Router,

    /// <summary>The router refuses the command with the routing rule's reason.</summary>
    Refused,
}

/// <summary>How a router merges the replies of several shards. An error from any shard becomes the reply, except with <see cref="OneSucceeds"/>.</summary>
public enum ReplyMergeMode
{
    /// <summary>The merged reply is the first shard's reply.</summary>
    First,

    /// <summary>The merged reply is the sum of the shards' numbers.</summary>
    Sum,

    /// <summary>The merged reply is the smallest of the shards' numbers; for arrays, the smallest at each index.</summary>
    Minimum,

    /// <summary>
    /// Errors are ignored if at least one shard succeeds. The merged reply is the sum of the remaining numbers, or else the first remaining reply.
    /// </summary>
    OneSucceeds,

    /// <summary>The merged reply is one array with the elements of all shards' replies.</summary>
    Elements,

    /// <summary>The merged reply is one array of values in the order of the request's keys.</summary>
    Values,

    /// <summary>The merged reply is any shard's reply that is not null.</summary>
    AnyValue,

    /// <summary>The shards' INFO replies are merged, with sums where they make sense.</summary>
    Info,

    /// <summary>The shards' CLIENT LIST replies are merged, with each client listed once.</summary>
    Clients,

    /// <summary>The shards' SLOWLOG GET replies are merged, newest entries first.</summary>
    SlowLog,

    /// <summary>The merged reply has the elements that are in every shard's reply.</summary>
    CommonElements,

    /// <summary>The shards' FT.INFO replies are merged, with the sums of the counters and the lowest indexing progress.</summary>
    IndexInfo,
}

/// <summary>What a router must do for a command besides forwarding it.</summary>
public enum RouterAction
{
    /// <summary>The router only forwards the command.</summary>
    None,

    /// <summary>The router handles the command as a login (AUTH or HELLO).</summary>
    Login,

    /// <summary>The command changes the state of the client's connection, so the router repeats it on its connection to every shard.</summary>
    Remember,

    /// <summary>The command begins or ends subscriptions, and gets one confirmation per subscription.</summary>
    Subscription,

    /// <summary>The router handles CLIENT CACHING, which applies to the next command.</summary>
    Caching,

    /// <summary>The router handles CLIENT REPLY, which turns replies on or off.</summary>
    ReplyMode,

    /// <summary>The router handles RESET, which resets the connection's state.</summary>
    Reset,

    /// <summary>The router handles QUIT, which closes the connection.</summary>
    Quit,

    /// <summary>The router handles MULTI, which starts a transaction.</summary>
    Multi,

    /// <summary>The router handles EXEC, which runs a transaction.</summary>
    Exec,

    /// <summary>The router handles DISCARD, which drops a transaction.</summary>
    Discard,

    /// <summary>The router handles WATCH, which watches keys for a transaction.</summary>
    Watch,

    /// <summary>The router handles UNWATCH, which stops watching keys.</summary>
    Unwatch,

    /// <summary>The command carries a script's source.</summary>
    DefineScript,

    /// <summary>The command refers to Lua scripts by their SHA-1 digests, as EVALSHA does.</summary>
    NameScript,

    /// <summary>The router handles SCRIPT FLUSH, which removes all cached scripts.</summary>
    FlushScripts,

    /// <summary>The command publishes a message. It must not overtake the client's earlier requests, because subscribers would notice.</summary>
    Publish,

    /// <summary>The command changes ACL users, or settings that also apply to the router.</summary>
    Configure,

    /// <summary>The router handles DEBUG, whose subcommands have no rows in the command table.</summary>
    Debug,

    /// <summary>The router handles a replication command: REPLCONF, PSYNC or SYNC.</summary>
    Replication,

    /// <summary>The command is internal: only routers may send it.</summary>
    Internal,
}

/// <summary>What a router does with a command.</summary>
/// <param name="To">The shards to which a router sends the command.</param>
/// <param name="Merge">How a router merges the replies of several shards.</param>
public sealed record RoutingRule(RoutingTarget To, ReplyMergeMode Merge = ReplyMergeMode.First)
{
    /// <summary>What a router must do for the command besides forwarding it.</summary>
    public RouterAction Action { get; init; }

    /// <summary>Whether a command that is sent to several shards changes their state.</summary>
    public bool Changes { get; init; }

    /// <summary>
    /// Whether the arguments are triplets of key, JSON path and JSON value, which the router checks before it splits the write. If one is malformed, only
    /// the sub-request with its key is sent, so the client gets the error and no shard changes.
    /// </summary>
    public bool HasJsonTriplets { get; init; }

    /// <summary>Whether one master can make the change for all shards, once the cluster has a catalog.</summary>
    public bool IsMadeByCatalog { get; init; }

    /// <summary>
    /// For a deletion of something that may be in the catalog or belong to one shard: the error of a shard that lacks it is the reply only if all
    /// shards give it. With a catalog, shards that are down are left out, because the first master that has the thing deletes it for all.
    /// </summary>
    public bool IgnoresNotFound { get; init; }

    /// <summary>The error text for a refused command.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Returns a copy of the routing rule with the given router action.</summary>
    public RoutingRule And(RouterAction action) => this with { Action = action };
}

/// <summary>Shorthands for the routing rules in the command table.</summary>
internal static class RoutingRules
{
    public static RoutingRule ByKeys { get; } = new(RoutingTarget.Keys);

    public static RoutingRule AnyShard { get; } = new(RoutingTarget.AnyShard);

    public static RoutingRule ChangeAll { get; } = new(RoutingTarget.AllShards) { Changes = true };

    public static RoutingRule ChangeCatalog { get; } = ChangeAll with { IsMadeByCatalog = true };

    public static RoutingRule ByCursor { get; } = new(RoutingTarget.Cursor);

    public static RoutingRule WrittenShards { get; } = new(RoutingTarget.WrittenShards, ReplyMergeMode.Minimum);

    public static RoutingRule OneServerOnly { get; } = new(RoutingTarget.Refused)
    {
        Reason = "This command is for one server; a router of several shards does not pass it on",
    };

    public static RoutingRule Query { get; } = new(RoutingTarget.Query);

    public static RoutingRule ChangeIndexes { get; } = new(RoutingTarget.IndexDefinitions) { Changes = true };

    /// <summary>
    /// The routing rule for FT.CURSOR. A read advances the cursor, so if a router repeated a read whose reply was lost, the client would miss rows.
    /// </summary>
    public static RoutingRule ByQueryCursor { get; } = new(RoutingTarget.QueryCursor) { Changes = true };

    public static RoutingRule Owners(ReplyMergeMode merge) => new(RoutingTarget.Owners, merge);

    public static RoutingRule Split(ReplyMergeMode merge) => new(RoutingTarget.SplitKeys, merge);

    public static RoutingRule AllShards(ReplyMergeMode merge) => new(RoutingTarget.AllShards, merge);

    public static RoutingRule LiveShards(ReplyMergeMode merge) => new(RoutingTarget.LiveShards, merge);

    public static RoutingRule Router(RouterAction action) => new(RoutingTarget.Router) { Action = action };
}
