using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Platform;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>LMOVE and RPOPLPUSH, which move an element from one list to another and reply with that element.</summary>
internal static class ListMoveCommands
{
    private const int ScratchSize = 256;

    /// <summary>LMOVE source destination LEFT|RIGHT LEFT|RIGHT.</summary>
    public static void Move(CommandContext context)
    {
        if (context.TryReadListEnd(3, out ListEnd from) && context.TryReadListEnd(4, out ListEnd to))
        {
            TryMove(context, from, to);
        }
    }

    /// <summary>RPOPLPUSH source destination.</summary>
    public static void PopLastPushFirst(CommandContext context) => TryMove(context, ListEnd.Last, ListEnd.First);

    /// <summary>
    /// Moves an element from the source list to the destination list and replies with it, or with null if the source is missing. Returns whether an element was
    /// moved.
    /// </summary>
    public static bool TryMove(CommandContext context, ListEnd from, ListEnd to)
    {
        ReadOnlySpan<byte> source = context.Args[1];
        ReadOnlySpan<byte> target = context.Args[2];
        if (!context.TryWrite(source, DataType.List, out KeyValueEntry entry))
        {
            return false;
        }

        if (!entry.Exists)
        {
            context.Reply.NullBulk();
            return false;
        }

        if (!context.TryWrite(target, DataType.List, out _))
        {
            return false;
        }

        // Look up the source list again: removing an expired destination key may have invalidated the source's entry.
        ListEditor list = context.Database.EditList(context.Database.Find(source));
        CollectionElement element = list.View.At(from);
        byte[]? rented = element.Length > ScratchSize ? ArrayPool<byte>.Shared.Rent(element.Length) : null;
        Span<byte> scratch = stackalloc byte[ScratchSize];
        Span<byte> copy = rented ?? scratch;
        ReadOnlySpan<byte> moved = copy[..element.CopyTo(copy)];
        list.Remove(from, 1);
        long left = list.View.Count;
        if (source.SequenceEqual(target))
        {
            list.Push(to, moved);
            left++;
        }
        else
        {
            context.OpenList(target, context.Database.Find(target)).Push(to, moved);
        }

        context.SignalModified(target);
        context.NotifyKeyspaceEvent(KeyspaceEvents.List, to.PushEvent(), target);
        context.Reply.Bulk(moved);
        ListEndOperations.CompletePop(context, source, left, from, 1);
        if (rented is not null)
        {
            ScratchArrays.Return(rented);
        }

        return true;
    }
}
