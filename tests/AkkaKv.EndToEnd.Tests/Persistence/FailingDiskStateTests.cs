using AkkaKv.EndToEnd.Tests.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>The small files of a process (settings, users, state) on a disk whose write, fsync and rename fail.</summary>
public sealed class FailingDiskStateTests : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly int _port = FreePorts.One();

    public void Dispose() => _directory.Dispose();

    [FailingDiskFact]
    public async Task CONFIG_REWRITE_and_ACL_SAVE_report_the_error_and_leave_settings_json_and_the_ACL_file()
    {
        using var disk = await FailingDisk.CreateAsync();
        var users = _directory.Write("users.acl", "");
        using var node = await DataNode.StartAsync(disk.Environment, $"akkakv.gateway.acl-file={users}");
        await AssertReportedAsync(
            disk, node.Port, Path.Combine(node.Folder, "settings.json"), number => ["CONFIG", "SET", "slowlog-max-len", number], ["CONFIG", "REWRITE"]);
        await AssertReportedAsync(disk, node.Port, users, number => ["ACL", "SETUSER", number], ["ACL", "SAVE"]);
    }

    [FailingDiskFact]
    public async Task A_server_serves_without_its_pid_file_and_CONFIG_REWRITE_reports_the_error_and_leaves_redis_conf()
    {
        using var disk = await FailingDisk.CreateAsync();
        var file = _directory.Write("redis.conf", $"bind 127.0.0.1\nport {_port}\ndir {_directory.FullName}\npidfile {PathOf("redis.pid")}\n");
        disk.Fail("write", "*/redis.pid");
        using var server = await StartAsync(disk, "redis-server", file);
        Assert.Contains("No space left on device", await server.LineAsync("pidfile:"));

        // No pid file may be left after the failed write, because a partly written process id would name another process.
        Assert.False(File.Exists(PathOf("redis.pid")));
        await AssertReportedAsync(disk, _port, file, number => ["CONFIG", "SET", "slowlog-max-len", number], ["CONFIG", "REWRITE"]);
    }

    [FailingDiskFact]
    public async Task A_sentinel_reports_the_error_and_gives_no_vote_while_sentinel_json_cannot_be_written_and_works_without_sentinel_conf()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var master = await DataNode.StartAsync();
        var file = _directory.Write(
            "sentinel.conf", $"bind 127.0.0.1\nport {_port}\ndir {_directory.FullName}\nsentinel monitor mymaster 127.0.0.1 {master.Port} 2\n");
        using var sentinel = await StartAsync(disk, "redis-sentinel", file);
        Assert.Equal("OK", (await RespConnection.OnceAsync(_port, "SENTINEL", "FLUSHCONFIG")).Text);
        var state = Directory.GetFiles(_directory.FullName, "sentinel.json", SearchOption.AllDirectories).Single();
        var number = 70_000;
        foreach (var operation in FailingDisk.Operations)
        {
            var (epoch, candidate) = ($"{++number}", new string((char)('a' + (number % 6)), 40));
            disk.Fail(operation, "*/sentinel.json*");
            Assert.StartsWith("ERR Failed to save config file", (await RespConnection.OnceAsync(_port, "SENTINEL", "FLUSHCONFIG")).Text);
            var old = File.ReadAllText(state);
            string[] request = ["SENTINEL", "is-master-down-by-addr", "127.0.0.1", $"{master.Port}", epoch, candidate];
            using var asker = await RespConnection.OpenAsync(_port);
            var vote = asker.CallAsync(request);
            for (var failures = 0; failures < 3; failures++)
            {
                Assert.True((await RespConnection.OnceAsync(_port, "SENTINEL", "FLUSHCONFIG")).IsError);
            }

            Assert.False(vote.IsCompleted && (await vote).Items.Any(item => item.Text == candidate));
            Assert.Equal(old, File.ReadAllText(state));
            disk.Repair();
            await Eventually.TrueAsync("the vote", async () => (await RespConnection.OnceAsync(_port, request))[1].Text == candidate);
            Assert.Contains(epoch, File.ReadAllText(state));
            await vote;
        }

        foreach (var operation in FailingDisk.Operations)
        {
            await Eventually.TrueAsync(
                "the last change in sentinel.conf", () => Task.FromResult(File.ReadAllText(file).Contains($" {number}", StringComparison.Ordinal)));
            disk.Fail(operation, "*/sentinel.conf*");
            var old = File.ReadAllText(file);
            Assert.Equal("OK", (await RespConnection.OnceAsync(_port, "SENTINEL", "SET", "mymaster", "failover-timeout", $"{++number}")).Text);
            await disk.FailedAsync();
            await sentinel.LineAsync("sentinel.conf cannot be written");
            Assert.Equal(old, File.ReadAllText(file));
            disk.Repair();
            Assert.Equal("OK", (await RespConnection.OnceAsync(_port, "SENTINEL", "SET", "mymaster", "failover-timeout", $"{++number}")).Text);
        }
    }

    [FailingDiskFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_node_that_cannot_write_its_address_or_copy_its_backup_does_not_start_and_does_when_the_disk_works()
    {
        using var disk = await FailingDisk.CreateAsync();
        using (var source = await DataNode.StartAsync())
        {
            await source.CallAsync("SET", "key", "value");
            await source.CallAsync("SAVE");
            File.Copy(Path.Combine(source.Folder, "dump.rdb"), PathOf("dump.rdb"));
        }

        string[] arguments = ["node", "--set", $"akkakv.data-dir={_directory.FullName}", "--set", $"akkakv.gateway.port={_port}"];
        foreach (var operation in (string[])["fsync", "rename"])
        {
            await AssertNoStartAsync(disk, operation, "dump.rdb", arguments);
        }

        (await StartAsync(disk, arguments)).Dispose();

        // Rename the node's directory, because the node writes address.json only when its address differs from the one in the directory's name.
        Directory.Move(PathOf($"127.0.0.1-{_port}"), PathOf($"10.1.0.7-{_port}"));
        foreach (var operation in FailingDisk.Operations)
        {
            await AssertNoStartAsync(disk, operation, "address.json", arguments);
        }

        using var node = await StartAsync(disk, arguments);
        await Eventually.TrueAsync("the backup's data", async () => (await RespConnection.OnceAsync(_port, "GET", "key")).Text == "value");
    }

    [FailingDiskFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_node_that_cannot_write_its_shard_assignment_or_its_cluster_file_does_not_start_and_keeps_the_cluster_file()
    {
        using var disk = await FailingDisk.CreateAsync();
        var ports = FreePorts.Block(4);
        var nodes = ClusterMembershipTests.Nodes
            .Replace("10.0.0.", "127.0.0.", StringComparison.Ordinal).Replace(":17000", $":{ports + 1}", StringComparison.Ordinal)
            .Replace(":7000", $":{ports}", StringComparison.Ordinal);
        var cluster = _directory.Write("nodes.conf", nodes);
        var file = _directory.Write("redis.conf",
            $"bind 127.0.0.1\nport {ports}\ncluster-port {ports + 1}\ndir {_directory.FullName}\ncluster-enabled yes\ncluster-config-file nodes.conf\n");
        var environment = new Dictionary<string, string>(disk.Environment) { ["AKKAKV_SENTINEL_PORT"] = $"{ports + 2}" };
        foreach (var name in (string[])["place.json", "nodes.conf"])
        {
            foreach (var operation in FailingDisk.Operations)
            {
                await AssertNoStartAsync(disk, operation, name, ["redis-server", file], environment);
                Assert.Equal(nodes, File.ReadAllText(cluster));
            }
        }

        using var node = TestProcess.AkkaKv(environment, "redis-server", file);
        await Eventually.TrueAsync("the node", async () => (await RespConnection.OnceAsync(ports, "PING")).Text == "PONG");
        Assert.NotEqual(nodes, File.ReadAllText(cluster));
    }

    /// <summary>
    /// Makes each disk operation fail in turn. Asserts that the command that saves the file reports an error and leaves the file unchanged, and succeeds once
    /// the disk works again.
    /// </summary>
    private static async Task AssertReportedAsync(FailingDisk disk, int port, string path, Func<string, string[]> change, string[] save)
    {
        var number = 70_000;
        await RespConnection.OnceAsync(port, change($"{number}"));
        Assert.Equal("OK", (await RespConnection.OnceAsync(port, save)).Text);
        foreach (var operation in FailingDisk.Operations)
        {
            var old = File.ReadAllText(path);
            Assert.Equal("OK", (await RespConnection.OnceAsync(port, change($"{++number}"))).Text);
            disk.Fail(operation, $"{path}*");
            Assert.StartsWith("ERR", (await RespConnection.OnceAsync(port, save)).Text);
            Assert.Equal(old, File.ReadAllText(path));
            Assert.Equal([path], Directory.GetFiles(Path.GetDirectoryName(path)!, $"{Path.GetFileName(path)}*"));
            disk.Repair();
            Assert.Equal("OK", (await RespConnection.OnceAsync(port, save)).Text);
            Assert.Contains($"{number}", File.ReadAllText(path));
        }
    }

    private static async Task AssertNoStartAsync(
        FailingDisk disk, string operation, string name, string[] arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        disk.Fail(operation, $"*/{name}*");
        using var node = TestProcess.AkkaKv(environment ?? disk.Environment, arguments);
        Assert.Equal(1, await node.EndAsync());
        Assert.Contains(FailingDisk.ErrorOf(operation), node.Output);
        disk.Repair();
    }

    private string PathOf(string name) => Path.Combine(_directory.FullName, name);

    private async Task<TestProcess> StartAsync(FailingDisk disk, params string[] arguments)
    {
        var process = TestProcess.AkkaKv(disk.Environment, arguments);
        try
        {
            await Eventually.TrueAsync("the server", async () => (await RespConnection.OnceAsync(_port, "PING")).Text == "PONG");
            return process;
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }
}
