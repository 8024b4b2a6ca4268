using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Real Sentinel and Cluster clients of <c>akkakv start</c> find a router, and another when it dies.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class LiveRouterTests
{
    [ClientsFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Sentinel_and_Cluster_clients_go_on_when_their_router_dies_and_a_lone_router_refuses_new_ones()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync();
        string[] arguments = [cluster.Password, .. cluster.Members.Select(member => member.Host)];
        using TestProcess python = TestProcess.Start(
            PythonScripts.RedisPy, [Path.Combine(AppContext.BaseDirectory, "python-clients", "redis_py_live_router.py"), .. arguments]);
        using TestProcess node = NodeJsScripts.Start("ioredis-live-router.mjs", [.. arguments]);
        string sentinels = string.Join(',', cluster.Members.Select(member => $"{member.Host}:{ClusterMember.SentinelPort}"));
        await using var dotnet = await ConnectionMultiplexer.ConnectAsync($"{sentinels},serviceName=mymaster,password={cluster.Password}");
        await AssertStandaloneAsync(dotnet);
        await using (var unnamed = await ConnectionMultiplexer.ConnectAsync($"{cluster.Members[1].Host},setlib=false,password={cluster.Password}"))
        {
            await AssertStandaloneAsync(unnamed);
        }

        await Task.WhenAll(python.LineAsync("working"), node.LineAsync("working"));
        string named = (await cluster.Members[1].CallAsync(ClusterMember.SentinelPort, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))[0].Text;
        await cluster.Members.Single(member => member.Host == named).KillAsync();

        await Task.WhenAll(FinishAsync(python), FinishAsync(node), Eventually.TrueAsync("a write of StackExchange.Redis", () => TryWriteAsync(dotnet)));
        await AssertStandaloneAsync(dotnet);

        // The last machine cannot tell this from being cut off.
        await cluster.Running[0].KillAsync();
        ClusterMember last = cluster.Running[0];
        await last.Process.LineAsync("refuses new clients", StartedCluster.Patience);
        await Assert.ThrowsAnyAsync<SocketException>(() => last.ConnectAsync());
        (int code, string status) = await TestProcess.RunAsync(TestProcess.Program, "status", last.Host, "--password-file", last.PathOf("password"));
        Assert.True(code == (int)HealthLevel.Down, status);
    }

    /// <summary>In cluster mode the library itself would refuse both the database and the keys of two slots.</summary>
    private static async Task AssertStandaloneAsync(ConnectionMultiplexer connection)
    {
        Assert.True(await connection.GetDatabase(1).StringSetAsync([new("{a}", "1"), new("{b}", "2")]));
        Assert.All(connection.GetServers(), server => Assert.Equal(ServerType.Standalone, server.ServerType));
    }

    private static async Task<bool> TryWriteAsync(ConnectionMultiplexer connection)
    {
        try
        {
            return await connection.GetDatabase().StringSetAsync("dotnet", "after");
        }
        catch (Exception e) when (e is RedisConnectionException or RedisTimeoutException)
        {
            return false;
        }
    }

    private static async Task FinishAsync(TestProcess client)
    {
        await client.Input.WriteLineAsync();
        await client.Input.FlushAsync();
        Assert.True(await client.EndAsync(StartedCluster.Patience) == 0, client.Output);
        Assert.EndsWith("done", client.Output);
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class ClientsFactAttribute : FactAttribute
    {
        public ClientsFactAttribute() =>
            Skip = new LinuxFactAttribute().Skip ?? NodeJsScripts.WhyMissing() ?? InstalledPrograms.WhyMissing(PythonScripts.RedisPy);
    }
}
