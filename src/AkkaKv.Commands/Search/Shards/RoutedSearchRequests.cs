using System.Text;
using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>Distinguishes search requests that a router has sent to all shards from those that were sent only to this shard.</summary>
internal static class RoutedSearchRequests
{
    /// <summary>
    /// Whether a router has sent this search request to all shards. False for a command renamed with <c>rename-command</c>: the router does not know the new
    /// name, and so sends it to just one shard.
    /// </summary>
    public static bool IsFromRouter(ClientSession session, CommandRow row, in RequestArguments request, bool isNested) =>
        session.IsRouted && !isNested && Ascii.EqualsIgnoreCase(request[0], row.NameBytes.Span);

    /// <inheritdoc cref="IsFromRouter(ClientSession, CommandRow, in RequestArguments, bool)"/>
    public static bool IsFromRouter(CommandContext context) =>
        IsFromRouter(context.Session, context.Row, context.Args, context.IsInTransaction || context.IsInScript);

    /// <summary>Whether a query may be one stage of a query of all shards, from a router or from the coordinator of a transaction.</summary>
    public static bool MayBeStage(CommandContext context) => context.IsInRound || IsFromRouter(context);

    /// <summary>Makes a router repeat a request while this master may not write, as during a handover, and so lacks an acknowledged change.</summary>
    /// <remarks>A part of a transaction cannot be repeated, and between its commands the indexes differ from the catalog's on purpose.</remarks>
    public static void RequireCurrent(CommandContext context, string? name = null)
    {
        if (context.Session.IsRouted && !context.IsInTransaction && context.Indexes.Agreed is { AreStale: true } catalog
            && catalog.Lags(name ?? (context.Args.Count > 1 ? context.Name(1) : null)))
        {
            throw new SearchException("TRYAGAIN This master has not taken a change of the index yet; nothing was executed") { Kind = ErrorKind.NotExecuted };
        }
    }

    /// <summary>
    /// Wraps the handler of a command that describes search indexes. A shard without slots may lack changes from outside the catalog, so it answers a
    /// router with TRYAGAIN, which makes the router wait for the next slot map.
    /// </summary>
    public static CommandHandler OnlyOnSlotOwners(CommandHandler handler) => SearchCommand.Of(context =>
    {
        if (context is { Session.IsRouted: true, Cluster.HasSlots: false })
        {
            throw new SearchException("TRYAGAIN This node has not heard of any slots of its own; nothing was executed") { Kind = ErrorKind.NotMaster };
        }

        RequireCurrent(context);
        handler(context);
    });

    /// <summary>The error for a search command that must run on all shards but was sent to only one.</summary>
    public static string Refusal(CommandRow row) =>
        $"ERR {row.Name.ToUpperInvariant()} concerns all shards, and this node has only some slots; "
            + $"send it to the router, outside of transactions and scripts";
}
