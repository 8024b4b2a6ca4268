namespace AkkaKv.Actors.Remoting;

/// <summary>
/// While a batch is open, the heartbeat frames that this thread writes are buffered, and then sent in one packet per node: the hellos for a hundred shards wake
/// a peer only once. Nothing may block while it is open.
/// </summary>
internal readonly ref struct HeartbeatBatch
{
    [ThreadStatic]
    private static List<NodeAssociation>? _held;

    [ThreadStatic]
    private static bool _isOpen;

    private readonly bool _isOutermost;

    private HeartbeatBatch(bool isOutermost) => _isOutermost = isOutermost;

    /// <summary>Starts buffering the heartbeat frames that the calling thread writes, until the returned batch is disposed.</summary>
    public static HeartbeatBatch Open()
    {
        var batch = new HeartbeatBatch(isOutermost: !_isOpen);
        _isOpen = true;
        return batch;
    }

    /// <summary>Flushes a connection now or, if this thread is batching heartbeat frames, when the batch ends.</summary>
    public static void Flush(NodeAssociation connection)
    {
        if (_isOpen)
        {
            (_held ??= []).Add(connection);
        }
        else
        {
            connection.Flush();
        }
    }

    /// <summary>Ends the heartbeat batch and sends its buffered frames.</summary>
    public void Dispose()
    {
        if (!_isOutermost)
        {
            return;
        }

        _isOpen = false;
        while (_held is [.., var connection] held)
        {
            held.RemoveAt(held.Count - 1);
            connection.Flush();
        }
    }
}
