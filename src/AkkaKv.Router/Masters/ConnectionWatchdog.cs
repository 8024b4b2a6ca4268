namespace AkkaKv.Router.Masters;

/// <summary>
/// Tells a broken link to a master from a slow command: a busy master does not reply either, but its machine still acknowledges packets. Time is counted in
/// runs of <see cref="RouterLoop.Cron"/>, so a pause of the router itself is not held against the master.
/// </summary>
internal struct ConnectionWatchdog
{
    /// <summary>TCP retransmits a lost packet within this time. Later the socket is not asked, so that idle and blocked clients cost no system calls.</summary>
    private const long RetransmitsWithinMs = 3_000;

    private static readonly long StepMs = (long)RouterLimits.CronInterval.TotalMilliseconds;

    private long _sinceSendMs;

    /// <summary>The time since the last input.</summary>
    public long SilentMs { get; private set; }

    /// <summary>How long the master's machine has failed to acknowledge packets.</summary>
    public long UnacknowledgedMs { get; private set; }

    public void OnSent() => _sinceSendMs = 0;

    public void OnInput() => (SilentMs, UnacknowledgedMs) = (0, 0);

    public void Cron(IRouterSocket socket)
    {
        var isSuspect = SilentMs > 0 && (_sinceSendMs <= RetransmitsWithinMs || UnacknowledgedMs > 0);
        UnacknowledgedMs = isSuspect && socket.IsRetransmitting ? UnacknowledgedMs + StepMs : 0;
        SilentMs += StepMs;
        _sinceSendMs += StepMs;
    }
}
