using System.Runtime.InteropServices;
using AkkaKv.Protocol;

namespace AkkaKv.Routing.Shards;

/// <summary>What a client behind the router of several shards reads: the replies of all in the order of its requests, with messages between them, and never inside of one.</summary>
/// <param name="session">The client.</param>
internal sealed class ShardedReplies(ShardedSession session)
{
    /// <summary>So much is worth a packet of its own.</summary>
    public const int GatheredMax = 8 * 1024;

    private readonly Queue<PendingAnswer> _order = new();
    private readonly Stack<PendingAnswer> _unused = new();
    private readonly OutputBuffer _messages = new();
    private bool _isPartSent;
    private bool _isDue;

    /// <summary>What can be sent now.</summary>
    public OutputBuffer ToClient { get; } = new();

    /// <summary>The client is owed no reply.</summary>
    public bool AreAllSent => _order.Count == 0;

    /// <summary>The answer that has to come before anything else is sent to a shard; null: nothing has to wait.</summary>
    public PendingAnswer? Awaited { get; set; }

    /// <summary>The client has read that it listens to something.</summary>
    public bool IsListening { get; set; }

    /// <summary>The next request's answer, which is still to be begun.</summary>
    public PendingAnswer Expect()
    {
        if (!_unused.TryPop(out var answer))
            answer = new PendingAnswer();
        _order.Enqueue(answer);
        return answer;
    }

    /// <summary>
    /// Sends the client what is there, unless the rest of its pipeline is about to come. A single server answers a pipeline in one piece; a piece for each shard would cost both sides
    /// as many system calls.
    /// </summary>
    public void Send(IShardEffects effects)
    {
        if (ToClient.IsEmpty || (!_isDue && ToClient.Length < GatheredMax && _order.TryPeek(out var next) && next.ComesSoonFrom is { IsPrompt: true }))
            return;
        _isDue = false;
        effects.SendToClient(ToClient);
    }

    /// <summary>The client gets no more replies.</summary>
    public void Clear() => _order.Clear();

    /// <summary>Bytes of a shard for the client: whole replies and messages, and perhaps the beginning of another one.</summary>
    public void Take(ShardLane lane, OutputBuffer bytes)
    {
        var ends = CollectionsMarshal.AsSpan(lane.Ends);
        long taken = TakeShortReplies(lane, bytes.First.Span, ref ends);
        bytes.Consume(taken);
        WriteInOrder();
        foreach (var (at, isMessage) in ends)
        {
            if (isMessage)
                TakeMessage(lane, bytes, at - taken, isWhole: true);
            else
                TakeReply(lane, bytes, at - taken, isWhole: true);
            taken = at;
        }

        lane.Ends.Clear();
        if (bytes.IsEmpty)
            return;
        if (lane.Session.IsInMessage)
            TakeMessage(lane, bytes, bytes.Length, isWhole: false);
        else
            TakeReply(lane, bytes, bytes.Length, isWhole: false);
    }

    /// <summary>Most replies are short, no errors, and passed on as they are. Takes those at the beginning, and returns their length.</summary>
    private static int TakeShortReplies(ShardLane lane, ReadOnlySpan<byte> bytes, ref Span<ReplyEnd> ends)
    {
        var taken = 0;
        while (!lane.IsInReply && ends is [(var at, false), ..] && at > taken && at <= Math.Min(bytes.Length, taken + PendingAnswer.ShortMax) && bytes[taken] != '-'
            && lane.Awaited.TryPeek(out var awaited) && awaited is { Sent: null, Answer.IsPlain: true })
        {
            lane.Awaited.Dequeue();
            awaited.Answer.EndShort(bytes[taken..(int)at]);
            taken = (int)at;
            ends = ends[1..];
        }

        return taken;
    }

    private void TakeReply(ShardLane lane, OutputBuffer bytes, long length, bool isWhole)
    {
        if (!lane.Awaited.TryPeek(out var awaited))
        {
            // That a subscription is refused every shard says; the client has asked once.
            Move(bytes, length, ToClient);
            if (lane.Shard != session.HomeShard)
                ToClient.Truncate(ToClient.Length - length);
            return;
        }

        var (answer, part, sent) = awaited;
        var isBeginning = !lane.IsInReply;
        lane.IsInReply = !isWhole;
        if (isBeginning && isWhole && MovedRequests.IsRedirection(bytes))
        {
            bytes.Consume(length);
            lane.Awaited.Dequeue();
            session.OnMoved(lane.Shard, sent, answer, part);
            return;
        }

        var isNext = _order.TryPeek(out var next) && next == answer && !answer.IsJoined && !answer.IsMuted;
        Move(bytes, length, answer.IsJoined ? lane.Part : isNext ? ToClient : answer.Early);
        if (isNext)
            _isPartSent = !isWhole;
        if (!isWhole)
            return;
        lane.Awaited.Dequeue();
        if (sent is not null)
            session.Moved.Forget(lane.Shard);
        if (answer.IsJoined)
        {
            answer.EndPart(part, lane.Part.ToArray());
            lane.Part.Clear();
        }
        else
        {
            answer.End();
        }

        if (answer.IsComplete)
            WriteInOrder();
    }

    private void TakeMessage(ShardLane lane, OutputBuffer bytes, long length, bool isWhole)
    {
        Move(bytes, length, lane.Message);
        if (!isWhole)
            return;
        var kind = ShardMessage.KindOf(lane.Message.First.Span);
        if (kind == ShardMessageKind.Reply && lane.Awaited.Count > 0)
            TakeReply(lane, lane.Message, lane.Message.Length, isWhole: true);
        else if (lane.Shard != session.HomeShard && kind is ShardMessageKind.Confirmation or ShardMessageKind.Reply)
            lane.Message.Clear(); // Each shard confirms a subscription, or refuses it; the client has asked once.
        else if (lane.Shard != session.HomeShard && kind == ShardMessageKind.Published && !IsListening)
            lane.Message.Clear(); // With RESP2 a client takes it for the confirmation that it waits for.
        else if (kind == ShardMessageKind.ShardConfirmation && session.Channels.Takes(lane, lane.Message))
            lane.Message.Clear();
        else
            PassOn(lane.Message, kind);
    }

    private void PassOn(OutputBuffer message, ShardMessageKind kind)
    {
        if (kind == ShardMessageKind.Confirmation)
            IsListening = !message.First.Span.EndsWith(":0\r\n"u8);
        message.MoveTo(_isPartSent ? _messages : ToClient);
        _isDue = true;
    }

    /// <summary>The answers whose turn it is, and the beginning of the next one.</summary>
    public void WriteInOrder()
    {
        while (_order.TryPeek(out var answer))
        {
            if (answer is { HasEarly: true, IsMuted: true })
                answer.Early.Clear();
            else if (answer.HasEarly)
            {
                _isPartSent = !answer.IsComplete;
                answer.Early.MoveJoinedTo(ToClient);
            }

            if (!answer.IsComplete)
                return;
            ToClient.Write(answer.Short);
            _isPartSent = false;
            _order.Dequeue();
            _unused.Push(answer);
            _isDue |= !_order.TryPeek(out var next) || next.ComesSoonFrom is null;
            if (!_messages.IsEmpty)
                _messages.MoveTo(ToClient);
            if (Awaited == answer)
                Awaited = null;
        }
    }

    private static void Move(OutputBuffer from, long length, OutputBuffer to)
    {
        if (length == from.Length)
            from.MoveJoinedTo(to);
        else
            from.MoveFirstTo(to, length);
    }
}
