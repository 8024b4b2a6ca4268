using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules.TopK;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TopK;

/// <summary>
/// The TOPK commands that write. They are propagated unchanged: the random decay is derived from the stored value, so a replica computes the same result.
/// </summary>
internal static class TopKWriteCommands
{
    private const int FirstItem = 2;
    private const int DefaultWidth = 8;
    private const int DefaultDepth = 7;
    private const double DefaultDecay = 0.9;

    // The error for an invalid increment, with the same extra blanks as in Redis.
    private static ReadOnlySpan<byte> BadIncrement =>
        "TopK: increment must be an integer greater or equal to 0                            and smaller or equal to 100,000"u8;

    /// <summary>TOPK.RESERVE key topk [width depth decay].</summary>
    public static void Reserve(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!context.RequireArity(args.Count is 3 or 6)
            || !context.Require(!context.LookupWrite(args[1]).Exists, "TopK: key already exists"u8)
            || !context.Require(TryParseDimension(args[2], out long k), "TopK: invalid k"u8))
        {
            return;
        }

        (long width, long depth, double decay) = (DefaultWidth, DefaultDepth, DefaultDecay);
        bool isValid = args.Count == 3
            || (context.Require(TryParseDimension(args[3], out width), "TopK: invalid width"u8)
                && context.Require(TryParseDimension(args[4], out depth), "TopK: invalid depth"u8)
                && context.Require(DoubleReader.TryParse(args[5], out decay) && decay is > 0 and <= 1, "TopK: invalid decay value. must be '<= 1' & '> 0'"u8));
        if (isValid
            && context.Require(TopKView.Allows(k, width, depth), "ERR Insufficient memory to create topk data structure"u8)
            && LargeAllocationCheck.Allows(context, TopKView.SizeOf((int)k, (int)width, (int)depth)))
        {
            TopKEditor.Create(context.Database, args[1], (int)k, (int)width, (int)depth, decay);
            context.SignalModified(args[1]);
            context.Reply.Ok();
        }
    }

    /// <summary>TOPK.ADD key item [item …].</summary>
    public static void Add(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!TopKReadCommands.TryFind(context, forWrite: true, out KeyValueEntry entry) || !HasRoomForItems(context, entry, step: 1))
        {
            return;
        }

        var list = new TopKEditor(context.Database, entry);
        context.Reply.Array(args.Count - FirstItem);
        for (int index = FirstItem; index < args.Count; index++)
        {
            AddItem(context, list, args[index], increment: 1);
        }

        context.SignalModified(args[1]);
    }

    /// <summary>
    /// TOPK.INCRBY key item increment [item increment …]. As in Redis, the items before a bad increment are counted, and its error ends the array.
    /// </summary>
    public static void IncrementBy(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!context.RequireArity(args.Count % 2 == 0)
            || !TopKReadCommands.TryFind(context, forWrite: true, out KeyValueEntry entry)
            || !HasRoomForItems(context, entry, step: 2))
        {
            return;
        }

        int end = FirstItem;
        while (end < args.Count && TryParseIncrement(args[end + 1], out _))
        {
            end += 2;
        }

        // Do not report an invalid increment when the command comes from the master, because a replica takes any error as a sign that its data has diverged.
        bool reportsError = end < args.Count && !context.IsReplicated;
        var list = new TopKEditor(context.Database, entry);
        context.Reply.Array(((end - FirstItem) / 2) + (reportsError ? 1 : 0));
        for (int index = FirstItem; index < end; index += 2)
        {
            _ = TryParseIncrement(args[index + 1], out long increment);
            AddItem(context, list, args[index], (uint)increment);
        }

        if (reportsError)
        {
            context.Reply.Error(BadIncrement);
        }

        if (end > FirstItem)
        {
            context.SignalModified(args[1]);
        }
    }

    private static void AddItem(CommandContext context, TopKEditor list, ReadOnlySpan<byte> item, uint increment)
    {
        if (list.Add(item, increment, out ReadOnlySpan<byte> expelled))
        {
            context.Reply.Bulk(expelled);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    /// <summary>
    /// Checks that adding the items keeps a top-k list within its size limit. It assumes the worst case, in which as many items as possible enter the list, so
    /// that the command cannot fail halfway.
    /// </summary>
    private static bool HasRoomForItems(CommandContext context, KeyValueEntry entry, int step)
    {
        (long total, long longest) = (0, 0);
        for (int index = FirstItem; index < context.Args.Count; index += step)
        {
            int length = context.Args[index].Length;
            (total, longest) = (total + length, Math.Max(longest, length));
        }

        var list = new TopKView(entry);
        return context.Require(
            list.ItemBytes + Math.Min(total, longest * list.K) <= TopKView.ItemBytesMax, "TopK: the items of a list may have at most 64 MB together"u8);
    }

    private static bool TryParseDimension(ReadOnlySpan<byte> text, out long value) =>
        DecimalNumber.TryParse(text, out value) && value is >= 1 and <= uint.MaxValue;

    private static bool TryParseIncrement(ReadOnlySpan<byte> text, out long value) =>
        DecimalNumber.TryParse(text, out value) && value is >= 0 and <= TopKEditor.IncrementMax;
}
