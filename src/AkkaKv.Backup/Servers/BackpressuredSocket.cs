using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>
/// A socket that receives only while its reader waits, so that a slow reader slows the sender down instead of buffering data. Used only on the job's event
/// loop.
/// </summary>
internal sealed class BackpressuredSocket(JobEventLoop loop, ConnectedSocket socket, TrafficCounters traffic) : RespClientConnection(socket, traffic)
{
    private readonly EventLoopConditionVariable _changed = new(loop);

    /// <summary>Whether a socket receive is in progress. While it is, only the network thread may touch the input buffer.</summary>
    private bool _isReceiving;
    private bool _hasEnded;

    /// <summary>The received bytes that have not been consumed yet. Valid until the next <see cref="ReceiveAsync"/>.</summary>
    public ArraySegment<byte> Input => _isReceiving ? ArraySegment<byte>.Empty : Unread;

    /// <summary>Takes the next reply; null if it is not complete yet.</summary>
    public RespValue? TakeReply() => !_isReceiving && TryReadReply(out var reply) ? reply : null;

    public void Consume(int count)
    {
        if (count > 0)
        {
            InputStart += count;
        }
    }

    /// <summary>Waits for more input. Returns null on success, or else the reason why no input arrived.</summary>
    public async Task<string?> ReceiveAsync(long silenceMaxMs, CancellationToken stop)
    {
        if (!_isReceiving)
        {
            _isReceiving = true;
            ReceiveMore();
        }

        while (_isReceiving && !_hasEnded)
        {
            var sent = Traffic.Sent;
            if (!await _changed.WaitAsync(silenceMaxMs, stop) && _isReceiving && (sent == Traffic.Sent || UnsentBytes == 0))
            {
                return $"no answer for {silenceMaxMs} ms";
            }
        }

        return _isReceiving ? EndReason : null;
    }

    protected override bool OnInput()
    {
        loop.Post(() =>
        {
            _isReceiving = false;
            _changed.Notify();
        });
        return false;
    }

    protected override void OnClosed() => loop.Post(() =>
    {
        _hasEnded = true;
        _changed.Notify();
    });
}
