namespace AkkaKv.Network;

/// <summary>Bytes that passed the sockets of a node. Counted from many threads.</summary>
/// <param name="whole">Parent counters that also count these bytes, if any.</param>
public sealed class TrafficCounters(TrafficCounters? whole = null)
{
    private long _received;
    private long _sent;
    private long _receives;
    private long _sends;
    private long _held;

    /// <summary>Bytes received so far.</summary>
    public long Received => Volatile.Read(ref _received);

    /// <summary>Bytes sent so far.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>The number of receives that returned data.</summary>
    public long Receives => Volatile.Read(ref _receives);

    /// <summary>The number of socket send operations so far.</summary>
    public long Sends => Volatile.Read(ref _sends);

    /// <summary>
    /// Bytes in the connections' buffers now: incomplete or unexecuted requests, and unsent output. Buffers that a connection needs only while a thread serves
    /// it are not counted.
    /// </summary>
    public long Held => Volatile.Read(ref _held);

    /// <summary>Adds to the bytes held in connection buffers; a negative number subtracts.</summary>
    public void AddHeld(long bytes)
    {
        Interlocked.Add(ref _held, bytes);
        whole?.AddHeld(bytes);
    }

    /// <summary>Counts one receive and its bytes.</summary>
    public void AddReceived(int bytes)
    {
        Interlocked.Add(ref _received, bytes);
        Interlocked.Increment(ref _receives);
        whole?.AddReceived(bytes);
    }

    /// <summary>Counts one send and its bytes.</summary>
    public void AddSent(int bytes)
    {
        Interlocked.Add(ref _sent, bytes);
        Interlocked.Increment(ref _sends);
        whole?.AddSent(bytes);
    }
}
