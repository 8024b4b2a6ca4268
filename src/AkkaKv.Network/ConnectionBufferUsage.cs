namespace AkkaKv.Network;

/// <summary>
/// The buffer memory of one connection, reported to the node's counters so that their sum is always exact, even just after a close. Output that the network
/// takes at once is never reported, and costs nothing. Use it under the connection's lock.
/// </summary>
internal struct ConnectionBufferUsage(TrafficCounters counters)
{
    private TrafficCounters _counters = counters;
    private long _reported;
    private bool _hasEnded;

    /// <summary>Received bytes that wait to be processed.</summary>
    public int Input;

    /// <summary>Memory of the output that is being sent.</summary>
    public long Sending;

    /// <summary>Memory of the output that is queued behind the current send.</summary>
    public long Queued;

    /// <summary>Reports the connection's current buffer memory to the node's counters.</summary>
    public void Report()
    {
        var held = _hasEnded ? 0 : Input + Sending + Queued;
        if (held == _reported)
        {
            return;
        }

        _counters.AddHeld(held - _reported);
        _reported = held;
    }

    /// <summary>
    /// Updates the node's buffer memory counters like <see cref="Report"/>, but only if this connection already has memory counted. Memory that is not counted
    /// yet may be freed before it needs counting.
    /// </summary>
    public void ReportIfCounted()
    {
        if (_reported > 0)
        {
            Report();
        }
    }

    /// <summary>Transfers this connection's counted buffer memory from its current traffic counters to the given ones.</summary>
    public void Move(TrafficCounters other)
    {
        var told = _reported;
        _counters.AddHeld(-told);
        _reported = 0;
        _counters = other;
        if (told > 0)
        {
            Report();
        }
    }

    /// <summary>Marks the connection as closed. It counts as holding nothing, even if a thread still uses its buffers.</summary>
    public void End()
    {
        _hasEnded = true;
        Report();
    }
}
