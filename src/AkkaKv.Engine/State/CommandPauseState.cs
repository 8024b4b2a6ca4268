namespace AkkaKv.Engine.State;

/// <summary>
/// Which commands are paused, and until when. A pause comes from CLIENT PAUSE, from a failover that must not lose writes, or from a master's wait for its
/// lease. Each ends independently.
/// </summary>
public sealed class CommandPauseState
{
    private long _untilMs;
    private bool _allCommands;

    /// <summary>Whether a failover has paused writes. This pause has no deadline.</summary>
    public bool IsForFailover { get; set; }

    /// <summary>Whether writes are paused while the master waits for its lease.</summary>
    public bool AwaitsLease { get; set; }

    /// <summary>Whether writes are paused because the data were saved for a shutdown.</summary>
    public bool IsForShutdown { get; set; }

    /// <summary>Whether any commands are paused at <paramref name="nowMs"/>.</summary>
    public bool IsActive(long nowMs) => IsForFailover || AwaitsLease || IsForShutdown || IsByClient(nowMs);

    /// <summary>Whether a pause by CLIENT PAUSE lasts at <paramref name="nowMs"/>.</summary>
    public bool IsByClient(long nowMs) => _untilMs != 0 && nowMs < _untilMs;

    /// <summary>Whether all commands are held back, not only those that write.</summary>
    public bool HoldsAllCommands(long nowMs) => _allCommands && IsByClient(nowMs);

    /// <summary>CLIENT PAUSE: starts or extends a pause. The later deadline and the stricter mode win, as in Redis 7.0.</summary>
    public void Begin(long untilMs, bool allCommands, long nowMs)
    {
        bool extends = IsByClient(nowMs);
        _allCommands = allCommands || (extends && _allCommands);
        _untilMs = Math.Max(extends ? _untilMs : 0, untilMs);
    }

    /// <summary>Ends the pause that CLIENT PAUSE began, for CLIENT UNPAUSE.</summary>
    public void End()
    {
        _untilMs = 0;
        _allCommands = false;
    }

    /// <summary>Shifts the pause's deadline after a wall clock jump, so that the remaining time is unchanged.</summary>
    internal void ClockWasSet(long byMs) => _untilMs = _untilMs is 0 or long.MaxValue ? _untilMs : _untilMs + byMs;

    /// <summary>How much is left of a pause by CLIENT PAUSE; 0 if there is none.</summary>
    internal long RemainingMs(long nowMs) => IsByClient(nowMs) ? _untilMs - nowMs : 0;
}
