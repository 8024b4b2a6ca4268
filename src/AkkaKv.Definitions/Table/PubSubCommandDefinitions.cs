using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the pub/sub commands.</summary>
internal static class PubSubCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("psubscribe", -2, "2.0.0", PubSub | NoScript | Loading | Stale | SubscribedContext)
        {
            Routing = RoutingRules.Router(RouterAction.Subscription),
            Summary = "Listens to all channels that match patterns.",
            Syntax = "pattern{pattern.pattern}+",
            Complexity = "O(N)",
        },
        new("publish", 3, "2.0.0", PubSub | Loading | Stale | Fast | MayReplicate)
        {
            Routing = RoutingRules.AnyShard.And(RouterAction.Publish),
            Summary = "Sends a message to a channel.",
            Syntax = "channel message",
            Complexity = "O(N+M)",
        },
        new("pubsub", -2, "2.8.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Inspects channels and subscriptions.",
            Subcommands =
            [
                new("channels", -2, "2.8.0", PubSub | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Names the channels that have listeners.",
                    Syntax = "[pattern.pattern]",
                    Complexity = "O(N)",
                },
                new("help", 2, "6.2.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("numpat", 2, "2.8.0", PubSub | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Counts the different patterns that are listened to.",
                    Complexity = "O(1)",
                },
                new("numsub", -2, "2.8.0", PubSub | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Counts the listeners of channels.",
                    Syntax = "[channel+]",
                    Complexity = "O(N)",
                },
                new("shardchannels", -2, "7.0.0", PubSub | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Names the shard channels that have listeners.",
                    Syntax = "[pattern.pattern]",
                    Complexity = "O(N)",
                },
                new("shardnumsub", -2, "7.0.0", PubSub | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Counts the listeners of shard channels.",
                    Syntax = "[shardchannel+]",
                    Complexity = "O(N)",
                },
            ],
        },
        new("punsubscribe", -1, "2.0.0", PubSub | NoScript | Loading | Stale | SubscribedContext)
        {
            Routing = RoutingRules.Router(RouterAction.Subscription),
            Summary = "Stops listening to patterns.",
            Syntax = "[pattern.pattern+]",
            Complexity = "O(N+M)",
        },
        new("spublish", 3, "7.0.0", PubSub | Loading | Stale | Fast | MayReplicate)
        {
            Keys = [KeySpec.Range("not_key", 1)],
            Routing = RoutingRules.ByKeys.And(RouterAction.Publish),
            Summary = "Sends a message to a shard channel.",
            Syntax = "shardchannel message",
            Complexity = "O(N)",
        },
        new("ssubscribe", -2, "7.0.0", PubSub | NoScript | Loading | Stale | SubscribedContext)
        {
            Keys = [KeySpec.Range("not_key", 1, last: -1)],
            Routing = RoutingRules.Router(RouterAction.Subscription),
            Summary = "Listens to shard channels.",
            Syntax = "shardchannel+",
            Complexity = "O(N)",
        },
        new("subscribe", -2, "2.0.0", PubSub | NoScript | Loading | Stale | SubscribedContext)
        {
            Routing = RoutingRules.Router(RouterAction.Subscription),
            Summary = "Listens to channels.",
            Syntax = "channel+",
            Complexity = "O(N)",
        },
        new("sunsubscribe", -1, "7.0.0", PubSub | NoScript | Loading | Stale | SubscribedContext)
        {
            Keys = [KeySpec.Range("not_key", 1, last: -1)],
            Routing = RoutingRules.Router(RouterAction.Subscription),
            Summary = "Stops listening to shard channels.",
            Syntax = "[shardchannel+]",
            Complexity = "O(N)",
        },
        new("unsubscribe", -1, "2.0.0", PubSub | NoScript | Loading | Stale | SubscribedContext)
        {
            Routing = RoutingRules.Router(RouterAction.Subscription),
            Summary = "Stops listening to channels.",
            Syntax = "[channel+]",
            Complexity = "O(N)",
        },
    ];
}
