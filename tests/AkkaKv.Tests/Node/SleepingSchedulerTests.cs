using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit2;

namespace AkkaKv.Tests.Node;

/// <summary>The actor system's scheduler.</summary>
public sealed class SleepingSchedulerTests()
    : TestKit(ConfigurationFactory.ParseString("akka.scheduler.implementation = \"AkkaKv.Actors.Dispatch.SleepingScheduler, AkkaKv.Actors\""))
{
    [Fact]
    public async Task Messages_come_in_the_order_in_which_they_are_due_and_never_early()
    {
        // A busy machine may pause this thread between two calls, so each due time is known only to lie in a range.
        var clock = Stopwatch.StartNew();
        var alignmentMax = TimeSpan.FromMilliseconds(3);
        var dueTimes = new Dictionary<int, (TimeSpan Earliest, TimeSpan Latest)>();
        foreach (var delayMs in new[] { 60, 30, 0 })
        {
            var delay = TimeSpan.FromMilliseconds(delayMs);
            var earliest = clock.Elapsed + delay;
            Sys.Scheduler.ScheduleTellOnce(delay, TestActor, delayMs, TestActor);
            dueTimes[delayMs] = (earliest, clock.Elapsed + delay + alignmentMax);
        }

        while (dueTimes.Count > 0)
        {
            var delayMs = await ExpectMsgAsync<int>(TimeSpan.FromSeconds(20));

            Assert.True(dueTimes.Remove(delayMs, out var due));
            Assert.True(clock.Elapsed >= due.Earliest, $"The message for {delayMs} ms came early.");
            Assert.DoesNotContain(dueTimes.Values, waiting => waiting.Latest < due.Earliest);
        }
    }

    [Fact]
    public async Task A_repeating_timer_ends_when_cancelled_and_an_action_that_throws_stops_nothing()
    {
        Sys.Scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, () => throw new InvalidOperationException("on purpose"));
        var repeated = Sys.Scheduler.ScheduleTellRepeatedlyCancelable(TimeSpan.Zero, TimeSpan.FromMilliseconds(5), TestActor, "tick", TestActor);
        for (var i = 0; i < 3; i++)
        {
            await ExpectMsgAsync("tick", TimeSpan.FromSeconds(20));
        }

        repeated.Cancel();
        Sys.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(50), TestActor, "end", TestActor);

        await FishForMessageAsync(message => message is "end", TimeSpan.FromSeconds(20));
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(30));
    }

    [Fact]
    public async Task Timers_with_the_same_interval_fall_due_together()
    {
        var interval = TimeSpan.FromMilliseconds(50);
        Sys.Scheduler.ScheduleTellRepeatedly(TimeSpan.Zero, interval, TestActor, "one", TestActor);
        await Task.Delay(interval / 2);
        Sys.Scheduler.ScheduleTellRepeatedly(TimeSpan.Zero, interval, TestActor, "other", TestActor);
        await FishForMessageAsync(message => message is "other", TimeSpan.FromSeconds(20));

        var shortest = TimeSpan.MaxValue;
        for (var i = 0; i < 20; i++)
        {
            var before = Stopwatch.GetTimestamp();
            await ExpectMsgAsync<string>(TimeSpan.FromSeconds(20));
            if (Stopwatch.GetElapsedTime(before) is var waited && waited < shortest)
            {
                shortest = waited;
            }
        }

        Assert.True(shortest < interval / 5, $"The two never came closer than {shortest.TotalMilliseconds} ms.");
    }
}
