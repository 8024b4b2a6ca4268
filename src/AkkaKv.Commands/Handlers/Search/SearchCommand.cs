using System.Text;
using AkkaKv.Commands.Access;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Table;
using AkkaKv.Search;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>Helpers shared by all FT.* handlers.</summary>
internal static class SearchCommand
{
    /// <summary>The error for an unknown index. Clients compare such texts, and Redis words them differently from command to command.</summary>
    public const string UnknownIndex = "Unknown index name";

    /// <summary>Wraps a handler so that a <see cref="SearchException"/> becomes its error reply. It must throw before it writes or changes anything.</summary>
    public static CommandHandler Of(CommandHandler handler) => context =>
    {
        try
        {
            handler(context);
        }
        catch (SearchException e)
        {
            Refuse(context, e.Message);
        }
    };

    /// <summary>Converts a command argument to a name string, with one character for each byte.</summary>
    public static string Name(this CommandContext context, int position) => Encoding.Latin1.GetString(context.Args[position]);

    /// <summary>The index that an argument names, if the user may read its keys.</summary>
    public static SearchIndexCatalogEntry FindIndex(this CommandContext context, int position, string unknown)
    {
        SearchIndexCatalogEntry entry = context.Engine.Indexes.Find(context.Name(position)) ?? throw new SearchException(unknown);
        SearchIndexPermissionCheck.Require(context.Session, context.Row, entry.Definition, KeyPermissions.Read);
        return entry;
    }

    /// <summary>Propagates a definition command unchanged to replicas and the AOF, even if the definition was already as requested.</summary>
    public static void Changed(this CommandContext context)
    {
        context.SignalChanged();
        context.Reply.Ok();
    }

    /// <summary>
    /// After an error a replica counts as diverged from its master until the next snapshot. A Redis master's snapshot would bring the same definition again, so
    /// in that case the error is only logged.
    /// </summary>
    private static void Refuse(CommandContext context, string error)
    {
        if (context.IsFromMaster)
        {
            context.Engine.Server.Log(3, ReplicatedSearchCommands.DescribeLoss(context.Args, error));
        }

        if (context.IsFromMaster && (context.Row.IsInternal || context.Session.IsFromRedis8))
        {
            context.Reply.Ok();
        }
        else
        {
            context.Reply.Error(error);
        }
    }
}
