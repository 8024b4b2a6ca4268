namespace AkkaKv.Network;

/// <summary>
/// Tracks one connection's buffer memory and reports it to the node's counters, so that the node's total is exact even just after the connection closes. Output
/// that the socket accepts immediately is never reported, and so adds no overhead. Use it under the connection's lock.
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
    /// Like <see cref="Report"/>, but does nothing unless the node's counters already include buffer memory of this connection. That avoids counting memory
    /// that may be freed again right away.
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

    /// <summary>Marks the connection as closed. Its buffer memory counts as zero from now on, even if a thread still uses the buffers.</summary>
    public void End()
    {
        _hasEnded = true;
        Report();
    }
}
