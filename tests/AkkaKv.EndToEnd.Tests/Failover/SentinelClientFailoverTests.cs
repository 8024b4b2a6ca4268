using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>
/// Tests that a planned failover fails no request of clients that find the master through a sentinel. Like most client libraries, they check before each
/// request whether the connection is closed, and if so ask the sentinel again.
/// </summary>
public sealed class SentinelClientFailoverTests
{
    private const int Clients = 6;

    [Fact]
    public async Task A_planned_failover_fails_no_request_of_sentinel_clients()
    {
        // Use a long down-after time, so that a busy machine cannot trigger a failover besides the ones that this test plans.
        using LocalCluster cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.sentinel.master-defaults.down-after=5s"]);

        // Wait until every data node knows the cluster id, because a planned failover fails if only one of the two nodes involved knows it.
        foreach (int port in cluster.DataPorts)
        {
            await Eventually.TrueAsync(
                "the cluster id", async () => await RespConnection.InfoAsync(port, "replication", "cluster_id") is { } id && ClusterIds.IsId(id));
        }

        using var end = new CancellationTokenSource();
        Task<long>[] counting = [.. Enumerable.Range(0, Clients).Select(number => CountAsync(cluster, number, end.Token))];
        for (int change = 0; change < 6; change++)
        {
            int old = 0;
            await Eventually.TrueAsync(
                "two replicas", async () => await RespConnection.InfoAsync(old = await cluster.MasterPortAsync(), "replication", "connected_slaves") == "2");
            await Eventually.TrueAsync("a failover that begins", async () => (await RespConnection.OnceAsync(old, "FAILOVER")).Text == "OK");
            await cluster.MasterOtherThanAsync(old);
            await Task.Delay(300);
        }

        await end.CancelAsync();
        long[] counted = await Task.WhenAll(counting);
        int master = await cluster.MasterPortAsync();
        for (int number = 0; number < Clients; number++)
        {
            Assert.Equal($"{counted[number]}", (await RespConnection.OnceAsync(master, "GET", $"counter:{number}")).Text);
        }
    }

    /// <summary>Increments a counter repeatedly, every second time in a transaction, and fails at any error.</summary>
    private static async Task<long> CountAsync(LocalCluster cluster, int number, CancellationToken end)
    {
        RespConnection client = await RespConnection.OpenAsync(await cluster.MasterPortAsync());
        try
        {
            for (long count = 0; ; count++)
            {
                if (end.IsCancellationRequested)
                {
                    return count;
                }

                if (client.HasEnded)
                {
                    client.Dispose();
                    client = await RespConnection.OpenAsync(await cluster.MasterPortAsync());
                }

                string key = $"counter:{number}";
                if (count % 2 == 0)
                {
                    Assert.Equal($"{count + 1}", (await client.CallAsync("INCR", key)).Text);
                    continue;
                }

                await client.SendRawAsync($"*1\r\n$5\r\nMULTI\r\n*2\r\n$4\r\nINCR\r\n${key.Length}\r\n{key}\r\n*1\r\n$4\r\nEXEC\r\n");
                Assert.Equal("OK", (await client.ReceiveAsync()).Text);
                Assert.Equal("QUEUED", (await client.ReceiveAsync()).Text);
                RespValue executed = await client.ReceiveAsync();
                Assert.Equal($"{count + 1}", Assert.Single(executed.Items).Text);
            }
        }
        finally
        {
            client.Dispose();
        }
    }
}
