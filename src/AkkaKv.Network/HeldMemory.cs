namespace AkkaKv.Network;

/// <summary>The buffer memory of one connection, reported to the node's counters so that their sum is always exact, even just after a close. Output that the network takes at once is never reported, and costs nothing. Use it under the connection's lock.</summary>
internal struct HeldMemory(TrafficCounters counters)
{
    private TrafficCounters _counters = counters;
    private long _told;
    private bool _hasEnded;

    /// <summary>Received bytes that wait to be processed.</summary>
    public int Input;

    /// <summary>Memory of the output that is being sent.</summary>
    public long Sending;

    /// <summary>Memory of the output that is queued behind the current send.</summary>
    public long Queued;

    /// <summary>Reports the current total to the counters.</summary>
    public void Tell()
    {
        var held = _hasEnded ? 0 : Input + Sending + Queued;
        if (held == _told)
            return;
        _counters.AddHeld(held - _told);
        _told = held;
    }

    /// <summary>Like <see cref="Tell"/>, but only if memory is already reported. Unreported memory may be freed before it needs counting.</summary>
    public void TellLess()
    {
        if (_told > 0)
            Tell();
    }

    /// <summary>Moves this connection's memory to other counters.</summary>
    public void Move(TrafficCounters other)
    {
        var told = _told;
        _counters.AddHeld(-told);
        _told = 0;
        _counters = other;
        if (told > 0)
            Tell();
    }

    /// <summary>Marks the connection as closed. It counts as holding nothing, even if a thread still uses its buffers.</summary>
    public void End()
    {
        _hasEnded = true;
        Tell();
    }
}
