using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the connection management commands.</summary>
internal static class ConnectionCommandDefinitions
{
    /// <summary>The syntax of Valkey's additional filters for CLIENT KILL and CLIENT LIST, separated by spaces.</summary>
    private const string MoreFilters =
        "[MAXAGE=maxage.int^7.4.0] [NAME=name] [IDLE=idle.int] [FLAGS=flags] [LIB-NAME=lib-name] [LIB-VER=lib-ver] [DB=db.int] [CAPA=capa] [IP=ip]"
        + " [NOT-ID=client-id.int+] [NOT-TYPE=type] [NOT-USER=username] [NOT-ADDR=ip:port] [NOT-LADDR=ip:port] [NOT-NAME=name] [NOT-FLAGS=flags]"
        + " [NOT-LIB-NAME=lib-name] [NOT-LIB-VER=lib-ver] [NOT-DB=db.int] [NOT-CAPA=capa] [NOT-IP=ip]";

    public static readonly CommandRow[] Rows =
    [
        new("auth", -2, "1.0.0", NoScript | Loading | Stale | Fast | NoAuth | AllowBusy)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.Router(RouterAction.Login),
            Summary = "Authenticates the connection.",
            Syntax = "[username^6.0.0] password",
            Complexity = "O(N)",
        },
        new("client", -2, "2.4.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Inspects and controls connections.",
            Subcommands =
            [
                new("caching", 3, "6.0.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Caching),
                    Summary = "Chooses whether the keys of the next command are tracked.",
                    Syntax = "mode(yes!YES|no!NO)",
                    Complexity = "O(1)",
                },
                new("capa", -3, "8.0.0", NoScript | Loading | Stale | AllowBusy)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Announces what the client can handle.",
                    Syntax = "capability+",
                    Complexity = "O(1)",
                },
                new("getname", 2, "2.6.9", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Tells the name of this connection.",
                    Complexity = "O(1)",
                },
                new("getredir", 2, "6.0.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Tells the connection that tracking messages go to.",
                    Complexity = "O(1)",
                },
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("id", 2, "5.0.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Tells the number of this connection.",
                    Complexity = "O(1)",
                },
                new("import-source", 3, "8.1.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Lets this connection see expired keys while the server is in import mode.",
                    Syntax = "enabled(on!ON|off!OFF)",
                    Complexity = "O(1)",
                },
                new("info", 2, "6.2.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Describes this connection.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(1)",
                },
                new("kill", -3, "2.4.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.OneSucceeds),
                    Summary = "Closes connections chosen by address or by filters.",
                    Syntax = "filter(ip:port>2.8.12|new-format([ID=client-id.int^2.8.12]|[TYPE=normal_master_slave_pubsub(normal!NORMAL|master!MASTER^3.2.0|"
                        + "slave!SLAVE|replica!REPLICA^5.0.0|pubsub!PUBSUB)^2.8.12]|[USER=username]|[ADDR=ip:port]|[LADDR=ip:port^6.2.0]|[SKIPME=yes/no]|"
                        + MoreFilters.Replace(' ', '|') + ")+)",
                    Complexity = "O(N)",
                },
                new("list", -2, "2.4.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.Clients),
                    Summary = "Describes the open connections.",
                    Tips = "nondeterministic_output",
                    Syntax =
                        "[TYPE=normal_master_replica_pubsub(normal!NORMAL|master!MASTER|replica!REPLICA|pubsub!PUBSUB)^5.0.0] [ID=id{client-id.int+}^6.2.0]"
                        + " [USER=username] [ADDR=ip:port] [LADDR=ip:port] [SKIPME=yes/no] " + MoreFilters,
                    Complexity = "O(N)",
                },
                new("maint_notifications", -3, "7.4.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Tells this connection when slots move or the master changes.",
                    Syntax = "enabled(on!ON|off!OFF) [MOVING-ENDPOINT-TYPE=type]",
                    Complexity = "O(1)",
                },
                new("no-evict", 3, "7.0.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Protects this connection from eviction for memory.",
                    Syntax = "enabled(on!ON|off!OFF)",
                    Complexity = "O(1)",
                },
                new("no-touch", 3, "7.2.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Lets commands of this connection leave the access times of keys alone.",
                    Syntax = "enabled(on!ON|off!OFF)",
                    Complexity = "O(1)",
                },
                new("pause", -3, "2.9.50", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Holds commands back for some time.",
                    Syntax = "timeout.int [mode(write!WRITE|all!ALL)^6.2.0]",
                    Complexity = "O(1)",
                },
                new("reply", 3, "3.2.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.ReplyMode),
                    Summary = "Chooses whether this connection gets replies.",
                    Syntax = "on_off_skip(on!ON|off!OFF|skip!SKIP)",
                    Complexity = "O(1)",
                },
                new("routed", -3, "7.4.0", NoScript | Loading | Stale | Fast | NoAuth | AllowBusy | NeverQueued | SubscribedContext | SkipMonitor | SkipSlowlog)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Internal),
                    Summary = "Introduces the client of an AkkaKv router, which is served by masters only.",
                    Syntax = "client-id.int",
                    Complexity = "O(1)",
                },
                new("setinfo", 4, "7.2.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Records the name or version of the client library.",
                    Syntax = "attr(LIB-NAME=libname|LIB-VER=libver)",
                    Complexity = "O(1)",
                },
                new("setname", 3, "2.6.9", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Names this connection.",
                    Syntax = "connection-name",
                    Complexity = "O(1)",
                },
                new("tracking", -3, "6.0.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Summary = "Switches invalidation messages for cached keys on or off.",
                    Syntax = "status(on!ON|off!OFF) [REDIRECT=client-id.int] [PREFIX=prefix++] [bcast!BCAST] [optin!OPTIN] [optout!OPTOUT] [noloop!NOLOOP]",
                    Complexity = "O(1)",
                },
                new("trackinginfo", 2, "6.2.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Describes the tracking of this connection.",
                    Complexity = "O(1)",
                },
                new("unblock", -3, "5.0.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.OneSucceeds),
                    Summary = "Ends the waiting of a blocked connection.",
                    Syntax = "client-id.int [timeout_error(timeout!TIMEOUT|error!ERROR)]",
                    Complexity = "O(log N)",
                },
                new("unpause", 2, "6.2.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Resumes the commands that were paused.",
                    Complexity = "O(N)",
                },
            ],
        },
        new("echo", 2, "1.0.0", Loading | Stale | Fast)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.AnyShard,
            Summary = "Returns its argument.",
            Syntax = "message",
            Complexity = "O(1)",
        },
        new("hello", -1, "6.0.0", NoScript | Loading | Stale | Fast | NoAuth | AllowBusy)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.Router(RouterAction.Login),
            Summary = "Chooses the protocol version, optionally authenticating and naming the connection.",
            Syntax = "[arguments{protover.int [AUTH=username_password{username password}] [SETNAME=clientname]}]",
            Complexity = "O(1)",
        },
        new("ping", -1, "1.0.0", Fast | SubscribedContext)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.AnyShard,
            Summary = "Answers, so that a connection can be checked.",
            Tips = "request_policy:all_shards response_policy:all_succeeded",
            Syntax = "[message]",
            Complexity = "O(1)",
        },
        new("quit", -1, "1.0.0", NoScript | Loading | Stale | Fast | NoAuth | AllowBusy | NeverQueued | SubscribedContext)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.Router(RouterAction.Quit),
            Summary = "Closes the connection.",
            Complexity = "O(1)",
        },
        new("reset", 1, "6.2.0", NoScript | Loading | Stale | Fast | NoAuth | AllowBusy | NeverQueued | SubscribedContext)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.Router(RouterAction.Reset),
            Summary = "Puts the connection back into its first state.",
            Complexity = "O(1)",
        },
        new("select", 2, "1.0.0", Loading | Stale | Fast)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.Router(RouterAction.Remember),
            Summary = "Chooses the database of this connection.",
            Syntax = "index.int",
            Complexity = "O(1)",
        },
    ];
}
