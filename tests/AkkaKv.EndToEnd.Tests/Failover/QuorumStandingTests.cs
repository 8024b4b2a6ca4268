using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>A data node counts in its quorum only for what its own files have.</summary>
public sealed class QuorumStandingTests
{
    [Fact]
    public async Task A_backup_on_one_node_is_refused_with_the_steps_that_restore_it_on_all()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync();
        int master = await cluster.MasterPortAsync();
        await WaitForAllAsync(master);
        string backup = Path.Combine(cluster.Directory, "backup");
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SET", "key", "saved")).Text);
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SAVE")).Text);
        File.Copy(Path.Combine(Folder(cluster, master), "dump.rdb"), backup);
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SET", "key", "accident")).Text);
        foreach (int port in cluster.DataPorts.OrderBy(port => port == master))
            await StopAsync(port);

        PutBackup(Folder(cluster, master), backup);
        using (TestProcess refusing = cluster.StartAgain(master))
        {
            Assert.NotEqual(0, await refusing.EndAsync());
            await refusing.LineAsync("To restore a backup: stop all data nodes of the shard");
        }

        foreach (int port in cluster.DataPorts)
        {
            PutBackup(Folder(cluster, port), backup);
            File.Delete(Path.Combine(Folder(cluster, port), "quorum.json"));
        }

        List<TestProcess> started = [.. cluster.DataPorts.Select(cluster.StartAgain)];
        try
        {
            await Eventually.TrueAsync("the reason", async () =>
                await RespConnection.InfoAsync(await cluster.MasterPortAsync(), "replication", "quorum_problem") is { } problem
                && problem.Contains("3 of 3 data nodes are connected", StringComparison.Ordinal)
                && problem.Contains("SENTINEL ACCEPT-DATA-LOSS mymaster", StringComparison.Ordinal));
            await Eventually.TrueAsync("the accepted loss", async () =>
                (await RespConnection.OnceAsync(cluster.SentinelPorts[0], "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster")).Kind != RespKind.Error);
            await Eventually.TrueAsync("a write", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "APPEND", "marker", "x")).Kind == RespKind.Integer);
            foreach (int port in cluster.DataPorts)
            {
                await Eventually.TrueAsync("the new write", async () => (await RespConnection.OnceAsync(port, "EXISTS", "marker")).Integer == 1);
                Assert.Equal("saved", (await RespConnection.OnceAsync(port, "GET", "key")).Text);
            }

            Assert.Equal("0", await RespConnection.InfoAsync(await cluster.MasterPortAsync(), "stats", "sync_partial_ok"));
        }
        finally
        {
            started.ForEach(process => process.Dispose());
        }
    }

    [Fact]
    public async Task Nodes_that_cannot_record_a_weaker_claim_acknowledge_nothing_until_they_can()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.persistence.appendfsync=always"]);
        int master = await cluster.MasterPortAsync();
        await WaitForAllAsync(master);
        int[] replicas = [.. cluster.DataPorts.Where(port => port != master)];
        Assert.Contains("not allowed in a shard with a quorum", (await RespConnection.OnceAsync(master, "DEBUG", "RELOAD", "NOSAVE")).Text, StringComparison.Ordinal);

        foreach (int replica in replicas)
            await WeakenUnrecordedAsync(cluster, replica);
        Assert.Matches("^(UNKNOWNOUTCOME|NOREPLICAS)", (await RespConnection.OnceAsync(master, "INCR", "counter")).Text);
        foreach (int replica in replicas)
            Directory.Delete(Obstacle(cluster, replica));
        await Eventually.TrueAsync("a write", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "SET", "key", "value")).Text == "OK");

        master = await cluster.MasterPortAsync();
        if (replicas.Contains(master))
            Assert.Equal("OK", (await RespConnection.OnceAsync(master, "CONFIG", "SET", "appendfsync", "always")).Text);
        await WeakenUnrecordedAsync(cluster, master);
        Assert.Equal(RespKind.Error, (await RespConnection.OnceAsync(master, "SET", "key", "unrecorded")).Kind);
        await cluster.MasterOtherThanAsync(master);
        await Eventually.TrueAsync("the next master", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "GET", "key")).Text == "value");
    }

    [FailingDiskFact]
    public async Task After_a_failed_fsync_a_node_does_not_vouch_for_its_file_until_it_is_rewritten()
    {
        using FailingDisk disk = await FailingDisk.CreateAsync();
        using LocalCluster cluster = await LocalCluster.StartAsync();
        int master = await cluster.MasterPortAsync();
        int replica = cluster.DataPorts.First(port => port != master);
        await StopAsync(replica);
        using TestProcess started = TestProcess.AkkaKv(disk.Environment, "node", cluster.ConfigurationFile(replica));
        await Eventually.TrueAsync("the link", async () => await RespConnection.InfoAsync(replica, "replication", "master_link_status") == "up");
        await ClaimAsync(cluster, replica, "System");

        disk.Fail("fsync", "*.incr.aof");
        await RespConnection.OnceAsync(cluster.RouterPort, "SET", "key", "value");
        await ClaimAsync(cluster, replica, "Memory");
        disk.Repair();
        await ClaimAsync(cluster, replica, "System");
    }

    private static string Folder(LocalCluster cluster, int port) => Path.Combine(cluster.Directory, $"data-{port}");

    /// <summary>A directory in the place of the temporary file makes every write of quorum.json fail, also for root.</summary>
    private static string Obstacle(LocalCluster cluster, int port) => Path.Combine(Folder(cluster, port), "quorum.json.new");

    private static Task WaitForAllAsync(int master) =>
        Eventually.TrueAsync("three members", async () => await RespConnection.InfoAsync(master, "replication", "quorum_nodes_present") == "3/3");

    private static Task ClaimAsync(LocalCluster cluster, int port, string keptBy) => Eventually.TrueAsync($"the claim {keptBy}", async () =>
        (await File.ReadAllTextAsync(Path.Combine(Folder(cluster, port), "quorum.json"))).Contains($"\"kept-by\": \"{keptBy}\"", StringComparison.Ordinal));

    private static async Task StopAsync(int port)
    {
        int process = await LocalCluster.ProcessIdAsync(port);
        TestProcess.Signal(process, "TERM");
        await Eventually.TrueAsync("the end of a node", () => Task.FromResult(HasEnded(process)));
    }

    private static async Task WeakenUnrecordedAsync(LocalCluster cluster, int port)
    {
        await ClaimAsync(cluster, port, "Disk");
        await Eventually.TrueAsync("the obstacle", () => Task.FromResult(Directory.CreateDirectory(Obstacle(cluster, port)).Exists));
        Assert.Equal("OK", (await RespConnection.OnceAsync(port, "CONFIG", "SET", "appendfsync", "everysec")).Text);
        await Eventually.TrueAsync("the reason", async () =>
            await RespConnection.InfoAsync(port, "replication", "quorum_problem") is { } problem && problem.Contains("quorum.json cannot be written", StringComparison.Ordinal));
    }

    private static void PutBackup(string folder, string backup)
    {
        Directory.Delete(Path.Combine(folder, "appendonlydir"), recursive: true);
        File.Copy(backup, Path.Combine(folder, "dump.rdb"), overwrite: true);
    }

    private static bool HasEnded(int processId)
    {
        try
        {
            using var process = System.Diagnostics.Process.GetProcessById(processId);
            return process.HasExited;
        }
        catch (ArgumentException)
        {
            return true;
        }
    }
}
