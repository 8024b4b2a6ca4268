using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Routing.Shards;

/// <summary>
/// The common path of a client with several shards: plain requests go straight to the shared connections, and short replies come straight back, without the sessions at those shards. All that is
/// kept is their order and a copy of each.
/// </summary>
/// <remarks>
/// It decides nothing. Before anything else happens to the client, be it another kind of request, an error, a part of a reply or news of a master, <see cref="HandOver"/> gives what is under way to
/// the sessions as if they had sent it. So while requests are here, the client is owed no other reply.
/// </remarks>
/// <param name="replies">What the client reads.</param>
/// <param name="effects">The sockets.</param>
/// <param name="limits">How much is kept of requests.</param>
internal sealed class DirectRequests(ShardedReplies replies, IShardEffects effects, RouterLimits limits)
{
    private readonly Queue<Sent> _order = new();
    private readonly OutputBuffer _copies = new();
    private readonly List<ShardLane> _unflushed = [];
    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();

    /// <summary>The client is owed no reply from here.</summary>
    public bool IsEmpty => _order.Count == 0;

    /// <summary>Takes a plain request, which leaves with <see cref="Flush"/>. False: it needs the session of its shard, and nothing was done.</summary>
    /// <param name="lane">The shard that has its keys.</param>
    /// <param name="request">The request.</param>
    /// <param name="use">What holds for its command.</param>
    /// <param name="isPipelined">It came together with the one before it.</param>
    /// <param name="now">The time.</param>
    public bool TrySend(ShardLane lane, in Arguments request, SharedUse use, bool isPipelined, long now)
    {
        var raw = request.Raw;
        if (raw.IsEmpty || !replies.AreAllSent || lane.Direct.Count >= ConnectionSwitch.RequestsMax || _copies.Length + raw.Length > limits.RefusedBytesMax
            || SharedCommands.Of(request, use) == SharedUse.None)
            return false;
        if (lane.Direct.Unsent == 0)
        {
            if (lane.IsLate || !lane.Session.TryBypass(now))
                return false;
            _unflushed.Add(lane);
        }

        lane.Direct.Requests.Write(raw);
        lane.Direct.Unsent++;
        lane.Direct.Count++;
        _copies.Write(raw);
        _order.Enqueue(new Sent(lane, raw.Length, use, isPipelined));
        return true;
    }

    /// <summary>Gives the shared connections what was written.</summary>
    public void Flush()
    {
        while (_unflushed is [.., var lane])
        {
            _unflushed.RemoveAt(_unflushed.Count - 1);
            var count = lane.Direct.Unsent;
            lane.Direct.Unsent = 0;
            effects.SendShared(lane.Shard, lane.Direct.Requests, count);
        }
    }

    /// <summary>Takes the short replies at the beginning of what a shard has sent, and gives the client those whose turn it is. Returns their length.</summary>
    public int Take(ShardLane lane, ReadOnlySpan<byte> bytes)
    {
        var taken = 0;
        while (lane.Direct.Lengths.Count < lane.Direct.Count && ShortReply.LengthAt(bytes[taken..]) is > 0 and var length)
        {
            lane.Direct.Lengths.Enqueue(length);
            taken += length;
        }

        lane.Direct.Replies.Write(bytes[..taken]);
        WriteInOrder();
        return taken;
    }

    /// <summary>From now on the sessions await what is under way.</summary>
    public void HandOver(long now)
    {
        if (IsEmpty)
            return;
        Flush();
        var length = (int)_copies.Length;
        var copies = ArrayPool<byte>.Shared.Rent(length);
        _copies.MoveFirstTo(copies.AsSpan(0, length));
        _parser.Parse(copies, 0, length, _batch, out _);
        for (var i = 0; _order.TryDequeue(out var sent); i++)
            HandOver(sent, _batch[i], now);
        _batch.Clear();
        ArrayPool<byte>.Shared.Return(copies);
    }

    private void HandOver(in Sent sent, in Arguments request, long now)
    {
        var lane = sent.Lane;
        var answer = replies.Expect();
        answer.Begin(isMuted: false);
        answer.ComesSoonFrom = sent.IsPipelined ? lane : null;
        lane.Direct.Count--;
        if (lane.Direct.Lengths.TryDequeue(out var length))
        {
            answer.EndWith(lane.Direct.Replies, length);
            return;
        }

        lane.Awaited.Enqueue((answer, 0, null));
        lane.Session.Adopt(request, sent.Use, now);
    }

    /// <summary>A pipeline is answered in one piece, as in <see cref="ShardedReplies.Send"/>.</summary>
    private void WriteInOrder()
    {
        var (copied, isDue) = (0L, false);
        while (_order.TryPeek(out var next))
        {
            isDue |= copied > 0 && !next.IsPipelined;
            if (!next.Lane.Direct.Lengths.TryDequeue(out var length))
                break;
            _order.Dequeue();
            next.Lane.Direct.Count--;
            next.Lane.Direct.Replies.MoveFirstTo(replies.ToClient, length);
            copied += next.Length;
        }

        _copies.Consume(copied);
        if (copied > 0 && (isDue || IsEmpty || replies.ToClient.Length >= ShardedReplies.GatheredMax))
            effects.SendToClient(replies.ToClient);
    }

    private readonly record struct Sent(ShardLane Lane, int Length, SharedUse Use, bool IsPipelined);
}
