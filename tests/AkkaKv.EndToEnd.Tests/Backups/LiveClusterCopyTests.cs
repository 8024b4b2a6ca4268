using System.Text.Json;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary><c>akkakv copy</c> from real servers under load into members of <c>akkakv start</c>.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class LiveClusterCopyTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly TestDirectory _work = new();

    public void Dispose() => _work.Dispose();

    [RequiresProgram(ReferenceServer.Redis88Server, ReferenceServer.Redis88Cli)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task A_redis_cluster_under_load_is_cut_over_with_equal_data() => CopyClusterAsync(ReferenceServer.Redis88);

    [RequiresProgram(ReferenceServer.ValkeyServer, ReferenceServer.ValkeyCli)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task A_valkey_cluster_under_load_is_cut_over_with_equal_data() => CopyClusterAsync(ReferenceServer.Valkey);

    [RequiresProgram(ReferenceServer.Redis88Server, ReferenceServer.Redis88Cli)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task A_copy_goes_on_through_failovers_on_both_sides() => CopyClusterAsync(ReferenceServer.Redis88, replicas: 1, async (source, target) =>
    {
        source.Kill(source.Ports[0]);
        await (await target.MasterAsync()).KillAsync();
        await Eventually.TrueAsync("a new master of the source", async () => (await MastersAsync(source.Ports)).Count == 3);
    });

    [RequiresProgram(ReferenceServer.Redis88Server, ReferenceServer.Redis88Cli)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task A_copy_goes_on_while_redis_moves_slots_key_by_key_and_atomically() =>
        CopyClusterAsync(ReferenceServer.Redis88, replicas: 0, async (source, _) =>
    {
        var (from, to) = (await IdAsync(source.Ports[1]), await IdAsync(source.Ports[2]));
        await source.RunClusterToolAsync("reshard", $"127.0.0.1:{source.Ports[0]}", "--cluster-from", from, "--cluster-to", to, "--cluster-slots", "100");
        Assert.False((await RespConnection.OnceAsync(source.Ports[1], "CLUSTER", "MIGRATION", "IMPORT", "0", "3000")).IsError);
        await FirstSlotsMovedAsync(source);
    });

    [RequiresProgram(ReferenceServer.ValkeyServer, ReferenceServer.ValkeyCli)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task A_copy_goes_on_while_valkey_moves_slots_atomically() => CopyClusterAsync(ReferenceServer.Valkey, replicas: 0, async (source, _) =>
    {
        Assert.Equal("OK", (await RespConnection.OnceAsync(source.Ports[0], "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "3000", "NODE",
            await IdAsync(source.Ports[1]))).Text);
        await FirstSlotsMovedAsync(source);
    });

    [RequiresProgram(ReferenceServer.Redis88Server)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_single_redis_with_commands_across_slots_is_followed_through_a_failover_by_its_sentinel()
    {
        using var source = new CopySource(ReferenceServer.Redis88);
        var sentinel = await source.StartWithSentinelAsync();
        using var target = await StartedCluster.StartAsync(members: 6);
        using var load = new CopySourceWriteLoad(source.Ports, crossesSlots: true);
        using var copy = await FollowAsync(sentinel, target, load);

        source.Kill(source.Ports[0]);
        await load.MoreWritesAsync();

        await CutOverAsync(copy, source, target);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_sentinel_does_not_mark_the_paused_master_as_down()
    {
        using var source = new CopySource(ReferenceServer.Redis88);
        var sentinel = await source.StartWithSentinelAsync();
        await RespConnection.OnceAsync(source.Ports[0], "CONFIG", "SET", "repl-diskless-sync-delay", "5");
        using var target = await StartedCluster.StartAsync();

        using var copy = StartCopy(sentinel, target, "--cutover", "--pause", "10s");

        Assert.True(await copy.EndAsync(Patience) == 0, copy.Output);
        Assert.Equal("OK", (await RespConnection.OnceAsync(source.Ports[0], "SET", "after", "the pause")).Text);
        Assert.DoesNotContain("+sdown master", source.OutputOf(sentinel), StringComparison.Ordinal);
    }

    private static async Task<string> IdAsync(int port) => (await RespConnection.OnceAsync(port, "CLUSTER", "MYID")).Text;

    private static Task FirstSlotsMovedAsync(CopySource source) =>
        Eventually.TrueAsync(
            "the move", async () => (await RespConnection.OnceAsync(source.Ports[0], "CLUSTER", "NODES")).Text.Contains(" 3001-", StringComparison.Ordinal));

    private static async Task<List<int>> MastersAsync(IEnumerable<int> ports)
    {
        List<int> masters = [];
        foreach (var port in ports)
        {
            try
            {
                if (await RespConnection.InfoAsync(port, "replication", "role") == "master")
                {
                    masters.Add(port);
                }
            }
            catch (System.Net.Sockets.SocketException)
            {
                // The test has killed this server.
            }
        }

        return masters;
    }

    /// <summary>Reads the data of all masters. Only database 0 is read, because the test uses no other and a cluster node refuses to select another.</summary>
    private static async Task<List<string>> ContentAsync(IEnumerable<int> ports) =>
        [.. (await MastersAsync(ports)).SelectMany(port => ServerDataSetReader.Read(port, databases: 1)).Order(StringComparer.Ordinal)];

    private static async Task CutOverAsync(TestProcess copy, CopySource source, StartedCluster target)
    {
        Assert.False(copy.HasEnded, copy.Output);
        await copy.Input.WriteLineAsync("cutover");
        using var report = JsonDocument.Parse(await copy.LineAsync("\"event\":\"done\"", Patience));

        // The copy must not have repaired any key, because a repair would hide a bug in the replay.
        Assert.False(copy.Output.Contains("differ", StringComparison.Ordinal), copy.Output);
        Assert.InRange(report.RootElement.GetProperty("keys").GetInt64(), 300, 600);

        // The load generator is still trying to write, so equal contents also show that the source cluster stays paused.
        using var balancer = new LoadBalancer(target);
        Assert.Equal(await ContentAsync(source.Ports), await ContentAsync([balancer.Port]));
    }

    private async Task CopyClusterAsync(ReferenceServer peer, int replicas = 0, Func<CopySource, StartedCluster, Task>? disturb = null)
    {
        using var source = new CopySource(peer);
        var starting = source.StartClusterAsync(replicas);
        using var target = await StartedCluster.StartAsync(members: 6);
        await starting;
        foreach (var port in source.Ports)
        {
            await RespConnection.OnceAsync(port, "FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('answer', function() return 42 end)");
            await RespConnection.OnceAsync(port, "ACL", "SETUSER", "shop", "on", ">secret", "~*", "+@read");
        }

        using var load = new CopySourceWriteLoad(source.Ports);
        using var copy = await FollowAsync(source.Ports[0], target, load);
        if (disturb is not null)
        {
            await disturb(source, target);
            await load.MoreWritesAsync();
        }

        await CutOverAsync(copy, source, target);

        Assert.Equal(0, await copy.EndAsync());
        Assert.Equal(42, (await target.Running[^1].CallAsync("FCALL", "answer", "1", "key")).Integer);
        Assert.Equal("OK", (await target.Running[^1].CallAsync("AUTH", "shop", "secret")).Text);
    }

    private async Task<TestProcess> FollowAsync(int sourcePort, StartedCluster target, CopySourceWriteLoad load)
    {
        await load.MoreWritesAsync();
        var copy = StartCopy(sourcePort, target, "--pause", "5m");
        try
        {
            await copy.LineAsync("\"phase\":\"following\"", Patience);
            await load.MoreWritesAsync();
            return copy;
        }
        catch
        {
            copy.Dispose();
            throw;
        }
    }

    private TestProcess StartCopy(int sourcePort, StartedCluster target, params string[] arguments) =>
        TestProcess.AkkaKv(
            ["copy", "--from", $"127.0.0.1:{sourcePort}", .. target.Members[^1].ToolOptions("--to"), "--work-dir", _work.FullName, "--json", .. arguments]);
}
