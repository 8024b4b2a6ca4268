using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>The commands that change arrays.</summary>
internal static class ArrayWriteCommands
{
    /// <summary>ARSET key index value [value …]: the number of holes that were filled.</summary>
    public static void Set(CommandContext context)
    {
        if (context.TryReadIndex(2, out ulong start)
            && context.Require(Fits(start, context.Args.Count - 3), "ERR array index overflow"u8)
            && TryFind(context, out KeyValueEntry entry))
        {
            long added = SetRun(context, Edit(context, entry), start, 3);
            Announce(context, context.Args.Count - 3);
            context.Reply.Integer(added);
        }
    }

    /// <summary>ARMSET key index value [index value …]: the number of holes that were filled.</summary>
    public static void SetMany(CommandContext context)
    {
        if (!context.RequireArity(context.Args.Count % 2 == 0) || !context.AreIndexes(step: 2) || !TryFind(context, out KeyValueEntry entry))
        {
            return;
        }

        (ArrayEditor array, long added) = (Edit(context, entry), 0);
        for (int position = 2; position < context.Args.Count; position += 2)
        {
            added += array.Set(context.IndexAt(position), context.Args[position + 1]) ? 1 : 0;
        }

        Announce(context, (context.Args.Count - 2) / 2);
        context.Reply.Integer(added);
    }

    /// <summary>ARINSERT key value [value …]: the index of the last value.</summary>
    public static void Insert(CommandContext context)
    {
        int count = context.Args.Count - 2;
        if (TryFind(context, out KeyValueEntry entry) && context.Require(Fits(new ArrayView(entry).Next, count), "ERR insert index overflow"u8))
        {
            ArrayEditor array = Edit(context, entry);
            ulong start = array.View.Next;
            SetRun(context, array, start, 2);
            array.Seek(start + (ulong)count);
            Announce(context, count);
            context.Reply.Index(array.View.Next - 1);
        }
    }

    /// <summary>ARRING key size value [value …]: the index of the last value.</summary>
    public static void Ring(CommandContext context)
    {
        if (!context.Require(DecimalNumber.TryParse(context.Args[2], out long number), "ERR invalid size"u8)
            || !context.Require(number > 0, "ERR size must be positive"u8)
            || !TryFind(context, out KeyValueEntry entry))
        {
            return;
        }

        ArrayEditor array = Edit(context, entry);
        (ulong size, ulong length, ulong next) = ((ulong)number, array.View.Length, array.View.Next);

        // The ring is straightened if it shrinks, or if it grows after it has wrapped. ARSEEK 0 means that it has not.
        if (size < length || (size > length && next > 0 && next < length))
        {
            array.KeepNewest(next == 0 ? length - 1 : (next - 1) % length, Math.Min(size, length));
            next = array.View.Next;
        }

        for (int position = 3; position < context.Args.Count; position++, next++)
        {
            next %= size;
            array.Set(next, context.Args[position]);
        }

        array.Seek(next);
        Announce(context, context.Args.Count - 3);
        context.Reply.Index(next - 1);
    }

    /// <summary>ARSEEK key index: 1 if the key exists.</summary>
    public static void Seek(CommandContext context)
    {
        if (!context.TryReadIndex(2, out ulong next, max: ulong.MaxValue) || !context.TryWrite(context.Args[1], DataType.Array, out KeyValueEntry entry))
        {
            return;
        }

        if (entry.Exists)
        {
            Edit(context, entry).Seek(next);
            Announce(context, 1);
        }

        context.Reply.Integer(entry.Exists ? 1 : 0);
    }

    /// <summary>ARDEL key index [index …].</summary>
    public static void Delete(CommandContext context) => Delete(context, step: 1);

    /// <summary>ARDELRANGE key start end [start end …].</summary>
    public static void DeleteRanges(CommandContext context)
    {
        if (context.RequireArity(context.Args.Count % 2 == 0))
        {
            Delete(context, step: 2);
        }
    }

    private static void Delete(CommandContext context, int step)
    {
        if (!context.AreIndexes(step: 1) || !context.TryWrite(context.Args[1], DataType.Array, out KeyValueEntry entry))
        {
            return;
        }

        long removed = 0;
        if (entry.Exists)
        {
            ArrayEditor array = Edit(context, entry);
            for (int position = 2; position < context.Args.Count; position += step)
            {
                (ulong one, ulong other) = (context.IndexAt(position), context.IndexAt(position + step - 1));
                removed += array.Remove(Math.Min(one, other), Math.Max(one, other));
            }

            if (removed > 0)
            {
                Announce(context, removed);
            }

            if (array.View.Count == 0)
            {
                context.RemoveEmptied(context.Args[1]);
            }
        }

        context.Reply.Integer(removed);
    }

    private static bool Fits(ulong start, int count) => start <= ulong.MaxValue - (ulong)count;

    /// <summary>Looks up a key that the command creates if it is missing.</summary>
    private static bool TryFind(CommandContext context, out KeyValueEntry entry) => context.TryWrite(context.Args[1], DataType.Array, out entry);

    private static ArrayEditor Edit(CommandContext context, KeyValueEntry entry) => new(context.Database, context.Args[1], entry);

    private static long SetRun(CommandContext context, ArrayEditor array, ulong index, int firstValue)
    {
        long added = 0;
        for (int position = firstValue; position < context.Args.Count; position++)
        {
            added += array.Set(index++, context.Args[position]) ? 1 : 0;
        }

        return added;
    }

    /// <summary>Each event has its command's name.</summary>
    private static void Announce(CommandContext context, long changes)
    {
        context.SignalModified(context.Args[1]);
        context.SignalChanged(changes - 1);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Array, context.Row.NameBytes.Span, context.Args[1]);
    }
}
