using System.ComponentModel;
using System.Diagnostics;
using Akka.Actor;
using AkkaKv.Platform;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Scripts;

namespace AkkaKv.Actors.SentinelNode;

/// <summary>Runs the processes of user scripts as the <see cref="ScriptQueue"/> decides, and reports their outcomes to it.</summary>
/// <param name="self">The sentinel's actor; receives <see cref="ScriptEnded"/>.</param>
/// <param name="turns">Schedules timers that run inside the sentinel actor.</param>
/// <param name="publish">Logs and publishes a sentinel event.</param>
/// <param name="clock">The clock for the scripts' timeouts and retries.</param>
internal sealed class SentinelScriptRunner(IActorRef self, IActorWorkScheduler turns, Action<PublishEvent> publish, IClock clock) : IScriptRunner
{
    private readonly ScriptQueue _queue = new();
    private readonly List<ScriptEffect> _outbox = [];
    private readonly Dictionary<long, Process> _processes = [];

    /// <inheritdoc/>
    public IReadOnlyList<ScriptJob> Jobs => _queue.Jobs;

    /// <inheritdoc/>
    public int RunningCount => _queue.RunningCount;

    /// <inheritdoc/>
    public void Change(SentinelTimings timings) => _queue.Timings = timings;

    /// <summary>Queues a notification or reconfiguration script for execution.</summary>
    public void Run(RunUserScript script)
    {
        _queue.Schedule(clock.SentinelMs(), script.Arguments, _outbox);
        Perform();
    }

    /// <summary>Reports to the script queue that a script's process has exited.</summary>
    public void OnEnded(ScriptEnded ended)
    {
        if (!_processes.Remove(ended.Number, out var process))
        {
            return;
        }

        var exit = ScriptExitStatus.Of(process.ExitCode);
        process.Dispose();
        _queue.Ended(clock.SentinelMs(), ended.Number, exit.Code, exit.Signal, _outbox);
        Perform();
    }

    private void Advance()
    {
        _queue.Advance(clock.SentinelMs(), _outbox);
        Perform();
    }

    private void Perform()
    {
        // The list of pending actions can grow during this loop, because a script that fails to start adds further actions to it.
        for (var index = 0; index < _outbox.Count; index++)
        {
            switch (_outbox[index])
            {
                case StartScript start:
                    Start(start.Job);
                    break;
                case KillScript kill:
                    Kill(kill.Job.Number);
                    break;
                case PublishScriptEvent happened:
                    publish(new PublishEvent(happened.Level, happened.Channel, happened.Message));
                    break;
            }
        }
        _outbox.Clear();
        turns.SetDeadline(nameof(SentinelScriptRunner), _queue.NextDeadline, clock.SentinelMs(), Advance);
    }

    private void Start(ScriptJob job)
    {
        var info = new ProcessStartInfo(job.Path, job.Arguments.Skip(1)) { UseShellExecute = false };
        try
        {
            if (Process.Start(info) is not { } process)
            {
                throw new InvalidOperationException("no process was started");
            }

            _processes.Add(job.Number, process);
            _queue.Started(job.Number, process.Id, _outbox);
            process.WaitForExitAsync().PipeTo(self, success: () => new ScriptEnded(job.Number), failure: _ => new ScriptEnded(job.Number));
        }
        catch (Exception problem) when (problem is Win32Exception or InvalidOperationException)
        {
            _queue.Failed(clock.SentinelMs(), job.Number, _outbox);
        }
    }

    private void Kill(long number)
    {
        try
        {
            _processes.GetValueOrDefault(number)?.Kill(entireProcessTree: true);
        }
        catch (Exception problem) when (problem is Win32Exception or InvalidOperationException or AggregateException)
        {
            // Ignore the error: the script's process has already exited, and its exit is reported as usual.
        }
    }
}

/// <summary>The process of a script ended.</summary>
internal sealed record ScriptEnded(long Number);
