using System.Diagnostics;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Waits for servers.</summary>
internal static class Polling
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <exception cref="TimeoutException">The condition does not hold in time.</exception>
    public static void Until(string what, Func<bool> isDone)
    {
        for (var clock = Stopwatch.StartNew(); !isDone(); Thread.Sleep(10))
        {
            if (clock.Elapsed > Limit)
            {
                throw new TimeoutException($"Waited {Limit.TotalMinutes} minutes for {what}.");
            }
        }
    }

    /// <summary>Repeats a command until its reply is not an error.</summary>
    public static void UntilAccepted(int port, string command) => Until(command, () =>
    {
        try
        {
            return Failover.BestEffortCommandSender.Ask(new(System.Net.IPAddress.Loopback, port), command).Length > 0;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    });
}
