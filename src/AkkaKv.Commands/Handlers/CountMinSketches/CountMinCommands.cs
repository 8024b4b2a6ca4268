using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.CountMinSketches;
using AkkaKv.Modules.Sketches;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.CountMinSketches;

/// <summary>
/// The count-min sketch (CMS.*) commands. As in Redis, their errors have no prefix such as ERR, and they publish no keyspace events of their own.
/// </summary>
internal static class CountMinCommands
{
    private const int FirstSource = 3;
    private const int MergedMegabytesMax = 1024;

    /// <summary>CMS.INITBYDIM key width depth.</summary>
    public static void InitByDimensions(CommandContext context)
    {
        if (IsNew(context)
            && context.Require(DecimalNumber.TryParse(context.Args[2], out long width) && width >= 1, "CMS: invalid width"u8)
            && context.Require(DecimalNumber.TryParse(context.Args[3], out long depth) && depth >= 1, "CMS: invalid depth"u8))
        {
            TryCreate(context, width, depth);
        }
    }

    /// <summary>CMS.INITBYPROB key error probability.</summary>
    public static void InitByProbability(CommandContext context)
    {
        if (!IsNew(context)
            || !context.Require(DoubleReader.TryParse(context.Args[2], out double error) && error is > 0 and < 1, "CMS: invalid overestimation value"u8)
            || !context.Require(DoubleReader.TryParse(context.Args[3], out double probability) && probability is > 0 and < 1, "CMS: invalid prob value"u8))
        {
            return;
        }

        // Compute the sketch's dimensions in single precision, as Redis does: sketches can be merged only if their dimensions agree.
        long width = (long)Math.Ceiling(2 / error);
        long depth = (long)MathF.Ceiling(MathF.Log10((float)probability) / MathF.Log10(0.5f));
        if (TryCreate(context, width, depth))
        {
            // Replicate the command as CMS.INITBYDIM with the computed width and depth, because another machine may round the logarithm differently.
            context.PropagateInstead(4);
            context.PropagateArgument("CMS.INITBYDIM"u8);
            context.PropagateArgument(context.Args[1]);
            context.PropagateArgument(width);
            context.PropagateArgument(depth);
        }
    }

    /// <summary>CMS.INCRBY key item increment [item increment …].</summary>
    public static void IncrementBy(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!context.RequireArity(args.Count % 2 == 0) || !TryFind(context, 1, forWrite: true, out KeyValueEntry entry))
        {
            return;
        }

        for (int index = 3; index < args.Count; index += 2)
        {
            if (!context.Require(DecimalNumber.TryParse(args[index], out long increment), "CMS: Cannot parse number"u8)
                || !context.Require(increment >= 0, "CMS: Number cannot be negative"u8))
            {
                return;
            }
        }

        var sketch = new CountMinEditor(context.Database, entry);
        context.Reply.Array((args.Count - 2) / 2);
        for (int index = 2; index < args.Count; index += 2)
        {
            _ = DecimalNumber.TryParse(args[index + 1], out long increment);
            uint estimate = sketch.Add(args[index], increment);

            // Do not report a counter overflow for a replicated command: the item was still counted, and an error would be taken as divergence from the master.
            if (context.Require(estimate != uint.MaxValue || context.IsReplicated, "CMS: INCRBY overflow"u8))
            {
                context.Reply.Integer(estimate);
            }
        }

        context.SignalModified(args[1]);
    }

    /// <summary>CMS.QUERY key item [item …].</summary>
    public static void Query(CommandContext context)
    {
        if (!TryFind(context, 1, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        var sketch = new CountMinView(entry);
        context.Reply.Array(context.Args.Count - 2);
        for (int index = 2; index < context.Args.Count; index++)
        {
            context.Reply.Integer(sketch.Estimate(context.Args[index]));
        }
    }

    /// <summary>CMS.MERGE destination numkeys source [source …] [WEIGHTS weight [weight …]].</summary>
    public static void Merge(CommandContext context)
    {
        if (!TryFind(context, 1, forWrite: true, out KeyValueEntry target)
            || !context.Require(DecimalNumber.TryParse(context.Args[2], out long count), "CMS: invalid numkeys"u8)
            || !context.Require(count > 0, "CMS: Number of keys must be positive"u8))
        {
            return;
        }

        int weightsAt = context.IndexOfWord(FirstSource, "WEIGHTS"u8);
        bool isWellFormed = weightsAt < 0
            ? context.Require(count == context.Args.Count - FirstSource, "CMS: wrong number of keys"u8)
            : context.Require(count == weightsAt - FirstSource && count == context.Args.Count - weightsAt - 1, "CMS: wrong number of keys/weights"u8);
        if (!isWellFormed)
        {
            return;
        }

        using var sources = new PooledBuffer<SketchMergeSource>((int)count);
        if (TryFindSources(context, new CountMinView(target), weightsAt, sources.Span)
            && context.Require(new CountMinEditor(context.Database, target).TryMerge(sources.Span), "CMS: MERGE overflow"u8))
        {
            context.SignalModified(context.Args[1]);
            context.Reply.Ok();
        }
    }

    /// <summary>CMS.INFO key.</summary>
    public static void Info(CommandContext context)
    {
        if (!TryFind(context, 1, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        var sketch = new CountMinView(entry);
        context.Reply.Map(3);
        context.ReplyField("width"u8, sketch.Width);
        context.ReplyField("depth"u8, sketch.Depth);
        context.ReplyField("count"u8, sketch.Total);
    }

    private static bool IsNew(CommandContext context) => context.Require(!context.LookupWrite(context.Args[1]).Exists, "CMS: key already exists"u8);

    private static bool TryFind(CommandContext context, int index, bool forWrite, out KeyValueEntry entry) =>
        context.TryFindSketch(index, ModuleTypes.CountMin, forWrite, "CMS: key does not exist"u8, out entry);

    private static bool TryCreate(CommandContext context, long width, long depth)
    {
        if (!context.Require(depth >= 1 && width < long.MaxValue / depth, "CMS: invalid init arguments"u8)
            || !context.Require(CountMinView.Allows(width, depth), "CMS: Insufficient memory to create the key"u8)
            || !LargeAllocationCheck.Allows(context, CountMinView.SizeOf((int)width, (int)depth)))
        {
            return false;
        }

        CountMinEditor.Create(context.Database, context.Args[1], (int)width, (int)depth);
        context.SignalModified(context.Args[1]);
        context.Reply.Ok();
        return true;
    }

    /// <summary>
    /// Looks up the source sketches of CMS.MERGE. A lookup that deletes an expired key invalidates the entries found before it, but this is safe because the
    /// missing key also fails the command.
    /// </summary>
    private static bool TryFindSources(CommandContext context, CountMinView target, int weightsAt, Span<SketchMergeSource> sources)
    {
        for (int index = 0; index < sources.Length; index++)
        {
            long weight = 1;
            if (!context.Require(weightsAt < 0 || DecimalNumber.TryParse(context.Args[weightsAt + 1 + index], out weight), "CMS: invalid weight value"u8)
                || !TryFind(context, FirstSource + index, forWrite: false, out KeyValueEntry entry))
            {
                return false;
            }

            var source = new CountMinView(entry);
            if (!context.Require(source.Width == target.Width && source.Depth == target.Depth, "CMS: width/depth is not equal"u8))
            {
                return false;
            }

            sources[index] = new SketchMergeSource(entry, weight);
        }

        return context.RequireMergeable((long)sources.Length * CountMinView.SizeOf(target.Width, target.Depth), MergedMegabytesMax);
    }
}
