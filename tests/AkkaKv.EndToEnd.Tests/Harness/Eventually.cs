using System.Diagnostics;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>Polls a condition that depends on another process, until it holds or a deadline passes.</summary>
public static class Eventually
{
    /// <summary>The default timeout for polling a condition. It is long because the machine may be busy, and only a failing test waits that long.</summary>
    public static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>Polls until the condition is true. An exception counts as false, and is reported if the deadline passes.</summary>
    /// <param name="what">What is waited for, for the message of a failure.</param>
    /// <param name="condition">The condition to poll.</param>
    /// <param name="deadline">How long to poll the condition; null for <see cref="DefaultDeadline"/>.</param>
    public static Task TrueAsync(string what, Func<Task<bool>> condition, TimeSpan? deadline = null) =>
        ResultAsync(what, async () => await condition() ? "" : null, deadline);

    /// <summary>Polls a function until its result is not null, and returns that result.</summary>
    public static async Task<T> ResultAsync<T>(string what, Func<Task<T?>> question, TimeSpan? deadline = null, TimeSpan? interval = null) where T : class
    {
        TimeSpan limit = deadline ?? DefaultDeadline;
        long started = Stopwatch.GetTimestamp();
        Exception? last = null;
        while (true)
        {
            try
            {
                if (await question() is { } answer)
                {
                    return answer;
                }

                last = null;
            }
            catch (Exception e) when (e is not Xunit.Sdk.XunitException)
            {
                last = e;
            }
            if (Stopwatch.GetElapsedTime(started) > limit)
            {
                throw new TimeoutException($"{what}: not within {limit.TotalSeconds:0.#} s{(last is null ? "" : $"; last: {last.Message}")}", last);
            }

            await Task.Delay(interval ?? Interval);
        }
    }
}
