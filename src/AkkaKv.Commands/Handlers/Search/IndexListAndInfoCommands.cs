using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT._LIST and FT.INFO.</summary>
internal static class IndexListAndInfoCommands
{
    public static void List(CommandContext context)
    {
        IReadOnlyCollection<SearchIndexCatalogEntry> all = context.Indexes.All;
        context.Reply.Set(all.Count);
        foreach (SearchIndexCatalogEntry entry in all)
        {
            byte[] name = Encoding.Latin1.GetBytes(entry.Definition.Name);
            if (name.AsSpan().ContainsAny((byte)'\r', (byte)'\n'))
            {
                context.Reply.Bulk(name);
            }
            else
            {
                context.Reply.SimpleString(name);
            }
        }
    }

    public static void Info(CommandContext context)
    {
        SearchIndexCatalogEntry entry = context.FindIndex(1, SearchCommand.UnknownIndex);
        context.Indexes.Updates.CatchUp(context.NowMs);
        CursorTable cursors = context.Indexes.Cursors;
        int capacity = (int)Math.Min(QuerySettings.CursorsMax, context.Settings.Get(Setting.SearchIndexCursorsMax));
        var usage = new IndexQueryStatistics(entry.Queries, cursors.CountOf(entry.Definition.Name), capacity, cursors.Count);
        IndexInfoReply.Write(context.Reply, entry.Definition, entry.Index.Statistics, entry.BuildProgress, usage);
    }
}
