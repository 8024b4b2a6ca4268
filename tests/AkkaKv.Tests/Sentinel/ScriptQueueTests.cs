using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Scripts;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests sentinel.conf's rules for notification scripts: how many may run, how long they may take, and when they are retried.</summary>
public class ScriptQueueTests
{
    private readonly ScriptQueue _queue = new();
    private readonly List<ScriptEffect> _effects = [];

    private IEnumerable<ScriptJob> StartedJobs => _effects.OfType<StartScript>().Select(start => start.Job);

    [Fact]
    public void A_script_gets_its_arguments_and_is_removed_from_the_queue_when_it_succeeds()
    {
        _queue.Schedule(0, ["/n.sh", "+sdown", "master m 1 2"], _effects);
        var job = Assert.Single(StartedJobs);
        Assert.Equal(["/n.sh", "+sdown", "master m 1 2"], job.Arguments);
        _queue.Started(job.Number, 77, _effects);
        Assert.True(job.IsRunning);
        _queue.Ended(5, job.Number, exitCode: 0, signal: 0, _effects);
        Assert.Empty(_queue.Jobs);
        Assert.DoesNotContain(_effects, effect => effect is PublishScriptEvent { Level: SentinelEventSeverity.Warning });
    }

    [Fact]
    public void Sixteen_scripts_run_at_a_time_and_the_next_one_starts_when_one_exits()
    {
        for (var i = 0; i < 20; i++)
        {
            _queue.Schedule(0, ["/n.sh", $"{i}"], _effects);
        }

        Assert.Equal(16, _queue.RunningCount);
        _queue.Ended(1, StartedJobs.First().Number, 0, 0, _effects);
        Assert.Equal(16, _queue.RunningCount);
        Assert.Equal("16", StartedJobs.Last().Arguments[1]);
    }

    [Fact]
    public void The_oldest_waiting_script_is_dropped_when_the_queue_exceeds_256()
    {
        for (var i = 0; i < 300; i++)
        {
            _queue.Schedule(0, ["/n.sh", $"{i}"], _effects);
        }

        Assert.Equal(ScriptQueue.QueueMax, _queue.Jobs.Count);
        Assert.Equal(["0", "15", "60", "299"], new[] { 0, 15, 16, 255 }.Select(index => _queue.Jobs[index].Arguments[1]));
    }

    [Fact]
    public void Exit_code_1_is_retried_with_doubling_delays_for_up_to_ten_attempts()
    {
        _queue.Schedule(0, ["/n.sh"], _effects);
        long now = 0;
        for (var tries = 1; tries < ScriptQueue.TriesMax; tries++)
        {
            _queue.Ended(now, StartedJobs.Last().Number, exitCode: 1, signal: 0, _effects);
            Assert.False(Assert.Single(_queue.Jobs).IsRunning);
            var due = now + (30_000L << (tries - 1));
            Assert.Equal(due, _queue.NextDeadline);
            _queue.Advance(due - 1, _effects);
            Assert.Equal(0, _queue.RunningCount);
            _queue.Advance(now = due, _effects);
            Assert.Equal(1, _queue.RunningCount);
        }
        _queue.Ended(now, StartedJobs.Last().Number, exitCode: 1, signal: 0, _effects);
        Assert.Empty(_queue.Jobs);
        Assert.Contains(new PublishScriptEvent(SentinelEventSeverity.Warning, "-script-error", "/n.sh 0 1"), _effects);
    }

    [Fact]
    public void Exit_code_2_and_above_is_final()
    {
        _queue.Schedule(0, ["/n.sh"], _effects);
        _queue.Ended(1, StartedJobs.Single().Number, exitCode: 2, signal: 0, _effects);
        Assert.Empty(_queue.Jobs);
        Assert.Contains(new PublishScriptEvent(SentinelEventSeverity.Warning, "-script-error", "/n.sh 0 2"), _effects);
    }

    [Fact]
    public void A_script_that_runs_longer_than_60_seconds_is_killed_and_tried_again()
    {
        _queue.Schedule(0, ["/n.sh"], _effects);
        var job = StartedJobs.Single();
        _queue.Started(job.Number, 77, _effects);
        _queue.Advance(60_000, _effects);
        Assert.DoesNotContain(_effects, effect => effect is KillScript);
        _queue.Advance(_queue.NextDeadline, _effects);
        Assert.Contains(new PublishScriptEvent(SentinelEventSeverity.Warning, "-script-timeout", "/n.sh 77"), _effects);
        Assert.Contains(new KillScript(job), _effects);
        _queue.Ended(60_002, job.Number, exitCode: 0, signal: 9, _effects);
        Assert.Equal(60_002 + 30_000, _queue.NextDeadline);
    }

    [Fact]
    public void A_script_that_cannot_be_started_is_reported_and_dropped()
    {
        _queue.Schedule(0, ["/n.sh"], _effects);
        _queue.Failed(0, StartedJobs.Single().Number, _effects);
        Assert.Empty(_queue.Jobs);
        Assert.Contains(new PublishScriptEvent(SentinelEventSeverity.Warning, "-script-error", "/n.sh 99 0"), _effects);
    }

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(1, 1, 0)]
    [InlineData(255, 255, 0)]
    [InlineData(200, 200, 0)]
    [InlineData(137, 0, 9)]
    [InlineData(143, 0, 15)]
    public void A_status_above_128_that_matches_no_signal_is_an_exit_code(int reported, int code, int signal) =>
        Assert.Equal(new ScriptExitStatus(code, signal), ScriptExitStatus.Of(reported));

    [Fact]
    public void A_script_that_ends_with_an_error_of_its_own_is_not_tried_again()
    {
        _queue.Schedule(0, ["/n.sh"], _effects);
        var exit = ScriptExitStatus.Of(255);
        _queue.Ended(1, StartedJobs.Single().Number, exit.Code, exit.Signal, _effects);
        Assert.Empty(_queue.Jobs);
        Assert.Contains(_effects, effect => effect is PublishScriptEvent { Channel: "-script-error", Message: "/n.sh 0 255" });
    }
}
