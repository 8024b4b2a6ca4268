namespace AkkaKv.Actors.Remoting;

/// <summary>
/// While a batch is open, the direct frames that this thread writes are buffered, and then sent in one packet per node: the hellos for a hundred shards wake
/// a peer only once. Nothing may block while it is open.
/// </summary>
internal readonly ref struct DirectFrameBatch
{
    [ThreadStatic]
    private static List<NodeAssociation>? _held;

    [ThreadStatic]
    private static bool _isOpen;

    private readonly bool _isOutermost;

    private DirectFrameBatch(bool isOutermost) => _isOutermost = isOutermost;

    /// <summary>Starts buffering the direct frames that the calling thread writes, until the returned batch is disposed.</summary>
    public static DirectFrameBatch Open()
    {
        var batch = new DirectFrameBatch(isOutermost: !_isOpen);
        _isOpen = true;
        return batch;
    }

    /// <summary>Flushes a connection now or, if this thread is batching direct frames, when the batch ends.</summary>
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

    /// <summary>Ends the batch and sends its buffered frames.</summary>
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
