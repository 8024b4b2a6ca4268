using AkkaKv.Commands.Search;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.CURSOR.</summary>
internal static class CursorCommands
{
    /// <summary>Runs FT.CURSOR READ. It has no timeout, because aborting in the middle of a batch of rows would close the cursor.</summary>
    public static void Read(CommandContext context)
    {
        (IndexCatalog indexes, string index, string user) = (context.Indexes, IndexName(context), OwnerOf(context));
        var request = new OwnedRequestArguments(context.Args);
        context.Queries.Run(context, entry: null, timeoutMs: 0, (reply, _) => indexes.Cursors.Read(request.View, index, user, reply));
    }

    public static void Delete(CommandContext context)
    {
        context.Indexes.Cursors.Delete(context.Args, IndexName(context), OwnerOf(context));
        context.Reply.Ok();
    }

    /// <summary>The client's ACL user name, which identifies the owner of its FT.AGGREGATE cursors.</summary>
    public static string OwnerOf(CommandContext context) => context.Session.Account?.Name ?? "";

    private static string IndexName(CommandContext context) => context.FindIndex(2, SearchCommand.UnknownIndex).Definition.Name;
}
