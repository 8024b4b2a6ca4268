namespace AkkaKv.Network.Channels;

/// <summary>
/// Collects what the calling thread sends on channels until it is disposed, so that each connection encrypts and sends once. Nothing slow may run meanwhile.
/// </summary>
public sealed class ChannelSendBatch : IDisposable
{
    [ThreadStatic]
    private static ChannelSendBatch? _ofThread;

    private readonly Queue<ChannelMultiplexer> _unsent = new();
    private int _depth;
    private bool _keepsOrder;

    private ChannelSendBatch()
    {
    }

    /// <summary>Begins a batch, or joins the one that the thread has begun.</summary>
    /// <param name="keepsOrder">Whether output on different connections must leave in the order in which it was sent.</param>
    public static ChannelSendBatch Begin(bool keepsOrder)
    {
        var batch = _ofThread ??= new ChannelSendBatch();
        if (batch._depth++ == 0)
        {
            batch._keepsOrder = keepsOrder;
        }

        return batch;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (--_depth == 0)
        {
            Flush();
        }
    }

    /// <summary>Sends a connection's waiting frames at the end of the thread's batch; without one, at once.</summary>
    internal static void Send(ChannelMultiplexer multiplexer)
    {
        if (_ofThread is not { _depth: > 0 } batch)
        {
            multiplexer.Flush();
        }
        else if (!batch._unsent.Contains(multiplexer))
        {
            if (batch._keepsOrder)
            {
                batch.Flush();
            }

            batch._unsent.Enqueue(multiplexer);
        }
    }

    private void Flush()
    {
        while (_unsent.TryDequeue(out var multiplexer))
        {
            multiplexer.Flush();
        }
    }
}
