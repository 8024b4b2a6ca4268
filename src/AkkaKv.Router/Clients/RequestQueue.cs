using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>A client's requests from their arrival until their replies have left, in order, and the memory that they hold.</summary>
internal sealed class RequestQueue(RequestPool pool)
{
    /// <summary>The request whose reply the client gets next.</summary>
    public RoutedRequest? Head { get; private set; }

    public RoutedRequest? Tail { get; private set; }

    /// <summary>The client's first request that the router has yet to send, or must send again, to a master.</summary>
    public RoutedRequest? NextToSend { get; set; }

    public int Count { get; private set; }

    public long RequestBytes { get; private set; }

    /// <summary>Bytes of replies and push messages that wait behind earlier requests.</summary>
    public long ReplyBytes { get; private set; }

    public void Add(RoutedRequest request)
    {
        if (Tail is null)
        {
            Head = request;
        }
        else
        {
            Tail.Next = request;
        }

        Tail = request;
        NextToSend ??= request;
        Count += request.Count;
        RequestBytes += request.HeldBytes;
    }

    /// <summary>
    /// Turns a <see cref="PipelinedRequestGroup"/> into ordinary requests, each with the group's state and its own slot. The group's object is reused for the
    /// first one. Does nothing to an ordinary request.
    /// </summary>
    public void Split(RoutedRequest group)
    {
        var (behind, lacksSlots) = (group.Next, group.LacksSlot);
        if (group.Count > 1)
        {
            InsertMembers(group);
        }

        for (var member = group; lacksSlots && member != behind; member = member.Next!)
        {
            pool.AssignSlots(member);
        }
    }

    /// <summary>Gives every request its slot, before any is routed by another map or repeated. None may be in flight.</summary>
    public void AssignMissingSlots()
    {
        for (var request = Head; request is not null; request = request.Next)
        {
            if (request.LacksSlot)
            {
                Split(request);
            }
        }
    }

    public void RemoveHead()
    {
        var head = Head!;
        Head = head.Next;
        if (Head is null)
        {
            Tail = null;
        }

        if (NextToSend == head)
        {
            NextToSend = Head;
        }

        Release(head);
    }

    /// <summary>Drops a request and all later requests from the client's queue. None of the dropped requests may be in flight.</summary>
    public void RemoveFrom(RoutedRequest? first)
    {
        if (first is null)
        {
            return;
        }

        RoutedRequest? last = null;
        for (var request = Head; request != first; request = request.Next)
        {
            last = request ?? throw new InvalidOperationException("The request is not in the queue.");
        }

        if (last is null)
        {
            Head = null;
        }
        else
        {
            last.Next = null;
        }

        Tail = last;
        while (first is not null)
        {
            var next = first.Next;
            if (NextToSend == first)
            {
                NextToSend = null;
            }

            Release(first);
            first = next;
        }
    }

    public void AddReply(RoutedRequest request, ReadOnlySpan<byte> bytes)
    {
        request.Reply.Write(bytes);
        ReplyBytes += bytes.Length;
    }

    public void ClearReply(RoutedRequest request)
    {
        ReplyBytes -= request.Reply.Length;
        request.Reply.Clear();
        request.Error = ErrorKind.None;
    }

    public void AddPush(RoutedRequest request, ReadOnlySpan<byte> bytes)
    {
        (request.EnsureDetails().Pushes ??= new ByteBuffer()).Write(bytes);
        ReplyBytes += bytes.Length;
    }

    /// <summary>Counts the memory of a per-shard sub-request, which may be much larger than the client's request.</summary>
    public void CountPart(RoutedRequest part) => RequestBytes += part.Details!.CountedBytes = part.Bytes.Length;

    public void ReleasePart(RoutedRequest part)
    {
        RequestBytes -= part.Details!.CountedBytes;
        ClearReply(part);
        pool.Return(part);
    }

    public int CountUnsent()
    {
        var count = 0;
        for (var request = NextToSend; request is not null; request = request.Next)
        {
            count += request.State == RequestState.Unsent ? request.Count : 0;
        }

        return count;
    }

    private void Release(RoutedRequest request)
    {
        Count -= request.Count;
        RequestBytes -= request.HeldBytes;
        ReplyBytes -= request.Reply.Length;
        if (request.Details is { } details)
        {
            ReplyBytes -= details.Pushes?.Length ?? 0;
            details.Pushes?.Clear();
            details.Parts?.ForEach(ReleasePart);
        }

        pool.Return(request);
    }

    private void InsertMembers(RoutedRequest group)
    {
        var (members, last, behind) = (pool.ParseAll(group), group, group.Next);
        for (var i = 1; i < members.Count; i++)
        {
            last = last.Next = pool.Take(members[i], hasSlots: false);
            (last.State, last.ShardRoute, last.IsPlanned, last.FramesLeft, last.ArrivedAtNanoseconds) = (group.State, group.ShardRoute, group.IsPlanned,
                group.FramesLeft,
                group.ArrivedAtNanoseconds);
            RequestBytes += last.Bytes.Length;
        }

        last.Next = behind;
        if (Tail == group)
        {
            Tail = last;
        }

        (group.Command, group.Count) = (RoutedCommand.Of(members[0]), 1);
        group.Bytes.Truncate(members[0].Raw.Length);
    }
}
