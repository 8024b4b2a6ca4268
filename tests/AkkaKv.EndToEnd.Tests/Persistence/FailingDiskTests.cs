using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>Tests how a node handles its data files when the disk's write, fsync and rename calls fail.</summary>
public sealed class FailingDiskTests
{
    private static readonly string[] AppendOnly = ["akkakv.persistence.appendonly=on", "akkakv.persistence.save="];

    [FailingDiskFact]
    public async Task Reads_are_answered_while_a_write_to_the_append_only_file_hangs()
    {
        using var disk = await FailingDisk.CreateAsync();
        var environment = new Dictionary<string, string>(disk.Environment) { ["DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"] = "1" };
        using var node = await DataNode.StartAsync(environment, [.. AppendOnly, "akkakv.persistence.appendfsync=no"]);
        using var writer = await node.ConnectAsync();
        Assert.Equal("OK", (await writer.CallAsync("SET", "key", "value")).Text);
        disk.Fail("stall", "*.incr.aof");

        var write = writer.CallAsync("SET", "other", "value");
        await InfoAsync(node, "aof_delayed_fsync", "1");

        Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
        Assert.False(write.IsCompleted);
        disk.Repair();
        Assert.Equal("OK", (await write).Text);
    }

    [FailingDiskFact]
    public async Task A_save_that_fails_is_reported_and_leaves_the_old_RDB_file()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var node = await DataNode.StartAsync(disk.Environment, "akkakv.persistence.save=3600 1");
        var path = Path.Combine(node.Folder, "dump.rdb");
        Assert.Equal("OK", (await node.CallAsync("SAVE")).Text);
        foreach (var operation in FailingDisk.Operations)
        {
            var old = File.ReadAllBytes(path);
            Assert.Equal("OK", (await node.CallAsync("SET", "key", operation)).Text);
            disk.Fail(operation, "*/dump.rdb*");
            Assert.Contains(FailingDisk.ErrorOf(operation), (await node.CallAsync("SAVE")).Text);
            await node.CallAsync("BGSAVE");
            await InfoAsync(node, "rdb_last_bgsave_status", "err");
            Assert.StartsWith("MISCONF", (await node.CallAsync("SET", "key", "refused")).Text);
            Assert.Equal("ERR Errors trying to SHUTDOWN. Check logs.", (await node.CallAsync("SHUTDOWN")).Text);
            Assert.Equal(old, File.ReadAllBytes(path));
            Assert.Equal([path], Directory.GetFiles(node.Folder, "dump.rdb*"));
            disk.Repair();
            Assert.Equal("OK", (await node.CallAsync("SAVE")).Text);
            Assert.NotEqual(old, File.ReadAllBytes(path));
        }

        // SAVE must also fail if the directory cannot be fsynced, because the rename of the RDB file is not durable until then.
        disk.Fail("fsync", node.Folder);
        Assert.Contains("Input/output error", (await node.CallAsync("SAVE")).Text);
    }

    [FailingDiskFact]
    public async Task With_always_no_write_is_acknowledged_while_the_increment_cannot_be_written_or_fsynced()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var node = await DataNode.StartAsync(disk.Environment, [.. AppendOnly, "akkakv.persistence.appendfsync=always"]);
        foreach (var operation in (string[])["write", "fsync"])
        {
            disk.Fail(operation, "*.incr.aof");
            Assert.Equal($"MISCONF The command was executed, but the AOF file does not have it yet: {FailingDisk.ErrorOf(operation)}",
                (await node.CallAsync("INCR", "counter")).Text);
            Assert.Equal($"MISCONF Errors writing to the AOF file: {FailingDisk.ErrorOf(operation)}", (await node.CallAsync("INCR", "counter")).Text);
            await InfoAsync(node, "aof_last_write_status", "err");
            disk.Repair();
            await Eventually.TrueAsync("writes", async () => !(await node.CallAsync("INCR", "counter")).IsError);
        }

        await node.KillAndRestartAsync();
        Assert.Equal("4", (await node.CallAsync("GET", "counter")).Text);
    }

    [FailingDiskFact]
    public async Task With_everysec_WAITAOF_counts_a_write_whose_fsync_failed_only_after_a_rewrite()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var node = await DataNode.StartAsync(disk.Environment, AppendOnly);
        using var client = await node.ConnectAsync();
        disk.Fail("fsync", "*.incr.aof");
        await client.CallAsync("SET", "key", "value");
        await InfoAsync(node, "aof_last_write_status", "err");
        Assert.Equal("MISCONF Errors writing to the AOF file: Input/output error", (await node.CallAsync("SET", "key", "refused")).Text);
        Assert.Equal(0, (await client.CallAsync("WAITAOF", "1", "0", "50"))[0].Integer);

        // The next fsync of the incremental AOF file succeeds, but that does not make the bytes of the failed fsync durable.
        disk.Fail("fsync", "*.base.rdb*");
        await InfoAsync(node, "aof_last_bgrewrite_status", "err");
        Assert.Equal(0, (await client.CallAsync("WAITAOF", "1", "0", "50"))[0].Integer);
        Assert.Equal("ERR Errors trying to SHUTDOWN. Check logs.", (await node.CallAsync("SHUTDOWN")).Text);
        disk.Repair();
        Assert.Equal(1, (await client.CallAsync("WAITAOF", "1", "0", "30000"))[0].Integer);
        await node.KillAndRestartAsync();
        Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
    }

    [FailingDiskFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_rewrite_that_fails_at_the_base_the_manifest_or_the_directory_leaves_files_that_load()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var node = await DataNode.StartAsync(disk.Environment, AppendOnly);
        (string, string)[] cases = [.. FailingDisk.Operations.SelectMany(operation => new[] { (operation, "*.base.rdb*"), (operation, "*.manifest") }),
            ("fsync", "*/appendonlydir")];
        foreach (var (operation, pattern) in cases)
        {
            await node.CallAsync("INCR", "counter");
            disk.Fail(operation, pattern);
            await node.CallAsync("BGREWRITEAOF");
            Assert.Equal("err", await AofFolder.RewrittenAsync(node.Port));
            var counter = (await node.CallAsync("INCR", "counter")).Integer;
            Assert.Equal($"{counter}", await CounterInCopyAsync(node));
            disk.Repair();
            await node.CallAsync("BGREWRITEAOF");
            Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        }

        await node.KillAndRestartAsync();
        Assert.Equal($"{cases.Length * 2}", (await node.CallAsync("GET", "counter")).Text);
        Assert.Equal(node.NamedAofFiles(), node.AofFiles());
    }

    [FailingDiskFact]
    public async Task An_append_only_file_whose_first_increment_cannot_be_renamed_is_not_relied_on_until_it_can()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var node = await DataNode.StartAsync(disk.Environment, "akkakv.persistence.save=");
        using var client = await node.ConnectAsync();
        disk.Fail("rename", "*.incr.aof");
        await client.CallAsync("CONFIG", "SET", "appendonly", "yes");
        await client.CallAsync("SET", "counter", "1");
        await InfoAsync(node, "aof_last_bgrewrite_status", "err");
        Assert.Equal(0, (await client.CallAsync("WAITAOF", "1", "0", "50"))[0].Integer);
        disk.Repair();
        Assert.Equal(1, (await client.CallAsync("WAITAOF", "1", "0", "30000"))[0].Integer);
        Assert.Equal("1", await CounterInCopyAsync(node));
    }

    [FailingDiskFact]
    public async Task A_replica_whose_snapshot_cannot_be_spooled_gets_none_of_it_and_can_retry()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var node = await DataNode.StartAsync(disk.Environment);
        disk.Fail("write", "*.rdb.tmp*");
        using (var replica = await node.ConnectAsync())
        {
            await replica.SendAsync("SYNC");
            Assert.Contains("No space left on device", await node.Process.LineAsync("No snapshot for replica"));
            await InfoAsync(node, "connected_slaves", "0");
        }

        disk.Repair();
        using var again = await node.ConnectAsync();
        await again.SendAsync("SYNC");
        await Eventually.TrueAsync(
            "the snapshot", async () => (await node.CallAsync("INFO", "replication")).Text.Contains("state=online", StringComparison.Ordinal));
    }

    private static Task InfoAsync(DataNode node, string field, string value) =>
        Eventually.TrueAsync($"{field}:{value}", async () => await RespConnection.InfoAsync(node.Port, "default", field) == value);

    /// <summary>Starts another node on a copy of the append-only file, as a crash would leave it now.</summary>
    private static async Task<string> CounterInCopyAsync(DataNode node)
    {
        using var copy = new TestDirectory();
        var directory = Directory.CreateDirectory(Path.Combine(copy.FullName, "appendonlydir")).FullName;
        foreach (var name in node.NamedAofFiles())
        {
            File.Copy(node.AofPath(name), Path.Combine(directory, name));
        }

        using var other = await DataNode.StartAsync([.. AppendOnly, $"akkakv.data-dir={copy.FullName}"]);
        return (await other.CallAsync("GET", "counter")).Text;
    }
}
