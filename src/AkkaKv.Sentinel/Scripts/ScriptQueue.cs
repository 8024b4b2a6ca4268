using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Scripts;

/// <summary>
/// Schedules notification-script and client-reconfig-script by Redis's rules: at most 16 running and 256 queued, dropping the oldest waiting one on overflow. A
/// script that exits with code 1 or by a signal is retried with a doubling delay, ten times in all; one that runs too long is killed. The host runs the
/// processes.
/// </summary>
public sealed class ScriptQueue
{
    /// <summary>The maximum number of scripts running at once.</summary>
    public const int RunningMax = 16;

    /// <summary>The maximum number of running and waiting scripts.</summary>
    public const int QueueMax = 256;

    /// <summary>The maximum number of attempts to run one sentinel script.</summary>
    public const int TriesMax = 10;

    /// <summary>What Redis shows as the exit code of a script that could not be started.</summary>
    private const int NotStartedCode = 99;

    private readonly List<ScriptJob> _jobs = [];
    private long _lastNumber;

    /// <summary>
    /// The timings that set a script's maximum run time and the delay before its first retry: SENTINEL DEBUG's SCRIPT-MAX-RUNTIME and SCRIPT-RETRY-DELAY.
    /// </summary>
    public SentinelTimings Timings { get; set; } = new();

    /// <summary>The running and waiting scripts, oldest first.</summary>
    public IReadOnlyList<ScriptJob> Jobs => _jobs;

    /// <summary>The number of scripts that are running.</summary>
    public int RunningCount => _jobs.Count(job => job.IsRunning);

    /// <summary>When <see cref="Advance"/> must be called next; <see cref="long.MaxValue"/> for never.</summary>
    public long NextDeadline => _jobs.Count == 0 ? long.MaxValue : _jobs.Min(DeadlineOf);

    /// <summary>Queues a script to run as soon as the limit on running scripts allows.</summary>
    public void Schedule(long now, IReadOnlyList<string> arguments, List<ScriptEffect> outbox)
    {
        _jobs.Add(new ScriptJob(++_lastNumber, arguments));
        if (_jobs.Count > QueueMax && _jobs.Find(job => !job.IsRunning) is { } oldest)
        {
            _jobs.Remove(oldest);
        }

        Advance(now, outbox);
    }

    /// <summary>Starts the scripts that are due, and kills those that have run too long.</summary>
    public void Advance(long now, List<ScriptEffect> outbox)
    {
        foreach (var job in _jobs.Where(job => job.IsRunning && now - job.StartAt > Timings.ScriptMaxRuntimeMs))
        {
            outbox.Add(new PublishScriptEvent(SentinelEventSeverity.Warning, "-script-timeout", $"{job.Path} {job.ProcessId}"));
            outbox.Add(new KillScript(job));
            // Restart the script's timeout, so that if its process survives the kill, it is killed again after another timeout.
            job.StartAt = now;
        }
        var running = RunningCount;
        foreach (var job in _jobs)
        {
            if (running >= RunningMax)
            {
                return;
            }

            if (job.IsRunning || job.StartAt > now)
            {
                continue;
            }

            job.IsRunning = true;
            job.StartAt = now;
            job.Tries++;
            running++;
            outbox.Add(new StartScript(job));
        }
    }

    /// <summary>Records that a script's process has started.</summary>
    public void Started(long number, int processId, List<ScriptEffect> outbox)
    {
        if (Find(number) is not { } job)
        {
            return;
        }

        job.ProcessId = processId;
        outbox.Add(new PublishScriptEvent(SentinelEventSeverity.Debug, "+script-child", $"{processId}"));
    }

    /// <summary>A script could not be started. It is not retried, because it would fail again.</summary>
    public void Failed(long now, long number, List<ScriptEffect> outbox)
    {
        if (Find(number) is not { } job)
        {
            return;
        }

        outbox.Add(new PublishScriptEvent(SentinelEventSeverity.Warning, "-script-error", $"{job.Path} {NotStartedCode} 0"));
        _jobs.Remove(job);
        Advance(now, outbox);
    }

    /// <summary>Records that a script's process has ended.</summary>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="number">The job number of the script that ended.</param>
    /// <param name="exitCode">The script's exit code.</param>
    /// <param name="signal">The signal that ended the script; 0 for none.</param>
    /// <param name="outbox">Receives the effects that the caller must perform.</param>
    public void Ended(long now, long number, int exitCode, int signal, List<ScriptEffect> outbox)
    {
        if (Find(number) is not { } job)
        {
            return;
        }

        outbox.Add(new PublishScriptEvent(SentinelEventSeverity.Debug, "-script-child", $"{job.ProcessId} {exitCode} {signal}"));
        if ((exitCode == 1 || signal != 0) && job.Tries < TriesMax)
        {
            job.IsRunning = false;
            job.ProcessId = 0;
            job.StartAt = now + RetryDelayMs(job.Tries);
        }
        else
        {
            if (exitCode != 0 || signal != 0)
            {
                outbox.Add(new PublishScriptEvent(SentinelEventSeverity.Warning, "-script-error", $"{job.Path} {signal} {exitCode}"));
            }

            _jobs.Remove(job);
        }
        Advance(now, outbox);
    }

    private ScriptJob? Find(long number) => _jobs.Find(job => job.Number == number && job.IsRunning);

    private long RetryDelayMs(int tries) => Timings.ScriptRetryDelayMs << Math.Clamp(tries - 1, 0, TriesMax);

    private long DeadlineOf(ScriptJob job) =>
        job.IsRunning ? (job.StartAt ?? 0) + Timings.ScriptMaxRuntimeMs + 1
        : job.StartAt ?? 0;
}
