using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Search;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>Distinguishes search requests that a router has sent to all shards from those that were sent only to this shard.</summary>
internal static class RoutedSearchRequests
{
    /// <summary>
    /// Whether a router has sent this search request to all shards. False for a command renamed with <c>rename-command</c>: the router does not know the new
    /// name, and so sends it to just one shard.
    /// </summary>
    public static bool IsFromRouter(CommandContext context) =>
        context is { Session.IsRouted: true, IsInTransaction: false, IsInScript: false } && context.IsWord(0, context.Row.NameBytes.Span);

    /// <summary>
    /// Wraps the handler of a command that describes search indexes. A shard without slots does not receive index changes, so it answers a router with
    /// TRYAGAIN, which makes the router wait for the next slot map.
    /// </summary>
    public static CommandHandler OnlyOnSlotOwners(CommandHandler handler) => SearchCommand.Of(context =>
    {
        if (context is { Session.IsRouted: true, Cluster.HasSlots: false })
        {
            throw new SearchException("TRYAGAIN This node has not heard of any slots of its own; nothing was executed");
        }

        handler(context);
    });

    /// <summary>The error for a search command that must run on all shards but was sent to only one.</summary>
    public static string Refusal(CommandContext context) =>
        $"ERR {context.Row.Name.ToUpperInvariant()} concerns all shards, and this node has only some slots; "
            + $"send it to the router, outside of transactions and scripts";
}
