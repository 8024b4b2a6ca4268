using System.Runtime.InteropServices;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>The commands that read the elements and the size of an array.</summary>
/// <remarks>An index or length of 2^63 or more is no RESP integer, because those are signed.</remarks>
internal static class ArrayReadCommands
{
    /// <summary>ARGETRANGE also answers for holes, so a short request could otherwise ask for an endless reply.</summary>
    private const ulong RangeLengthMax = 1_000_000;

    /// <summary>The indexes of one slice in Redis, by which ARINFO counts.</summary>
    private const ulong SliceSize = 4096;

    /// <summary>ARGET key index.</summary>
    public static void Get(CommandContext context)
    {
        if (context.TryReadArray(out ArrayView array) && context.TryReadIndex(2, out ulong index))
        {
            context.Reply.ValueAt(array, index);
        }
    }

    /// <summary>ARMGET key index [index …].</summary>
    public static void GetMany(CommandContext context)
    {
        if (context.TryReadArray(out ArrayView array) && context.AreIndexes(step: 1))
        {
            var budget = new RepeatedReplyBudget(context);
            context.Reply.Array(context.Args.Count - 2);
            for (int position = 2; position < context.Args.Count; position++)
            {
                ulong index = context.IndexAt(position);
                context.Reply.ValueAt(array, index);
                if (!budget.TryCharge(MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in index))))
                {
                    return;
                }
            }
        }
    }

    /// <summary>ARGETRANGE key start end.</summary>
    public static void GetRange(CommandContext context)
    {
        if (!context.TryReadIndex(2, out ulong start) || !context.TryReadIndex(3, out ulong end) || !context.TryReadArray(out ArrayView array))
        {
            return;
        }

        ulong count = Math.Max(start, end) - Math.Min(start, end) + 1;
        if (context.Require(count <= RangeLengthMax, "ERR range exceeds maximum of 1000000 items"u8))
        {
            context.Reply.Array((long)count);
            for (ulong offset = 0; offset < count; offset++)
            {
                context.Reply.ValueAt(array, start <= end ? start + offset : start - offset);
            }
        }
    }

    /// <summary>ARSCAN key start end [LIMIT count].</summary>
    public static void Scan(CommandContext context)
    {
        long limit = long.MaxValue;
        if (!context.TryReadIndex(2, out ulong start) || !context.TryReadIndex(3, out ulong end) || !context.RequireArity(context.Args.Count is 4 or 6)
            || (context.Args.Count == 6 && !(context.Require(context.IsWord(4, "LIMIT"u8), CommonErrorReplies.Syntax) && context.TryReadLimit(5, out limit)))
            || !context.TryReadArray(out ArrayView array))
        {
            return;
        }

        (ReplyWriter reply, long count) = (context.Reply, 0);
        DeferredLengthReply open = reply.BeginArray();
        for (ArrayEnumerator elements = array.Between(start, end); count < limit && elements.MoveNext(); count++)
        {
            reply.Array(2);
            reply.Index(elements.Index);
            reply.Value(elements.Element);
        }

        reply.EndArray(open, count);
    }

    /// <summary>ARLASTITEMS key count [REV]: the positions up to the last insertion, with their holes. Before index 0 comes the array's end.</summary>
    public static void LastItems(CommandContext context)
    {
        if (!context.Require(DecimalNumber.TryParse(context.Args[2], out long count), "ERR invalid COUNT"u8))
        {
            return;
        }

        ArrayView array = default;
        if (count > 0 && !(context.RequireArity(context.Args.Count <= 4)
            && context.Require(context.Args.Count == 3 || context.IsWord(3, "REV"u8), CommonErrorReplies.Syntax) && context.TryReadArray(out array)))
        {
            return;
        }

        count = Math.Clamp(count, 0, array.Count);
        ulong length = array.Length;
        ulong newest = (array.Next == 0 ? length : array.Next) - 1;
        context.Reply.Array(count);
        for (long item = 0; item < count; item++)
        {
            ulong age = (ulong)(context.Args.Count == 4 ? item : count - 1 - item);
            context.Reply.ValueAt(array, age <= newest ? newest - age : length - (age - newest));
        }
    }

    /// <summary>ARLEN key.</summary>
    public static void Length(CommandContext context)
    {
        if (context.TryReadArray(out ArrayView array))
        {
            context.Reply.Index(array.Length);
        }
    }

    /// <summary>ARCOUNT key.</summary>
    public static void Count(CommandContext context)
    {
        if (context.TryReadArray(out ArrayView array))
        {
            context.Reply.Integer(array.Count);
        }
    }

    /// <summary>ARNEXT key: null if no index is left.</summary>
    public static void Next(CommandContext context)
    {
        if (!context.TryReadArray(out ArrayView array))
        {
            return;
        }

        if (array.Next > ArrayView.IndexMax)
        {
            context.Reply.NullBulk();
        }
        else
        {
            context.Reply.Index(array.Next);
        }
    }

    /// <summary>ARINFO key [FULL]. The fields about Redis's directory and its kinds of slices are 0, because a tree has neither.</summary>
    public static void Info(CommandContext context)
    {
        bool isFull = context.Args.Count > 2;
        if (!context.Require(!isFull || (context.Args.Count == 3 && context.IsWord(2, "FULL"u8)), CommonErrorReplies.Syntax)
            || !context.TryReadArray(out ArrayView array) || !context.Require(array.Count > 0, CommonErrorReplies.NoSuchKey))
        {
            return;
        }

        ReplyWriter reply = context.Reply;
        reply.Map(isFull ? 12 : 7);
        reply.Field("count"u8, array.Count);
        reply.Bulk("len"u8);
        reply.Index(array.Length);
        reply.Bulk("next-insert-index"u8);
        reply.Index(array.Next > ArrayView.IndexMax ? 0 : array.Next);
        reply.Field("slices"u8, CountSlices(array));
        reply.Field("directory-size"u8, 0);
        reply.Field("super-dir-entries"u8, 0);
        reply.Field("slice-size"u8, (long)SliceSize);
        if (isFull)
        {
            reply.Field("dense-slices"u8, 0);
            reply.Field("sparse-slices"u8, 0);
            foreach (string name in (ReadOnlySpan<string>)["avg-dense-size", "avg-dense-fill", "avg-sparse-size"])
            {
                reply.Bulk(name);
                reply.Double(0);
            }
        }
    }

    private static long CountSlices(in ArrayView array)
    {
        (long count, ulong start) = (0, 0);
        do
        {
            ArrayEnumerator elements = array.Between(start, ArrayView.IndexMax);
            if (!elements.MoveNext())
            {
                break;
            }

            (count, start) = (count + 1, (elements.Index | (SliceSize - 1)) + 1);
        }
        while (start != 0);
        return count;
    }
}
