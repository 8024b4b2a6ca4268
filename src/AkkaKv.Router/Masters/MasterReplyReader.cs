using AkkaKv.Definitions;
using AkkaKv.Protocol;
using AkkaKv.Router.Results;

namespace AkkaKv.Router.Masters;

/// <summary>Reads what a master sends on one connection, and matches each reply to its request, which came from a client or from the router itself.</summary>
internal sealed class MasterReplyReader(MasterConnection connection, AwaitedReplies awaited)
{
    private readonly ReplyScanner _scanner = new();
    private readonly ByteBuffer _frame = new();
    private bool _collectsFrame;
    private int _ownCount;
    private int _ownFramesSeen;

    /// <summary>Whether the router waits for replies to requests of its own.</summary>
    public bool HasOwnRequests => _ownCount > 0;

    private AwaitedRequest? NextAwaited => awaited.NextRequest;

    private RecordedLink? Link => connection.Link;

    private LoopContext Loop => connection.Shard.Loop;

    /// <summary>Notes that the router has sent a request of its own.</summary>
    public void AwaitOwn(Action<RespValue>? onReply, int frames)
    {
        awaited.Enqueue(new AwaitedReply(null, onReply, frames));
        _ownCount++;
    }

    /// <summary>Reads the bytes from <paramref name="position"/> on, and returns the position of the first one that it has not consumed.</summary>
    public int Read(ReadOnlySpan<byte> bytes, int position)
    {
        while (position < bytes.Length && connection.State != ConnectionState.Closed)
        {
            if (NextAwaited is { Count: > 1 } group && !_scanner.InReply)
            {
                if (TryAnswerGroup(group, bytes, ref position))
                {
                    continue;
                }

                _scanner.Reset();
                awaited.SplitFirst();
            }

            var from = position;
            if (!_scanner.InReply)
            {
                _collectsFrame = NextAwaited is null || connection.MayBePush(bytes[from]);
            }

            var status = _scanner.Scan(bytes, ref position);
            if (status == ParseStatus.Error)
            {
                connection.Lose("its reply is malformed");
                break;
            }

            Take(bytes[from..position], isLast: status == ParseStatus.Ok);
            if (status != ParseStatus.Ok)
            {
                break;
            }
        }

        return position;
    }

    /// <summary>Ends the wait for all replies, after the connection has closed.</summary>
    public void LoseRequests()
    {
        _frame.Clear();
        _ownCount = 0;
        var lostLink = Link is { AwaitsWrite: true } ? new LostLink(connection, Link) : null;
        connection.Shard.Registration.HasEndedLinks |= Link is { Registration: not 0 };
        while (awaited.Count > 0)
        {
            awaited.SplitFirst();
            if (awaited.Dequeue().Request is not { } lost)
            {
                continue;
            }

            if (awaited.AnsweredCount == Link?.StuckRequest)
            {
                lost.HasBlockedMaster = true;
            }

            if (lostLink is null)
            {
                lost.Receiver.OnLost(lost);
            }
            else
            {
                lostLink.Add(awaited.AnsweredCount, lost);
            }
        }

        if (lostLink is { IsEmpty: false })
        {
            connection.Shard.LostLinks.Add(lostLink);
        }
    }

    /// <summary>
    /// Passes the master's replies for a group of pipelined requests to the client in one piece. Returns false and consumes no bytes unless the group is first
    /// in the client's queue and all its replies have arrived without an error or a push message.
    /// </summary>
    private bool TryAnswerGroup(AwaitedRequest group, ReadOnlySpan<byte> bytes, ref int position)
    {
        var client = group.Receiver;
        if (!client.IsNext(group))
        {
            return false;
        }

        var end = position;
        for (var i = 0; i < group.Count; i++)
        {
            var start = end;
            if (ShortFrameScanner.FindReplyEnd(bytes, start) is var found and not ShortFrameScanner.Unknown)
            {
                end = found;
            }
            else if (_scanner.Scan(bytes, ref end) != ParseStatus.Ok || bytes[start] is (byte)'-' or (byte)'>')
            {
                return false;
            }
        }

        awaited.Dequeue();
        client.OnGroupReplies(connection, group, bytes[position..end]);
        position = end;
        return true;
    }

    /// <summary>
    /// Whether an error takes the place of a reply that the next master may have. After <c>park-timeout</c> at a master without a successor, the error stands.
    /// </summary>
    private bool HidesResult(AwaitedRequest request, ErrorKind error) =>
        Link is { AwaitsWrite: true } && error == ErrorKind.WithheldByQuorum
        && (!connection.IsUsable || request.Blocks || Loop.NowMs - request.ArrivedAtMs < Loop.Limits.RetryTimeoutMs);

    private void Take(ReadOnlySpan<byte> piece, bool isLast)
    {
        if (!_collectsFrame)
        {
            Answer(piece, isLast);
            return;
        }

        _frame.Write(piece);
        if (!isLast)
        {
            return;
        }

        if (!connection.TryTakePush(_frame.Span))
        {
            if (NextAwaited is not null)
            {
                Answer(_frame.Span, isLast: true);
            }
            else
            {
                AnswerOwn(_frame.Span);
            }
        }

        _frame.Clear();
    }

    private void Answer(ReadOnlySpan<byte> piece, bool isLast)
    {
        var request = NextAwaited!;

        // An error is one line, which the scanner passes on whole.
        var error = isLast && _scanner.Type == (byte)'-' ? connection.Errors.Classify(ref piece) : ErrorKind.None;
        if (HidesResult(request, error))
        {
            connection.Close();
            return;
        }

        var isComplete = isLast && (--request.FramesLeft == 0 || _scanner.Type == (byte)'-');
        if (isComplete)
        {
            awaited.Dequeue();
        }

        request.Receiver.OnReply(connection, request, piece, isComplete, error);
    }

    private void AnswerOwn(ReadOnlySpan<byte> frame)
    {
        if (!awaited.TryPeek(out var own) || connection.Errors.Parse(frame) is not { } reply)
        {
            connection.Lose("it has sent an unexpected reply");
            return;
        }

        if (connection.WasReady && !connection.CarriesClients && ErrorSentences.IsProtocolError(reply))
        {
            connection.Lose($"it answers {reply.Text}");
            return;
        }

        if (!connection.WasReady && ErrorSentences.RefusesConnection(reply))
        {
            connection.OnRefused(reply.Text);
            return;
        }

        if (++_ownFramesSeen < own.Frames && !reply.IsError)
        {
            return;
        }

        awaited.Dequeue();
        (_ownFramesSeen, _ownCount) = (0, _ownCount - 1);
        own.OnReply?.Invoke(reply);
        connection.BecomeReadyIfAnswered();
    }
}
