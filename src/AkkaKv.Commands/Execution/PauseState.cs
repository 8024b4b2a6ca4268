namespace AkkaKv.Commands.Execution;

/// <summary>Which commands are held back, and until when: by CLIENT PAUSE, by a failover that must not lose a write, and while a master has no lease. Each ends by itself.</summary>
public sealed class PauseState
{
    private long _untilMs;
    private bool _allCommands;

    /// <summary>Whether a failover holds writes back, without an end in time.</summary>
    public bool IsForFailover { get; set; }

    /// <summary>Whether a master waits for its lease, and its writes with it; ends by itself, too.</summary>
    public bool AwaitsLease { get; set; }

    /// <summary>Whether anything is held back at <paramref name="nowMs"/>.</summary>
    public bool IsActive(long nowMs) => IsForFailover || AwaitsLease || IsByClient(nowMs);

    /// <summary>Whether all commands are held back, not only those that write.</summary>
    public bool HoldsAllCommands(long nowMs) => _allCommands && IsByClient(nowMs);

    /// <summary>CLIENT PAUSE: begins a pause, or extends one; a longer end and the stricter kind win, as in Redis 7.0.</summary>
    public void Begin(long untilMs, bool allCommands, long nowMs)
    {
        bool extends = IsByClient(nowMs);
        _allCommands = allCommands || (extends && _allCommands);
        _untilMs = Math.Max(extends ? _untilMs : 0, untilMs);
    }

    /// <summary>CLIENT UNPAUSE: ends what CLIENT PAUSE began.</summary>
    public void End()
    {
        _untilMs = 0;
        _allCommands = false;
    }

    /// <summary>The wall clock was set: what is left of a pause stays.</summary>
    internal void ClockWasSet(long byMs) => _untilMs = _untilMs is 0 or long.MaxValue ? _untilMs : _untilMs + byMs;

    /// <summary>How much is left of a pause by CLIENT PAUSE; 0 if there is none.</summary>
    internal long RemainingMs(long nowMs) => IsByClient(nowMs) ? _untilMs - nowMs : 0;

    private bool IsByClient(long nowMs) => _untilMs != 0 && nowMs < _untilMs;
}
