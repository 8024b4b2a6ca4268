using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Tests a master that is busy for seconds at a time, in the local topology, whose sentinels wait only half a second for a reply.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
public sealed class BusyMasterTests
{
    private const string ThreeSeconds = """
        local function now() local t = redis.call('TIME') return t[1] * 1000 + t[2] / 1000 end
        local till = now() + 3000
        while now() < till do end
        redis.call('SET', KEYS[1], 'written at the end')
        return 'done'
        """;

    [Fact]
    public async Task A_master_that_is_busy_for_seconds_is_not_replaced_and_loses_nothing()
    {
        // On a busy machine, replicating the large value may take longer than the default quorum reply timeout.
        using var cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.replication.quorum.reply-timeout=60s"]);
        var master = await cluster.MasterPortAsync();
        var value = new string('x', 30_000_000);

        Assert.Equal("done", (await RespConnection.OnceAsync(cluster.RouterPort, "EVAL", ThreeSeconds, "1", "script")).Text);
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SET", "large", value)).Text);

        Assert.Equal("written at the end", (await RespConnection.OnceAsync(cluster.RouterPort, "GET", "script")).Text);
        Assert.Equal(value.Length, (await RespConnection.OnceAsync(cluster.RouterPort, "STRLEN", "large")).Integer);
        foreach (var sentinel in cluster.SentinelPorts)
        {
            var address = await RespConnection.OnceAsync(sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
            Assert.Equal($"{master}", address[1].Text);
        }
    }

    [Fact]
    public async Task A_new_client_of_the_router_kills_a_script_over_the_connection_of_an_earlier_client()
    {
        using var cluster = await LocalCluster.StartAsync();
        using var script = await RespConnection.OpenAsync(cluster.RouterPort);
        Assert.Equal("OK", (await script.CallAsync("CONFIG", "SET", "busy-reply-threshold", "100")).Text);
        var earlier = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => RespConnection.OpenAsync(cluster.RouterPort)));
        await Task.WhenAll(earlier.Select(client => client.CallAsync("PING")));
        Array.ForEach(earlier, client => client.Dispose());
        await Eventually.TrueAsync("the clients' end", async () => (await script.CallAsync("CLIENT", "LIST")).Text.Split("cmd=ping").Length < 10);

        await script.SendAsync("EVAL", "while true do end", "0");

        await Eventually.TrueAsync("the script's end", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "SCRIPT", "KILL")).Text == "OK");
        Assert.Contains("Script killed", (await script.ReceiveAsync()).Text);
    }
}
