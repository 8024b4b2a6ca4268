using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Detection;

/// <summary>
/// Detects TILT: if the monitor runs much later than scheduled, or the time has gone backwards, this process was paused or its clock jumped. The sentinel then
/// observes without acting for a while, as in Redis. <see cref="PauseExcludingClock"/> keeps the pause from counting as silence.
/// </summary>
internal sealed class TiltModeDetector(MasterMonitorState monitor)
{
    private long _since;

    public long NextDeadline => monitor.InTilt ? _since + monitor.Timings.TiltPeriodMs : long.MaxValue;

    /// <summary>Enters or leaves TILT mode. Call it first in every monitor step, right after reading the clock.</summary>
    public void Observe(PauseExcludingClock clock)
    {
        var irregular = clock.WentBack || clock.PausedMs > monitor.Timings.TiltTriggerMs;
        if (irregular)
        {
            _since = monitor.Now;
            if (!monitor.InTilt)
            {
                monitor.Event(SentinelEventSeverity.Warning, "+tilt", "#tilt mode entered");
            }

            monitor.InTilt = true;
        }
        else if (monitor.InTilt && monitor.Now - _since >= monitor.Timings.TiltPeriodMs)
        {
            monitor.InTilt = false;
            monitor.Event(SentinelEventSeverity.Warning, "-tilt", "#tilt mode exited");
        }
    }
}
