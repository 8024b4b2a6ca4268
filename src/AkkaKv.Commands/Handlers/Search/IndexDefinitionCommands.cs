using AkkaKv.Commands.Search;
using AkkaKv.Engine.Host;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.CREATE, FT.ALTER and the alias commands, with the forms in which Redis sends them to its replicas.</summary>
internal sealed class IndexDefinitionCommands(IServerControl server)
{
    private const long FirstSliceNanoseconds = 500_000;

    public void Create(CommandContext context)
    {
        if (context.Database.Index != 0)
        {
            throw new SearchException("Cannot create index on db != 0");
        }

        BuildFirstSlice(context, context.Indexes.Create(IndexDefinitionParser.Parse(context.Args)));
        context.Changed();
    }

    public void CreateIfMissing(CommandContext context)
    {
        if (context.Indexes.Find(context.Name(1)) is null)
        {
            Create(context);
            return;
        }

        context.Reply.Ok();
    }

    public void Alter(CommandContext context)
    {
        SearchIndexCatalogEntry entry = context.FindIndex(1, SearchCommand.UnknownIndex);
        context.Indexes.Rebuild(entry, IndexDefinitionParser.Alter(entry.Definition, context.Args));
        BuildFirstSlice(context, entry);
        context.Changed();
    }

    public void AlterIfMissing(CommandContext context)
    {
        IndexDefinition index = context.FindIndex(1, SearchCommand.UnknownIndex).Definition;
        int first = context.IndexOfWord(2, "ADD"u8) + 1;
        bool hasAlias = first + 2 < context.Args.Count && context.IsWord(first + 1, "AS"u8);
        if (first > 0 && first < context.Args.Count && index.FindField(context.Name(hasAlias ? first + 2 : first)) is not null)
        {
            context.Reply.Ok();
            return;
        }

        Alter(context);
    }

    public static void AddAlias(CommandContext context)
    {
        if (context.Indexes.HasAlias(context.Name(1)))
        {
            throw new SearchException("Alias already exists");
        }

        UpdateAlias(context);
    }

    public static void UpdateAlias(CommandContext context)
    {
        context.FindIndex(2, "Unknown index name (or name is an alias itself)");
        if (context.Indexes.HasAlias(context.Name(1)))
        {
            // Updating an alias removes it from the search index that it currently points to, so check that the user may access that index too.
            context.FindIndex(1, SearchCommand.UnknownIndex);
        }

        context.Indexes.SetAlias(context.Name(1), context.Name(2));
        context.Changed();
    }

    public static void DeleteAlias(CommandContext context)
    {
        const string unknown = "Alias does not exist";
        context.FindIndex(1, unknown);
        if (!context.Indexes.RemoveAlias(context.Name(1)))
        {
            throw new SearchException(unknown);
        }

        context.Changed();
    }

    public static void DeleteAliasIfExists(CommandContext context)
    {
        if (context.Indexes.HasAlias(context.Name(1)))
        {
            DeleteAlias(context);
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>
    /// Spends a short time indexing keys for a new search index before replying, so that an index over few keys is already complete when the client gets the
    /// reply.
    /// </summary>
    private void BuildFirstSlice(CommandContext context, SearchIndexCatalogEntry entry)
    {
        long until = server.TimestampNanoseconds + FirstSliceNanoseconds;
        while (!entry.IsBuilt && server.TimestampNanoseconds < until && context.Indexes.Updates.WorkSome(context.NowMs))
        {
        }
    }
}
