using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Tests what happens when a replica, a backup tool or a web browser connects to a router or a sentinel.</summary>
[Collection(FailoverClusterFixture.Collection)]
public sealed class MisdirectedClientTests(FailoverClusterFixture shared)
{
    [RequiresProgram("redis-cli")]
    public async Task Redis_cli_takes_a_copy_of_the_data_through_the_router()
    {
        using var directory = new TestDirectory();
        string file = Path.Combine(directory.FullName, "copy.rdb");
        int port = shared.Cluster.RouterPort;
        await RespConnection.OnceAsync(port, "SET", "copied", new string('x', 100_000));
        (int code, string output) = await TestProcess.RunAsync("redis-cli", "-p", $"{port}", "--rdb", file);
        Assert.True(code == 0, output);
        Assert.StartsWith("REDIS0010", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_replica_that_is_pointed_at_the_router_is_refused_with_the_reason()
    {
        using DataNode replica = await DataNode.StartAsync($"akkakv.replication.replicaof=127.0.0.1:{shared.Cluster.RouterPort}");
        await replica.Process.LineAsync("A replica cannot follow a router");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_web_page_cannot_send_commands_to_a_router_or_a_sentinel(bool toRouter)
    {
        using RespConnection browser = await RespConnection.OpenAsync(toRouter ? shared.Cluster.RouterPort : shared.Cluster.SentinelPorts[0]);
        await browser.SendRawAsync("POST / HTTP/1.1\r\nHost: localhost\r\n\r\n");
        await Assert.ThrowsAnyAsync<IOException>(browser.ReceiveAsync);
    }
}
