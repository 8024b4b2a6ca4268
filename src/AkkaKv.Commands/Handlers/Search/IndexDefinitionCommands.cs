using AkkaKv.Commands.Search;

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
        return plan;
    }
}
