using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Routing;

/// <summary>Reads what a client's master sends: finds the request that each reply is for, and gives the client what it is to see.</summary>
/// <param name="session">The client.</param>
/// <param name="client">What it gets.</param>
/// <param name="forwarder">Knows whether there are replies at all.</param>
/// <param name="inFlight">What the master has still to answer.</param>
/// <param name="introduction">What the master was told about the client.</param>
/// <param name="memory">Takes note of what the master has accepted.</param>
/// <param name="sharing">Which way requests go.</param>
internal sealed class ReplyReader(
    RouterSession session, ClientOutput client, RequestForwarder forwarder, InFlightRequests inFlight, Introduction introduction, SessionMemory memory, ClientSharing sharing)
{
    /// <summary>A client that gets longer replies had better get them alone.</summary>
    private const int SharedReplyBytesMax = 16 * 1024;

    /// <summary>The words of <c>HELLO 3 AUTH user password</c>.</summary>
    private const int HelloWithLogin = 5;

    private readonly ReplyScanner _scanner = new();
    private long _replyBytes;
    private bool _swallowing;

    /// <summary>A part of a reply or a message has come.</summary>
    public bool IsInside => _scanner.InReply;

    /// <summary>That part is one of a message.</summary>
    public bool IsInMessage => _scanner.InReply && (_scanner.Type == (byte)'>' || inFlight.IsStreaming);

    /// <summary>The connection has ended.</summary>
    public void Reset()
    {
        _scanner.Reset();
        _replyBytes = 0;
        inFlight.DropHeldAnswer();
    }

    /// <summary>Takes what has come; returns how many bytes were taken. The rest must come again with more behind it.</summary>
    public int Take(ReadOnlySpan<byte> bytes, long now)
    {
        var position = 0;
        while (position < bytes.Length)
        {
            if (forwarder.GetsData && inFlight.IsStreaming)
            {
                client.Bytes.Write(bytes[position..]);
                return bytes.Length;
            }
            var start = position;
            if (!_scanner.InReply)
                Begin(bytes[start]);
            var status = _scanner.Scan(bytes, ref position);
            var reply = bytes[start..position];
            if (status == ParseStatus.Ok && _scanner.Type != (byte)'>' && inFlight.TakeBackIfRefused(reply, now) is var refusal and not Refusal.None)
            {
                _replyBytes = 0;
                if (refusal == Refusal.TakenBack)
                    session.LeaveRefusing();
                else
                    session.End();
                if (session.HasEnded)
                    return bytes.Length;
                continue;
            }
            var isHeld = !_swallowing && inFlight.IsAnyRefused && _scanner.Type != (byte)'>';
            if (isHeld)
                inFlight.HoldAnswer(reply);
            else if (!_swallowing)
                client.Bytes.Write(reply);
            _replyBytes += reply.Length;
            if (status == ParseStatus.Ok)
            {
                if (_replyBytes > SharedReplyBytesMax)
                    sharing.Withdraw();
                _replyBytes = 0;
                if (isHeld)
                    inFlight.EndHeldAnswer(now);
                else if (!_swallowing)
                    client.End(_scanner.Type == (byte)'>' || inFlight.IsStreaming);
                client.IsInReply = false;
                if (End(reply))
                    continue;
                session.End();
                return bytes.Length;
            }
            client.IsInReply |= position > start && !_swallowing && !isHeld;
            if (status == ParseStatus.Error || inFlight.IsFull)
                session.Disconnect();
            break;
        }
        return position;
    }

    private void Begin(byte type) =>
        _swallowing = type == (byte)'>'
            ? introduction.TakesMessage
            : inFlight.Expected.TryPeek(out var expected) ? expected.IsSwallowed : introduction.TakesMessage;

    /// <summary>A reply is complete. Returns false when the client's connection must end by it.</summary>
    private bool End(ReadOnlySpan<byte> lastPart)
    {
        if (_scanner.Type == (byte)'>')
        {
            if (_swallowing)
            {
                introduction.Confirmed();
                session.ContinueIntroduced();
            }
            return true;
        }
        if (!inFlight.Expected.TryPeek(out var expected))
        {
            // Where only confirmations of subscriptions are due, this is a refusal.
            return !introduction.TakesMessage;
        }
        if (expected.Kind == RequestKind.Stream)
            return true;
        inFlight.Expected.Dequeue();
        var isError = _scanner.Type is (byte)'-' or (byte)'!';
        if (expected.Kind == RequestKind.Introduce)
        {
            introduction.Named(!isError);
            session.LeaveWhenAnswered();
            return !isError || !memory.KnowsId;
        }
        if (expected.IsIntroduction)
        {
            introduction.Accepted();
            if (isError)
                return false;
            session.ContinueIntroduced();
            session.LeaveWhenAnswered();
            return true;
        }
        if (isError)
            sharing.Restart();
        else
            sharing.Accepted();
        if (isError ? !RequestOrder.SaysNotExecuted(lastPart) : expected.Kind != RequestKind.Execute || !_scanner.IsNull)
            inFlight.NoteExecution(expected);
        inFlight.Answered(expected, isError);
        if (!isError)
            Remember(expected);
        else if (expected.Kind == RequestKind.Hello && !TakeRefusedHello(expected.Request!.View, lastPart))
            return false;
        if (expected.Kind is RequestKind.Execute or RequestKind.Discard)
            memory.EndTransaction(isExecuted: _scanner.Type == (byte)'*' && !_scanner.IsNull);
        session.LeaveWhenAnswered();
        return true;
    }

    /// <summary>False if nobody knows as whom the client goes on: a right password in HELLO holds, though a mistake behind it is all that the reply speaks of.</summary>
    private bool TakeRefusedHello(in Arguments hello, ReadOnlySpan<byte> error)
    {
        memory.HelloRefused();
        return hello.Count <= HelloWithLogin || !error.StartsWith("-ERR "u8);
    }

    private void Remember(in PendingReply accepted)
    {
        if (accepted.Request is not { } request)
            memory.Accepted(accepted.Kind);
        else if (accepted.Transaction != 0 && accepted.Kind != RequestKind.Reset)
            memory.Queue(accepted.Kind, request);
        else
            memory.Remember(accepted.Kind, request);
    }
}
