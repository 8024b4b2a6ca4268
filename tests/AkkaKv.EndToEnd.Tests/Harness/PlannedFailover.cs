using AkkaKv.Server.Administration;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>Asks a sentinel to fail over a healthy master.</summary>
public static class PlannedFailover
{
    /// <summary>
    /// Sends SENTINEL FAILOVER until the master has changed, and returns the new master's port. An OK reply only means that a failover has begun: the master
    /// keeps its role if its successor does not catch up within a second, or if only one of the two has learned a new cluster's id. The command is never
    /// repeated while a failover is running, because that could cause a second one.
    /// </summary>
    public static async Task<int> RunAsync(int sentinel, string name, params string[] options)
    {
        int old = await AwaitRestAsync(sentinel, name);
        int master = old;
        await Eventually.TrueAsync($"another master of {name}", async () =>
        {
            if ((master = await AwaitRestAsync(sentinel, name)) == old)
            {
                await RespConnection.OnceAsync(sentinel, ["SENTINEL", "FAILOVER", name, .. options]);
            }

            return master != old;
        }, TimeSpan.FromMinutes(1));
        return master;
    }

    /// <summary>Waits until the sentinel runs no failover, and returns the master's port.</summary>
    private static async Task<int> AwaitRestAsync(int sentinel, string name) => int.Parse(
        await Eventually.ResultAsync($"the end of the failover of {name}", async () =>
        {
            var master = await RespConnection.OnceAsync(sentinel, "SENTINEL", "MASTER", name);
            return master.Field("flags").Contains("failover_in_progress", StringComparison.Ordinal) ? null : master.Field("port");
        }), null);
}
