using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Client;

/// <summary>
/// One request to another server, on a connection of its own: connects, logs in, sends, collects the replies and closes. Safe from any thread.
/// </summary>
internal sealed class RespCall : IReplyListener
{
    /// <summary>
    /// How many times per timeout period the connection's byte counters are checked for activity. A silent peer is therefore detected up to one check interval
    /// late.
    /// </summary>
    private const int SilenceChecks = 8;

    private readonly Lock _gate = new();
    private readonly IBackgroundWorkRunner _workers;
    private readonly RespRequest _request;
    private readonly Action<RespCallResult> _done;
    private readonly TrafficCounters _traffic;
    private readonly List<byte[]> _replies = [];
    private readonly Queue<string[]> _logins;
    private RespCallConnection? _connection;
    private IDisposable? _timer;
    private RespCallStage _stage;
    private int _preambleSent;
    private long _expectedSentBytes;
    private bool _isOver;

    private RespCall(IBackgroundWorkRunner workers, RespRequest request, Action<RespCallResult> done)
    {
        (_workers, _request, _done) = (workers, request, done);
        _logins = new(request.Logins);
        _traffic = new TrafficCounters(request.Traffic);
    }

    /// <summary>
    /// Starts a request to another server. <paramref name="done"/> is called exactly once, on any thread, after the connection has been closed.
    /// </summary>
    public static RespCall Start(INetwork network, IBackgroundWorkRunner workers, RespRequest request, Action<RespCallResult> done)
    {
        var call = new RespCall(workers, request, done);
        if (request.TimeoutKind == RequestTimeoutScope.WholeCall)
        {
            call.SetTimer(request.Timeout, call.TimeOut);
        }

        network.Connect(request.Target, call.OnConnected);
        return call;
    }

    /// <summary>Aborts the request to the other server. Commands that were not sent yet never will be.</summary>
    public void Cancel() => End(null);

    void IReplyListener.OnReply(byte[] reply)
    {
        OutputBuffer? next = null;
        RespCallConnection? connection;
        lock (_gate)
        {
            if (_isOver || _stage is RespCallStage.Refused or RespCallStage.Answered)
            {
                return;
            }

            connection = _connection;
            if (reply[0] != '-')
            {
                _logins.Clear();
            }

            if (_stage == RespCallStage.Preamble && (reply[0] != '-' || _logins.Count > 0))
            {
                next = TakeNextOutput();
            }
            else if (!IsLast(reply))
            {
                return;
            }
        }

        if (next is null)
        {
            End(null);
        }
        else
        {
            connection?.Send(next);
        }
    }

    void IReplyListener.OnClosed() => End(null);

    /// <summary>
    /// Stores a reply from the other server. Returns true if the call is now over, because all expected replies have arrived or a setup command was refused.
    /// </summary>
    private bool IsLast(byte[] reply)
    {
        _replies.Add(reply);
        if (_stage == RespCallStage.Preamble)
        {
            _stage = RespCallStage.Refused;
        }
        else if (_replies.Count == _request.ReplyCount)
        {
            _stage = RespCallStage.Answered;
        }

        return _stage is RespCallStage.Refused or RespCallStage.Answered;
    }

    private void OnConnected(ConnectResult result)
    {
        if (!result.IsConnected)
        {
            End(result.Error);
            return;
        }

        RespCallConnection connection;
        OutputBuffer first;
        lock (_gate)
        {
            if (_isOver)
            {
                result.Socket.Dispose();
                return;
            }

            _connection = connection = new RespCallConnection(result.Socket, _traffic, _request.LineLengthMax, this);
            first = TakeNextOutput();
        }

        connection.Introduce(_request.Proof);

        // Send the request before starting the timeout timer and the receive. If the peer has already closed the connection, or a short timeout expires on a
        // busy machine, the error is then reported as a receive failure and not as a send failure.
        connection.Send(first);
        if (_request.TimeoutKind == RequestTimeoutScope.AfterConnecting)
        {
            SetTimer(_request.Timeout, TimeOut);
        }
        else if (_request.TimeoutKind == RequestTimeoutScope.Silence)
        {
            WatchSilence(bytes: 0, silentFor: TimeSpan.Zero);
        }

        connection.StartReceiving();
    }

    /// <summary>
    /// Returns the next bytes to send to the other server. The call's stage is advanced before they are sent, so a call that is aborted in between is never
    /// wrongly reported as not sent.
    /// </summary>
    private OutputBuffer TakeNextOutput()
    {
        var output = new OutputBuffer();
        _stage = _logins.Count > 0 || _preambleSent < _request.Preamble.Count ? RespCallStage.Preamble : RespCallStage.Sending;
        if (_stage == RespCallStage.Preamble)
        {
            RequestWriter.Write(output, _logins.TryDequeue(out var login) ? login : _request.Preamble[_preambleSent++]);
        }
        else
        {
            _request.Commands.MoveTo(output);
        }

        _expectedSentBytes += output.Length;
        return output;
    }

    private void WatchSilence(long bytes, TimeSpan silentFor)
    {
        var interval = TimeSpan.FromMilliseconds(Math.Ceiling(_request.Timeout.TotalMilliseconds / SilenceChecks));
        SetTimer(interval, () =>
        {
            var now = _traffic.Sent + _traffic.Received;
            if (now != bytes)
            {
                WatchSilence(now, TimeSpan.Zero);
            }
            else if (silentFor + interval < _request.Timeout)
            {
                WatchSilence(bytes, silentFor + interval);
            }
            else
            {
                TimeOut();
            }
        });
    }

    private void SetTimer(TimeSpan delay, Action elapsed)
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                _timer = _workers.RunAfter(delay, elapsed);
            }
        }
    }

    private void TimeOut() => End(new TimeoutException());

    private void End(Exception? error)
    {
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }

            _isOver = true;
            if (_stage == RespCallStage.Sending && _traffic.Sent >= _expectedSentBytes)
            {
                _stage = RespCallStage.Receiving;
            }
        }

        _timer?.Dispose();
        _connection?.Close();
        _request.Commands.Clear();
        _done(new RespCallResult(_stage, _replies, error));
    }
}
