using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Access;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>Helpers shared by all FT.* handlers.</summary>
internal static class SearchCommand
{
    /// <summary>The error for an unknown index. Clients compare such texts, and Redis words them differently from command to command.</summary>
    public const string UnknownIndex = "Unknown index name";

    /// <summary>
    /// Wraps a command handler so that a <see cref="SearchException"/> becomes an error reply. The handler may throw only before it has written a reply or
    /// changed anything.
    /// </summary>
    public static CommandHandler Of(CommandHandler handler) => context =>
    {
        try
        {
            handler(context);
        }
        catch (SearchException e)
        {
            Refuse(context, e.Message, e.Kind);
        }
    };

    /// <summary>Converts a command argument to a name string, with one character for each byte.</summary>
    public static string Name(this CommandContext context, int position) => Encoding.Latin1.GetString(context.Args[position]);

    /// <summary>
    /// Finds the search index named by a command argument, which counts as its use. Throws if there is no such index, if the user may not read the keys that
    /// it covers, or if it is temporary and its master would not learn of the use.
    /// </summary>
    public static SearchIndexCatalogEntry FindIndex(this CommandContext context, int position, string unknown)
    {
        SearchIndexCatalogEntry entry = context.Indexes.Find(context.Name(position)) ?? throw new SearchException(unknown) { Kind = ErrorKind.NotFound };
        SearchIndexPermissionCheck.Require(context.Session, context.Row, entry.Definition, KeyPermissions.Read);
        if (entry.Definition.IdleSecondsMax is not null && context is { IsOnReplica: true, IsFromMaster: false }
            && (context.Session.IsRouted || context.Row.Name != "ft.info"))
        {
            throw new SearchException(TemporaryIndexes.OnlyAtMaster);
        }

        entry.NoteUse();
        return entry;
    }

    /// <summary>
    /// Replies with a search command's error. A master's command is recorded as a lost write instead, with the reason.
    /// </summary>
    private static void Refuse(CommandContext context, string error, ErrorKind kind)
    {
        if (context.IsFromMaster)
        {
            context.LostWrites.Report(ReplicatedSearchCommands.DescribeSkippedCommand(context.Args, error));
            context.Reply.Ok();
        }
        else
        {
            context.Reply.Error(error, context.IfWholeReply(kind));
        }
    }
}
