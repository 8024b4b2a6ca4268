using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Routing;

/// <summary>
/// Requests that were sent and certainly not executed: because the node is the master no longer, though the router has not heard so yet, or because they belong to a transaction
/// that has not come to its EXEC. They go to the next master instead of back to the client; for that a copy of every request is kept until it is answered. Replies to what was sent
/// behind a refused one wait here, too.
/// </summary>
/// <param name="bytesMax">How much is kept of requests, and how much of replies. What does not fit is not taken back: its client reads the refusal.</param>
internal sealed class RefusedRequests(long bytesMax)
{
    /// <summary>The name of every known command ends within so many bytes of its request.</summary>
    private const int HeadBytes = 64;

    private readonly OutputBuffer _sent = new();
    private readonly OutputBuffer _answer = new();
    private readonly Queue<Parked> _inOrder = new();
    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private long _answersBytes;

    /// <summary>Length of the beginning of <see cref="_sent"/> that is answered and belongs to a transaction without its EXEC.</summary>
    private int _queuedBytes;

    private bool _lacksPart;

    /// <summary>How many entries of <see cref="_inOrder"/> precede a write that may have taken effect.</summary>
    private int _overtaken;

    /// <summary>Whether a part of the open transaction was too large to be kept.</summary>
    public bool LacksPart => _lacksPart;

    /// <summary>Whether nothing was refused.</summary>
    public bool IsEmpty => _inOrder.Count == 0;

    /// <summary>Whether the replies that wait take more room than they may.</summary>
    public bool IsFull => _answersBytes + _answer.Length > bytesMax;

    /// <summary>Whether a reply says that the node is a replica and did not execute the request, or ended its waiting for that reason.</summary>
    public static bool IsRefusal(ReadOnlySpan<byte> reply) => reply is [(byte)'-', ..]
        && (IsReadOnly(reply) || reply.StartsWith("-UNBLOCKED force unblock"u8) || (reply.StartsWith("-EXECABORT "u8) && reply.IndexOf("READONLY "u8) > 0));

    /// <summary>Keeps a copy of a request that is being sent. Returns its length; 0 when it is not kept.</summary>
    public int Keep(in Arguments request)
    {
        var before = _sent.Length;
        if (before + request.TotalLength > bytesMax)
            return 0;
        RequestWriter.Write(_sent, request);
        return (int)(_sent.Length - before);
    }

    /// <summary>The command of the oldest copy; empty if there is no copy.</summary>
    public string OldestCommand(int kept)
    {
        Span<byte> head = stackalloc byte[Math.Min(kept, HeadBytes)];
        var rest = head;
        foreach (var segment in _sent)
        {
            var length = Math.Min(segment.Length, rest.Length);
            segment.Span[..length].CopyTo(rest);
            rest = rest[length..];
            if (rest.IsEmpty)
                break;
        }

        return Encoding.Latin1.GetString(head).Split("\r\n") is [_, _, var name, _, ..] ? name : "";
    }

    /// <summary>A later write has or may have taken effect, so the requests that wait now must not be sent again.</summary>
    public void Overtake() => _overtaken = _inOrder.Count;

    /// <summary>The oldest copy is needed no longer.</summary>
    public void Forget(int kept) => _sent.Consume(kept);

    /// <summary>The oldest request is queued by the master until EXEC: should that never come to it, the copy is needed.</summary>
    /// <param name="kept">The length of the copy; 0: there is none, and the transaction cannot be told anew.</param>
    public void HoldForExec(int kept)
    {
        _queuedBytes += kept;
        _lacksPart |= kept == 0;
    }

    /// <summary>The transaction has ended.</summary>
    public void EndTransaction()
    {
        _sent.Consume(_queuedBytes);
        _queuedBytes = 0;
        _lacksPart = false;
    }

    /// <summary>The oldest request was not executed, nor was the transaction that it belongs to; they wait for the next master.</summary>
    public void Refuse(in PendingReply refused, long now, long? refusedSince)
    {
        ReturnTransaction(now, refusedSince);
        Return(refused.Kept, now, refusedSince, refused.WaitsUntil, isAnswered: refused.IsSwallowed);
    }

    /// <summary>The oldest request was lost with its connection. If it only reads, it waits for the next master; else nobody knows what became of it, and its copy is dropped.</summary>
    public bool ReturnIfReading(in PendingReply lost, long now)
    {
        var request = TakeOldest(lost.Kept);
        var reads = request.Count == 1 && ReadingCommands.Has(request[0][0]);
        if (reads)
            _inOrder.Enqueue(new Parked(new OwnedArguments(request[0]), null, now) { WasSent = true, IsRepeated = true, IsAnswered = lost.IsSwallowed });
        request.Clear();
        return reads;
    }

    /// <summary>What of a transaction was answered already waits for the next master. False if a part of it was too large to be kept.</summary>
    public bool ReturnTransaction(long now, long? refusedSince)
    {
        Return(_queuedBytes, now, refusedSince, waitsUntil: null, isAnswered: true);
        _queuedBytes = 0;
        return !_lacksPart;
    }

    /// <summary>A part of a reply to a request behind a refused one.</summary>
    public void AddToAnswer(ReadOnlySpan<byte> part) => _answer.Write(part);

    /// <summary>The connection ended in the middle of that reply.</summary>
    public void DropAnswer() => _answer.Clear();

    /// <summary>That reply is complete.</summary>
    public void EndAnswer(long now)
    {
        _answersBytes += _answer.Length;
        _inOrder.Enqueue(new Parked(null, _answer.ToArray(), now));
        _answer.Clear();
    }

    /// <summary>The connection has ended: what waits, in order. Copies of what was not answered are dropped, for it may have been executed.</summary>
    public Queue<Parked> TakeAll()
    {
        var all = new Queue<Parked>(_inOrder);
        _inOrder.Clear();
        _sent.Clear();
        _answer.Clear();
        _answersBytes = 0;
        _queuedBytes = 0;
        _lacksPart = false;
        all = RequestOrder.FailOvertaken(all, _overtaken);
        _overtaken = 0;
        return all;
    }

    /// <summary>By a node's own words: a script that has done its work may return an error of the same code.</summary>
    private static bool IsReadOnly(ReadOnlySpan<byte> reply) =>
        reply.StartsWith("-READONLY You can't write "u8) || reply.StartsWith("-READONLY This master "u8) || reply.StartsWith("-READONLY Can not run script "u8);

    private void Return(int kept, long now, long? refusedSince, long? waitsUntil, bool isAnswered)
    {
        var requests = TakeOldest(kept);
        for (var i = 0; i < requests.Count; i++)
            _inOrder.Enqueue(new Parked(new OwnedArguments(requests[i]), null, now) { WasSent = true, RefusedSince = refusedSince, WaitsUntil = waitsUntil, IsAnswered = isAnswered });
        requests.Clear();
    }

    /// <summary>Takes copies out, the oldest first.</summary>
    private RequestBatch TakeOldest(int kept)
    {
        _batch.Clear();
        if (kept == 0)
            return _batch;
        var bytes = new byte[kept];
        _sent.MoveFirstTo(bytes);
        _parser.Parse(bytes, 0, kept, _batch, out _);
        return _batch;
    }
}
