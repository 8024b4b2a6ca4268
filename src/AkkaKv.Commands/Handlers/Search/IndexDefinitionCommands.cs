using AkkaKv.Commands.Search;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.CREATE, FT.ALTER and the alias commands, with the forms in which Redis sends them to its replicas.</summary>
internal static class IndexDefinitionCommands
{
    public static void Change(CommandContext context)
    {
        if (context.Indexes.Apply(Plan(context).Writes, context.NowMs).Count > 0)
        {
            context.SignalChanged();
        }

        context.Reply.Ok();
    }

    /// <summary>What the command is to change. Throws if it fails.</summary>
    public static IndexChangePlan Plan(CommandContext context)
    {
        var plan = new IndexChangePlan(context.Indexes, context.Session);
        plan.Add(context.Row, context.Args, context.Database.Index);
        if (!context.IsReplicated && context.IsBelowFeatureLevel(FeatureLevels.SearchExtensions) && UsesExtensions(context, plan))
        {
            throw new SearchException(FeatureLevelCheck.ErrorOf(FeatureLevels.SearchExtensions, "Synonyms, dictionaries and these options of an index"));
        }

        return plan;
    }

    /// <summary>Whether an older node would refuse the command. It gets FT.ALTER as it was sent.</summary>
    private static bool UsesExtensions(CommandContext context, IndexChangePlan plan) => context.Row.Name switch
    {
        "ft.synupdate" or "ft.dictadd" or "ft.dictdel" => true,
        "ft.alter" or "ft._alterifnx" when context.IsWord(2, "SKIPINITIALSCAN"u8) => true,
        _ => plan.Writes.Values.Any(value => value is NamedDictionary or NamedIndex { Definition.HasExtensions: true }
            && !IndexOrAlias.AreSame(value, context.Indexes.Read(value.Name))),
    };
}
