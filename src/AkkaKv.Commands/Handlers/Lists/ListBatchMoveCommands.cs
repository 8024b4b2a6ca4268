using System.Buffers;
using System.Buffers.Binary;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Platform;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>LMOVEM and BLMOVEM, which move several elements between lists. They are propagated as a pop and pushes.</summary>
/// <remarks>
/// The reply has the elements in the destination's order, or is a null array. While BLMOVEM waits for EXACTLY n elements, clients that need fewer are served.
/// </remarks>
internal static class ListBatchMoveCommands
{
    /// <summary>The most elements in one propagated push, so that a replica need not parse a whole list as one request.</summary>
    private const int PushElementsMax = 1024;

    /// <summary>Within one list, the elements are held in one buffer between their pop and their push.</summary>
    private const long HeldBytesMax = 1L << 30;

    /// <summary>LMOVEM source destination LEFT|RIGHT LEFT|RIGHT [COUNT|EXACTLY count OBO|BULK].</summary>
    public static void Move(CommandContext context)
    {
        if (TryRead(context, hasTimeout: false, out ListBatchMove move) && !TryAnswer(context, move))
        {
            context.Reply.NullArray();
        }
    }

    /// <summary>BLMOVEM source destination LEFT|RIGHT LEFT|RIGHT timeout [COUNT|EXACTLY count OBO|BULK].</summary>
    public static void MoveOrWait(CommandContext context)
    {
        if (TryRead(context, hasTimeout: true, out ListBatchMove move) && context.TryReadTimeoutSeconds(ListBatchMove.TimeoutIndex, out long deadlineMs)
            && !TryAnswer(context, move))
        {
            context.WaitForKeys(new BlockedMove(move), 1, 1, deadlineMs);
        }
    }

    private static bool TryRead(CommandContext context, bool hasTimeout, out ListBatchMove move) =>
        ListBatchMove.Parse(context.Args, hasTimeout, out move) is var error && (error.IsEmpty || context.Refuse(error));

    /// <summary>Replies with the moved elements or an error. Returns false, without a reply, if the source is too short.</summary>
    private static bool TryAnswer(CommandContext context, in ListBatchMove move)
    {
        ReadOnlySpan<byte> source = context.Args[1];
        ReadOnlySpan<byte> target = context.Args[2];
        if (!context.TryWrite(source, DataType.List, out KeyValueEntry entry))
        {
            return true;
        }

        long length = entry.Exists ? context.Database.ReadList(entry).Count : 0;
        if (length < move.LengthMin)
        {
            return false;
        }

        if (!context.TryWrite(target, DataType.List, out _))
        {
            return true;
        }

        long count = Math.Min(move.Count, length);
        bool isWithinOne = source.SequenceEqual(target);
        long heldBytes = isWithinOne ? MeasureHeld(Moved(context, move, count, inSourceOrder: true)) : 0;
        if (heldBytes > HeldBytesMax)
        {
            context.Reply.Error("ERR at most 1 GB can be moved within one list"u8);
            return true;
        }

        (ListEnd from, ListEnd to) = (EndOf(move.PopsLeft), EndOf(move.PushesLeft));
        context.Reply.Array(count);
        for (MovedElements elements = Moved(context, move, count, move.ArrivesInSourceOrder); elements.MoveNext();)
        {
            context.Reply.Bulk(elements.Current);
        }

        Propagate(context, move, count, turnsWholeList: isWithinOne && count == length);
        if (isWithinOne)
        {
            MoveWithin(context, move, count, (int)heldBytes);
        }
        else
        {
            MoveBetween(context, move, count, context.OpenList(target, context.Database.Find(target)));
        }

        context.SignalModified(target);
        context.NotifyKeyspaceEvent(KeyspaceEvents.List, to.PushEvent(), target);
        ListEndOperations.CompletePop(context, source, isWithinOne ? length : length - count, from, count);
        return true;
    }

    private static ListEnd EndOf(bool isLeft) => isLeft ? ListEnd.First : ListEnd.Last;

    /// <summary>The source is looked up anew, because removing an expired destination or creating one invalidates its entry.</summary>
    private static MovedElements Moved(CommandContext context, in ListBatchMove move, long count, bool inSourceOrder)
    {
        ListView list = context.Database.ReadList(context.Database.Find(context.Args[1]));
        return new MovedElements(list, move.PopsLeft ? 0 : list.Count - count, count, inSourceOrder);
    }

    private static long MeasureHeld(MovedElements elements)
    {
        long bytes = 0;
        while (elements.MoveNext())
        {
            bytes += sizeof(int) + elements.Current.Length;
        }

        return bytes;
    }

    private static void MoveBetween(CommandContext context, in ListBatchMove move, long count, ListEditor target)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        for (MovedElements elements = Moved(context, move, count, move.PushesInSourceOrder); elements.MoveNext();)
        {
            target.Push(EndOf(move.PushesLeft), elements.Current.AsBytes(scratch));
        }

        context.Database.EditList(context.Database.Find(context.Args[1])).Remove(EndOf(move.PopsLeft), count);
    }

    private static void MoveWithin(CommandContext context, in ListBatchMove move, long count, int heldBytes)
    {
        byte[] held = ArrayPool<byte>.Shared.Rent(heldBytes);
        int at = 0;
        for (MovedElements elements = Moved(context, move, count, move.PushesInSourceOrder); elements.MoveNext();)
        {
            int length = elements.Current.CopyTo(held.AsSpan(at + sizeof(int)));
            BinaryPrimitives.WriteInt32LittleEndian(held.AsSpan(at), length);
            at += sizeof(int) + length;
        }

        ListEditor list = context.Database.EditList(context.Database.Find(context.Args[1]));
        list.Remove(EndOf(move.PopsLeft), count);
        for (at = 0; at < heldBytes;)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(held.AsSpan(at));
            list.Push(EndOf(move.PushesLeft), held.AsSpan(at + sizeof(int), length));
            at += sizeof(int) + length;
        }

        ScratchArrays.Return(held);
    }

    /// <summary>A pop of all elements would delete a replica's list and its expiry, so a list that moves whole within itself is pushed to first.</summary>
    private static void Propagate(CommandContext context, in ListBatchMove move, long count, bool turnsWholeList)
    {
        if (!turnsWholeList)
        {
            context.PropagateInstead(EndOf(move.PopsLeft).PopCommand(), context.Args[1], count);
        }

        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        MovedElements elements = Moved(context, move, count, move.PushesInSourceOrder);
        for (long index = 0; elements.MoveNext(); index++)
        {
            if (index % PushElementsMax == 0)
            {
                context.PropagateInstead(2 + (int)Math.Min(count - index, PushElementsMax));
                context.PropagateArgument(move.PushesLeft ? "LPUSH"u8 : "RPUSH"u8);
                context.PropagateArgument(context.Args[2]);
            }

            context.PropagateArgument(elements.Current.AsBytes(scratch));
        }

        if (turnsWholeList)
        {
            context.PropagateInstead(EndOf(!move.PushesLeft).PopCommand(), context.Args[1], count);
        }
    }

    /// <summary>Enumerates a range of a list in either direction.</summary>
    private ref struct MovedElements
    {
        private readonly bool _isForward;
        private ListEnumerator _forward;
        private ListReverseEnumerator _backward;

        public MovedElements(ListView list, long first, long count, bool isForward)
        {
            _isForward = isForward;
            if (isForward)
            {
                _forward = list.Range(first, count);
            }
            else
            {
                _backward = list.Reverse(first + count - 1, count);
            }
        }

        public CollectionElement Current => _isForward ? _forward.Current : _backward.Current;

        public bool MoveNext() => _isForward ? _forward.MoveNext() : _backward.MoveNext();
    }

    private sealed class BlockedMove(ListBatchMove move) : BlockingCommandHandler
    {
        public override DataType Type => DataType.List;

        public override bool IsEnough(Database database, KeyValueEntry entry) => database.ReadList(entry).Count >= move.LengthMin;

        public override bool Serve(CommandContext context, ReadOnlySpan<byte> key) => TryAnswer(context, move);
    }
}
