using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the transaction commands.</summary>
internal static class TransactionCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("discard", 1, "2.0.0", NoScript | Loading | Stale | Fast | AllowBusy | NeverQueued)
        {
            Categories = AclCategories.Transaction,
            Routing = RoutingRules.Router(RouterAction.Discard),
            Summary = "Drops the queued commands of a transaction.",
            Complexity = "O(N)",
        },
        new("exec", 1, "1.2.0", NoScript | Loading | Stale | SkipSlowlog | NeverQueued)
        {
            Categories = AclCategories.Transaction,
            Routing = RoutingRules.Router(RouterAction.Exec),
            Summary = "Runs the queued commands of a transaction.",
        },
        new("multi", 1, "1.2.0", NoScript | Loading | Stale | Fast | AllowBusy | NeverQueued)
        {
            Categories = AclCategories.Transaction,
            Routing = RoutingRules.Router(RouterAction.Multi),
            Summary = "Begins a transaction.",
            Complexity = "O(1)",
        },
        new("unwatch", 1, "2.2.0", NoScript | Loading | Stale | Fast | AllowBusy)
        {
            Categories = AclCategories.Transaction,
            Routing = RoutingRules.Router(RouterAction.Unwatch),
            Summary = "Forgets all watched keys.",
            Complexity = "O(1)",
        },
        new("watch", -2, "2.2.0", NoScript | Loading | Stale | Fast | AllowBusy | NeverQueued)
        {
            Categories = AclCategories.Transaction,
            Keys = [KeySpec.Range("RO", 1, last: -1)],
            Routing = RoutingRules.Router(RouterAction.Watch),
            Summary = "Watches keys, so that a transaction fails if they change.",
            Syntax = "key.key+",
            Complexity = "O(1)",
        },
    ];
}
