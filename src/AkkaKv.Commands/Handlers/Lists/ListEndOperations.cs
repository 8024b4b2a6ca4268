using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>
/// Pushes and pops elements at either end of a list, including the replies and keyspace events. Shared by the plain, multi-key and blocking list commands.
/// </summary>
internal static class ListEndOperations
{
    /// <summary>Pushes an element at the given end of a list.</summary>
    public static void Push(this ListEditor list, ListEnd end, ReadOnlySpan<byte> element)
    {
        if (end == ListEnd.First)
        {
            list.PushFirst(element);
        }
        else
        {
            list.PushLast(element);
        }
    }

    /// <summary>Removes up to <paramref name="count"/> elements from one end.</summary>
    public static void Remove(this ListEditor list, ListEnd end, long count)
    {
        if (end == ListEnd.First)
        {
            list.RemoveFirst(count);
        }
        else
        {
            list.RemoveLast(count);
        }
    }

    /// <summary>The element at an end of a list that is not empty.</summary>
    public static CollectionElement At(this ListView list, ListEnd end)
    {
        list.TryGet(end == ListEnd.First ? 0 : -1, out CollectionElement element);
        return element;
    }

    /// <summary>Pops an element and replies with it.</summary>
    public static void PopOne(CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry, ListEnd end)
    {
        ListEditor list = context.Database.EditList(entry);
        context.Reply.Bulk(list.View.At(end));
        list.Remove(end, 1);
        CompletePop(context, key, list.View.Count, end, 1);
    }

    /// <summary>Pops up to <paramref name="count"/> elements and replies with them as an array, in pop order. Returns their number.</summary>
    public static long PopRange(CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry, ListEnd end, long count)
    {
        ListEditor list = context.Database.EditList(entry);
        long length = list.View.Count;
        count = Math.Min(count, length);
        context.Reply.Array(count);
        if (end == ListEnd.First)
        {
            foreach (CollectionElement element in list.View.Range(0, count))
            {
                context.Reply.Bulk(element);
            }
        }
        else
        {
            foreach (CollectionElement element in list.View.Reverse(length - 1, count))
            {
                context.Reply.Bulk(element);
            }
        }

        list.Remove(end, count);
        CompletePop(context, key, length - count, end, count);
        return count;
    }

    /// <summary>
    /// Pops several list elements like <see cref="PopRange"/>, replies with the key and the elements, and propagates LPOP or RPOP with their count.
    /// </summary>
    public static void PopRangeWithKey(CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry, ListEnd end, long count)
    {
        context.Reply.Array(2);
        context.Reply.Bulk(key);
        long popped = PopRange(context, key, entry, end, count);
        context.PropagateInstead(end.PopCommand(), key, popped);
    }

    /// <summary>Pops an element, replies with the key and the element, and propagates LPOP or RPOP.</summary>
    public static void PopOneWithKey(CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry, ListEnd end)
    {
        context.Reply.Array(2);
        context.Reply.Bulk(key);
        PopOne(context, key, entry, end);
        context.PropagateInstead(end.PopCommand(), key);
    }

    /// <summary>Finishes a pop from a list: publishes the keyspace event, marks the key as modified, and deletes the list if it is now empty.</summary>
    public static void CompletePop(CommandContext context, ReadOnlySpan<byte> key, long left, ListEnd end, long count)
    {
        context.NotifyKeyspaceEvent(KeyspaceEvents.List, end.PopEvent(), key);
        if (left == 0)
        {
            context.RemoveEmptied(key);
        }

        context.SignalModified(key);
        context.SignalChanged(count - 1);
    }
}
