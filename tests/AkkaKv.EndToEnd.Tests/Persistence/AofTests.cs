using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>
/// The append-only file of a real node: what is in it after a kill, how it is rewritten, turned on and off, and what becomes of damaged ones.
/// </summary>
public sealed class AofTests
{
    private static readonly string[] On = ["akkakv.persistence.appendonly=on", "akkakv.persistence.save="];
    private static readonly string[] Always = [.. On, "akkakv.persistence.appendfsync=always"];

    [Fact]
    public async Task All_types_are_there_after_a_kill()
    {
        using var node = await DataNode.StartAsync(On);
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 1);
        await node.CallAsync("FUNCTION", "LOAD", "#!lua name=mine\nredis.register_function('answer', function() return 42 end)");
        await Eventually.TrueAsync(
            "everything to be written", async () => await RespConnection.InfoAsync(node.Port, "persistence", "aof_buffer_length") == "0");
        var digest = await AofFolder.DigestAsync(node.Port);
        Assert.Equal("OK", (await node.CallAsync("DEBUG", "LOADAOF")).Text);
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
        await node.KillAndRestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
        Assert.Equal(42, (await node.CallAsync("FCALL", "answer", "0")).Integer);
        Assert.Equal(["appendonly.aof.1.base.rdb", "appendonly.aof.1.incr.aof", "appendonly.aof.manifest"], node.AofFiles());
    }

    [Fact]
    public async Task A_rewrite_has_the_data_of_its_start_and_the_increment_has_later_writes()
    {
        using var node = await DataNode.StartAsync(On);
        await node.CallAsync("DEBUG", "POPULATE", "100000", "key", "50");
        Assert.Equal("Background append only file rewriting started", (await node.CallAsync("BGREWRITEAOF")).Text);
        var second = (await node.CallAsync("BGREWRITEAOF")).Text;
        Assert.True(second is "ERR Background append only file rewriting already in progress" or "Background append only file rewriting started", second);
        using (var connection = await node.ConnectAsync())
        {
            for (var number = 0; number < 3000; number++)
            {
                await connection.SendAsync("INCR", $"counter:{number % 100}");
            }

            for (var number = 0; number < 3000; number++)
            {
                Assert.False((await connection.ReceiveAsync()).IsError);
            }
        }

        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        var digest = await AofFolder.DigestAsync(node.Port);
        Assert.Equal(3, node.AofFiles().Length);
        node.Process.Signal("TERM");
        await node.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
        Assert.Equal("30", (await node.CallAsync("GET", "counter:99")).Text);
    }

    [Fact]
    public async Task It_is_rewritten_by_itself_when_it_has_grown()
    {
        using var node = await DataNode.StartAsync([.. On, "akkakv.persistence.auto-aof-rewrite-min-size=64kb"]);
        using var connection = await node.ConnectAsync();
        var value = new string('x', 1000);
        for (var number = 0; number < 100; number++)
        {
            await connection.CallAsync("SET", "key", value);
        }

        await Eventually.TrueAsync("a rewrite", async () => await RespConnection.InfoAsync(node.Port, "persistence", "aof_rewrites") != "0");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        Assert.InRange(long.Parse((await RespConnection.InfoAsync(node.Port, "persistence", "aof_current_size"))!), 100, 64 * 1024);
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task It_is_turned_on_and_off_while_the_node_runs()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 2);
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "appendonly", "yes", "appendfsync", "always")).Text);
        Assert.Equal("1", await RespConnection.InfoAsync(node.Port, "persistence", "aof_enabled"));
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 3);
        var digest = await AofFolder.DigestAsync(node.Port);
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "appendonly", "no")).Text);
        await node.CallAsync("SET", "not in the file", "1");
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "appendonly", "yes")).Text);
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        await node.CallAsync("DEL", "not in the file");
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "appendonly", "no")).Text);
        Assert.Equal("0", await RespConnection.InfoAsync(node.Port, "persistence", "aof_enabled"));
        using var other = await DataNode.StartAsync(On);
        other.Process.Kill();
        await other.Process.EndAsync();
        Directory.Delete(other.AofPath(), recursive: true);
        Directory.Move(node.AofPath(), other.AofPath());
        await other.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(other.Port));
    }

    [Fact]
    public async Task An_AOF_enabled_during_BGREWRITEAOF_has_all_later_writes()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await node.CallAsync("DEBUG", "POPULATE", "200000", "key", "50");
        using (var connection = await node.ConnectAsync())
        {
            await AofFolder.PipelineAsync(connection, ["BGREWRITEAOF"], ["INCR", "counter"], ["CONFIG", "SET", "appendonly", "yes"], ["INCR", "counter"]);
        }

        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        await node.CallAsync("INCR", "counter");
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "appendonly", "no")).Text);
        Assert.Equal(node.NamedAofFiles(), node.AofFiles());
        var digest = await AofFolder.DigestAsync(node.Port);
        Assert.Equal("OK", (await node.CallAsync("DEBUG", "LOADAOF")).Text);
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
    }

    [Fact]
    public async Task An_AOF_toggled_repeatedly_during_rewrites_is_complete_and_leaves_no_stray_files()
    {
        using var node = await DataNode.StartAsync(On);
        await node.CallAsync("DEBUG", "POPULATE", "200000", "key", "50");
        using (var connection = await node.ConnectAsync())
        {
            string[][] round = [["CONFIG", "SET", "appendonly", "no"], ["INCR", "counter"], ["CONFIG", "SET", "appendonly", "yes"], ["INCR", "counter"]];
            await AofFolder.PipelineAsync(connection, [["BGREWRITEAOF"], .. Enumerable.Repeat(round, 12).SelectMany(request => request)]);
        }

        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        Assert.Equal("24", (await node.CallAsync("GET", "counter")).Text);
        await Eventually.TrueAsync("the files of the abandoned rewrites to go", () => Task.FromResult(node.NamedAofFiles().SequenceEqual(node.AofFiles())));
        var digest = await AofFolder.DigestAsync(node.Port);
        Assert.Equal("OK", (await node.CallAsync("DEBUG", "LOADAOF")).Text);
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));

        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "appendonly", "no")).Text);
        using (var connection = await node.ConnectAsync())
        {
            await AofFolder.PipelineAsync(connection, ["CONFIG", "SET", "appendonly", "yes"], ["CONFIG", "SET", "appendonly", "no"]);
        }

        await Eventually.TrueAsync("the files of the abandoned rewrite to go", () => Task.FromResult(node.NamedAofFiles().SequenceEqual(node.AofFiles())));
    }

    [Fact]
    public async Task A_SHUTDOWN_that_is_refused_because_the_first_base_is_not_written_yet_does_not_stop_the_base()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await node.CallAsync("DEBUG", "POPULATE", "200000", "key", "50");
        using (var connection = await node.ConnectAsync())
        {
            await connection.SendRawAsync("CONFIG SET appendonly yes\r\nSHUTDOWN\r\n");
            Assert.Equal("OK", (await connection.ReceiveAsync()).Text);
            Assert.Equal("ERR Errors trying to SHUTDOWN. Check logs.", (await connection.ReceiveAsync()).Text);
        }

        await Eventually.TrueAsync("the first base", () => Task.FromResult(File.Exists(node.AofPath("appendonly.aof.manifest"))));
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        Assert.Equal("OK", (await node.CallAsync("DEBUG", "LOADAOF")).Text);
    }

    [Fact]
    public async Task The_first_append_only_file_begins_with_the_data_of_the_RDB_file()
    {
        using var node = await DataNode.StartAsync(Always);
        await node.CallAsync("SET", "key", "value");
        await node.CallAsync("SAVE");
        node.Process.Kill();
        await node.Process.EndAsync();
        Directory.Delete(node.AofPath(), recursive: true);
        await node.RestartAsync();
        Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
        await node.CallAsync("SET", "key", "newer");
        await node.KillAndRestartAsync();
        Assert.Equal("newer", (await node.CallAsync("GET", "key")).Text);
    }

    [Fact]
    public async Task A_partial_write_is_truncated_or_refused()
    {
        using var node = await DataNode.StartAsync(Always);
        await node.CallAsync("SET", "key", "value");
        node.Process.Kill();
        await node.Process.EndAsync();
        var path = node.AofPath("appendonly.aof.1.incr.aof");
        var whole = File.ReadAllBytes(path);
        foreach (var rest in (string[])["*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nbro", "*1\r\n$5\r\nMULTI\r\n*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$1\r\nx\r\n",
            "\0\0\0\0", "*"])
        {
            File.WriteAllBytes(path, [.. whole, .. Encoding.Latin1.GetBytes(rest)]);
            await node.RestartAsync();
            Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
            await node.Process.LineAsync($"bytes from offset {whole.Length} on are cut off");
            node.Process.Kill();
            await node.Process.EndAsync();
            Assert.Equal(whole, File.ReadAllBytes(path));
        }
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task An_unused_incremental_file_does_not_prevent_startup_after_an_interrupted_write()
    {
        using var node = await DataNode.StartAsync(Always);
        await node.CallAsync("SET", "key", "value");
        node.Process.Kill();
        await node.Process.EndAsync();
        File.AppendAllText(node.AofPath("appendonly.aof.1.incr.aof"), "*3\r\n$3\r\nSET");
        File.AppendAllText(node.AofPath("appendonly.aof.manifest"), "file appendonly.aof.2.incr.aof seq 2 type i\n");
        File.Create(node.AofPath("appendonly.aof.2.incr.aof")).Dispose();
        await node.RestartAsync();
        Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
        await node.CallAsync("SET", "key", "newer");
        await node.KillAndRestartAsync();
        Assert.Equal("newer", (await node.CallAsync("GET", "key")).Text);
    }

    [Theory]
    [InlineData("*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nbrok", "aof-load-truncated=off", "ends inside a command")]
    [InlineData("*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$50\r\nvalue\r\n*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$1\r\nx\r\n", "aof-load-truncated=on", "a length is damaged")]
    [InlineData("*1\r\n$4\r\nNOPE\r\n", "aof-load-truncated=on", "unknown command 'NOPE'")]
    public async Task A_damaged_AOF_fails_startup_and_is_left_unchanged(string rest, string setting, string expected)
    {
        using var node = await DataNode.StartAsync([.. Always, $"akkakv.persistence.{setting}"]);
        await node.CallAsync("SET", "key", "value");
        node.Process.Kill();
        await node.Process.EndAsync();
        var path = node.AofPath("appendonly.aof.1.incr.aof");
        var whole = File.ReadAllBytes(path);
        byte[] damaged = [.. whole, .. Encoding.Latin1.GetBytes(rest)];
        File.WriteAllBytes(path, damaged);
        await node.RelaunchAsync();
        Assert.NotEqual(0, await node.Process.EndAsync());
        Assert.Contains(path, node.Process.Output);
        Assert.Contains(expected, node.Process.Output);
        Assert.Contains($"at offset {whole.Length}", node.Process.Output);
        Assert.Equal(damaged, File.ReadAllBytes(path));
    }

    [Fact]
    public async Task A_standalone_node_refuses_a_flipped_bit_and_an_empty_base_and_starts_when_the_advice_is_followed()
    {
        using var node = await DataNode.StartAsync(Always);
        await node.CallAsync("SET", "balance", "500");
        var (increment, first) = (node.AofPath("appendonly.aof.1.incr.aof"), node.AofPath("appendonly.aof.1.base.rdb"));
        var offset = File.ReadAllBytes(increment).Length;
        await node.CallAsync("SET", "balance", "1000");
        node.Process.Kill();
        await node.Process.EndAsync();
        File.WriteAllText(increment, File.ReadAllText(increment).Replace("\n1000", "\n9000", StringComparison.Ordinal));
        await node.RelaunchAsync();
        Assert.NotEqual(0, await node.Process.EndAsync());
        Assert.Contains($"wrong checksum of the commands at offset {offset}. The files are unchanged.", node.Process.Output);
        Assert.Contains("truncate that increment at the named offset", node.Process.Output);

        File.WriteAllBytes(increment, File.ReadAllBytes(increment)[..offset]);
        var whole = File.ReadAllBytes(first);
        File.WriteAllBytes(first, []);
        await node.RelaunchAsync();
        Assert.NotEqual(0, await node.Process.EndAsync());
        File.WriteAllBytes(first, whole);
        await node.RestartAsync();
        Assert.Equal("500", (await node.CallAsync("GET", "balance")).Text);
    }

    [Theory]
    [InlineData("file appendonly.aof.1.base.rdb seq 1 type b\nfile nowhere seq 1 type i\n", "the manifest names nowhere, which is not there")]
    [InlineData("file appendonly.aof.1.base.rdb\n", "line 1 of the manifest")]
    public async Task An_invalid_manifest_fails_startup(string manifest, string expected)
    {
        using var node = await DataNode.StartAsync(On);
        node.Process.Kill();
        await node.Process.EndAsync();
        File.WriteAllText(node.AofPath("appendonly.aof.manifest"), manifest);
        await node.RelaunchAsync();
        Assert.NotEqual(0, await node.Process.EndAsync());
        Assert.Contains("appendonly.aof.manifest", node.Process.Output);
        Assert.Contains(expected, node.Process.Output);
    }

    [Fact]
    public async Task A_replica_writes_an_append_only_file_and_rewrites_it_after_a_full_resynchronisation()
    {
        using var master = await DataNode.StartAsync("akkakv.persistence.save=");
        await AofFolder.WriteAllTypesAsync(master.Port, seed: 4);
        using var replica = await DataNode.StartAsync(Always);
        await replica.CallAsync("SET", "of its own", "lost");
        Assert.Equal("OK", (await replica.CallAsync("REPLICAOF", "127.0.0.1", $"{master.Port}")).Text);
        await Eventually.TrueAsync("the link", async () => await RespConnection.InfoAsync(replica.Port, "replication", "master_link_status") == "up");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(replica.Port));
        await AofFolder.WriteAllTypesAsync(master.Port, seed: 5);
        Assert.Equal(1, (await master.CallAsync("WAIT", "1", "10000")).Integer);
        var digest = await AofFolder.DigestAsync(master.Port);
        Assert.Equal(digest, await AofFolder.DigestAsync(replica.Port));
        await Eventually.TrueAsync(
            "everything to be on the disk", async () => await RespConnection.InfoAsync(replica.Port, "persistence", "aof_buffer_length") == "0");
        replica.Process.Kill();
        await replica.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(replica.Port));
    }

    [Fact]
    public async Task WAITAOF_answers_when_the_disk_has_it()
    {
        using var node = await DataNode.StartAsync(On);
        using var connection = await node.ConnectAsync();
        await connection.CallAsync("SET", "key", "value");
        Assert.Equal([1L, 0L], (await connection.CallAsync("WAITAOF", "1", "0", "10000")).Items.Select(item => item.Integer));
        await connection.CallAsync("SET", "key", "other");
        Assert.Equal([1L, 0L], (await connection.CallAsync("WAITAOF", "1", "1", "1500")).Items.Select(item => item.Integer));
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task WAITAOF_waits_for_replicas_that_fsync_every_write() => AssertWaitsForReplicasAsync("always");

    [Fact]
    public Task WAITAOF_waits_for_replicas_that_fsync_every_second() => AssertWaitsForReplicasAsync("everysec");

    private static async Task AssertWaitsForReplicasAsync(string fsync)
    {
        using var master = await DataNode.StartAsync("akkakv.persistence.save=");
        using var replica = await DataNode.StartReplicaAsync(master.Port, [.. On, $"akkakv.persistence.appendfsync={fsync}"]);
        Assert.Equal("ok", await AofFolder.RewrittenAsync(replica.Port));
        using var connection = await master.ConnectAsync();
        for (var number = 0; number < 2; number++)
        {
            await connection.CallAsync("SET", "key", $"{number}");
            Assert.Equal([0L, 1L], (await connection.CallAsync("WAITAOF", "0", "1", "20000")).Items.Select(item => item.Integer));
        }

        await connection.CallAsync("CONFIG", "SET", "appendonly", "yes");
        Assert.Equal([1L, 1L], (await connection.CallAsync("WAITAOF", "1", "1", "20000")).Items.Select(item => item.Integer));
        await replica.KillAndRestartAsync();
        Assert.Equal("1", (await replica.CallAsync("GET", "key")).Text);
        Assert.Equal("OK", (await replica.CallAsync("CONFIG", "SET", "appendonly", "no")).Text);
        await connection.CallAsync("SET", "key", "not on its disk");
        Assert.Equal([1L, 0L], (await connection.CallAsync("WAITAOF", "1", "1", "1500")).Items.Select(item => item.Integer));
    }
}
