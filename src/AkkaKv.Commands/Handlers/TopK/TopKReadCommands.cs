using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.TopK;

namespace AkkaKv.Commands.Handlers.TopK;

/// <summary>The TOPK commands that read.</summary>
internal static class TopKReadCommands
{
    /// <summary>TOPK.QUERY key item [item …].</summary>
    public static void Query(CommandContext context)
    {
        if (!TryFind(context, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        var list = new TopKView(entry);
        context.Reply.Array(context.Args.Count - 2);
        for (int index = 2; index < context.Args.Count; index++)
        {
            context.Reply.Boolean(list.Contains(context.Args[index]));
        }
    }

    /// <summary>TOPK.COUNT key item [item …].</summary>
    public static void Count(CommandContext context)
    {
        if (!TryFind(context, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        var list = new TopKView(entry);
        context.Reply.Array(context.Args.Count - 2);
        for (int index = 2; index < context.Args.Count; index++)
        {
            context.Reply.Integer(list.Estimate(context.Args[index]));
        }
    }

    /// <summary>TOPK.LIST key [WITHCOUNT].</summary>
    public static void List(CommandContext context)
    {
        bool withCount = context.Args.Count == 3;
        if (!context.RequireArity(context.Args.Count <= 3)
            || !context.Require(!withCount || Abbreviates(context.Args[2], "WITHCOUNT"u8), "WITHCOUNT keyword expected"u8)
            || !TryFind(context, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        var list = new TopKView(entry);
        using var room = new PooledBuffer<long>(list.K);
        ReadOnlySpan<long> ranking = list.Rank(room.Span);
        context.Reply.Array(withCount ? 2 * ranking.Length : ranking.Length);
        foreach (long position in ranking)
        {
            context.Reply.Bulk(list.ItemAt((int)position));
            if (withCount)
            {
                context.Reply.Integer(list.CountAt((int)position));
            }
        }
    }

    /// <summary>TOPK.INFO key.</summary>
    public static void Info(CommandContext context)
    {
        if (!TryFind(context, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        var list = new TopKView(entry);
        context.Reply.Map(4);
        context.ReplyField("k"u8, list.K);
        context.ReplyField("width"u8, list.Width);
        context.ReplyField("depth"u8, list.Depth);
        context.Reply.SimpleString("decay"u8);
        context.Reply.Double(list.Decay);
    }

    /// <summary>Looks up the top-k list that the first argument names. On failure, writes the error and returns false.</summary>
    public static bool TryFind(CommandContext context, bool forWrite, out KeyValueEntry entry) =>
        context.TryFindSketch(1, ModuleTypes.TopK, forWrite, "TopK: key does not exist"u8, out entry);

    /// <summary>Whether an argument is a prefix of the keyword, ignoring case. Redis accepts such abbreviations in TOPK commands.</summary>
    private static bool Abbreviates(ReadOnlySpan<byte> text, ReadOnlySpan<byte> word) =>
        text.Length <= word.Length && Ascii.EqualsIgnoreCase(text, word[..text.Length]);
}
