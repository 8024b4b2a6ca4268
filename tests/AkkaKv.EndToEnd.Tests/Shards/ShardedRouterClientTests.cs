using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests clients without cluster support against the router of a three-shard cluster, which they treat as a single server.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class ShardedRouterClientTests(ShardedClusterFixture shared)
{
    [Fact]
    public async Task Every_subscriber_gets_a_message_once_wherever_it_is_connected()
    {
        using RespConnection atRouter = await RespConnection.OpenAsync(shared.Cluster.RouterPort);
        using RespConnection atNode = await RespConnection.OpenAsync(shared.SeedPorts.Last());
        await atRouter.CallAsync("SUBSCRIBE", "shards:news");
        await atNode.CallAsync("SUBSCRIBE", "shards:news");
        int[] publishers = [shared.Cluster.RouterPort, .. shared.SeedPorts];
        foreach (int port in publishers)
        {
            Assert.False((await RespConnection.OnceAsync(port, "PUBLISH", "shards:news", $"from {port}")).IsError);
        }

        foreach (RespConnection listener in (RespConnection[])[atRouter, atNode])
        {
            var heard = new List<string>();
            for (int i = 0; i < publishers.Length; i++)
            {
                heard.Add((await listener.ReceiveAsync())[2].Text);
            }

            Assert.Equal(publishers.Select(port => $"from {port}").Order(), heard.Order());
        }
    }

    [Fact]
    public async Task The_failover_of_one_shard_does_not_hold_up_the_others()
    {
        // The key "hello" hashes to slot 866 in the first shard, and "foo" to slot 12182 in the last.
        using RespConnection client = await RespConnection.OpenAsync(shared.Cluster.RouterPort);
        await client.CallAsync("SET", "hello", "1");
        await client.CallAsync("SET", "foo", "1");
        Task failover = shared.FailOverAsync(2);
        TimeSpan longest = TimeSpan.Zero;
        while (!failover.IsCompleted)
        {
            long from = System.Diagnostics.Stopwatch.GetTimestamp();
            RespValue reply = await client.CallAsync("INCR", "hello");
            Assert.False(reply.IsError, reply.Text);
            TimeSpan took = System.Diagnostics.Stopwatch.GetElapsedTime(from);
            longest = took > longest ? took : longest;
        }

        await failover;
        Assert.Equal(2, (await client.CallAsync("INCR", "foo")).Integer);
        Assert.True(longest < TimeSpan.FromSeconds(2), $"a write to another shard took {longest.TotalMilliseconds:0} ms");
    }
}
