using System.Text;
using AkkaKv.EndToEnd.Tests.Backups;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>What a replica or a copy leaves out stops a handover or cutover, until the operator accepts the loss.</summary>
public sealed class LeftOutDataTests
{
    private static readonly string History = new('a', 40);

    /// <summary>Written by RediSearch 8.0.2 in Redis 8.8. The index "sounds" has a PHONETIC field.</summary>
    private static readonly byte[] RealSnapshot = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Replication", "search-8.0.2.rdb"));

    /// <summary>The same without a checksum, and with Tamil (24) as the language of "sounds", so that AkkaKv cannot hold that index.</summary>
    private static readonly byte[] Snapshot = [.. RealSnapshot[..0x20F], 24, .. RealSnapshot[0x210..^8], .. new byte[8]];

    [Fact]
    public async Task Nothing_of_the_real_file_is_left_out()
    {
        await using var node = await InProcessNode.StartWithFilesAsync(
            folder => File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(folder).FullName, "dump.rdb"), RealSnapshot));

        await Eventually.TrueAsync("both documents by their sound", async () =>
            (await RespConnection.OnceAsync(node.Port, "FT.SEARCH", "sounds", "tee", "NOCONTENT")).Items is [{ Integer: 2 }, _, _]);
        Assert.Equal(4, (await RespConnection.OnceAsync(node.Port, "FT._LIST")).Items.Count());
    }

    [Fact]
    public async Task A_replica_reports_its_losses_across_a_restart_and_refuses_a_handover()
    {
        using var master = new HostileMaster();
        using var replica = await DataNode.StartAsync($"akkakv.replication.replicaof=127.0.0.1:{master.Port}");
        await SynchronizeAsync();
        await replica.CallAsync("SAVE");
        replica.Process.Kill();
        await replica.RestartAsync();
        Assert.Equal("1", await RespConnection.InfoAsync(replica.Port, "replication", "slave_data_may_differ"));
        Assert.Single((await replica.CallAsync("REPLCONF", "LOST-WRITES", "LIST")).Items);

        await SynchronizeAsync();
        AssertNamesLosses((await replica.CallAsync("PSYNC", History, "1", "FAILOVER")).Text);
        Assert.Equal("slave", await RespConnection.InfoAsync(replica.Port, "replication", "role"));

        await replica.CallAsync("REPLICAOF", "NO", "ONE");
        await Eventually.TrueAsync("the list's deletion", () => Task.FromResult(!File.Exists(Path.Combine(replica.Folder, "lost-writes.txt"))));

        Task SynchronizeAsync() => Eventually.TrueAsync("the snapshot", async () =>
        {
            await master.ServeOnceAsync([.. Encoding.ASCII.GetBytes($"+FULLRESYNC {History} 0\r\n${Snapshot.Length}\r\n"), .. Snapshot]);
            return await RespConnection.InfoAsync(replica.Port, "replication", "master_replid") == History;
        });
    }

    [Fact]
    public async Task A_file_that_loads_in_part_keeps_a_score_field_but_not_its_replication_position()
    {
        // Auxiliary fields go after the header. A checksum of zero is not verified.
        var position = ((string[][])[["repl-stream-db", "0"], ["repl-id", History], ["repl-offset", "77"]])
            .SelectMany(field => Encoding.Latin1.GetBytes($"\u00fa{(char)field[0].Length}{field[0]}{(char)field[1].Length}{field[1]}"));
        byte[] file = [.. Snapshot[..9], .. position, .. Snapshot[9..^8], .. new byte[8]];
        await using var node = await InProcessNode.StartWithFilesAsync(
            folder => File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(folder).FullName, "dump.rdb"), file));

        await Eventually.TrueAsync("the better document first", async () =>
            (await RespConnection.OnceAsync(node.Port, "FT.SEARCH", "ranked", "tea", "NOCONTENT")).Items is [_, { Text: "doc:2" }, { Text: "doc:1" }]);
        Assert.Equal("teapot", (await RespConnection.OnceAsync(node.Port, "FT.SUGGET", "names", "te"))[0].Text);
        Assert.Contains("default_language", (await RespConnection.OnceAsync(node.Port, "FT.INFO", "german")).ToString());
        Assert.DoesNotContain(History, await node.CallAsync("INFO", "replication"));
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public async Task The_replica_of_a_replica_inherits_its_losses_and_Redis_hands_over_when_they_are_accepted()
    {
        using var source = new CopySource(ReferenceServer.Redis88);
        var port = await source.StartServerAsync();
        await using var first = await InProcessNode.StartAsync();
        await using var second = await InProcessNode.StartAsync();
        await first.FollowAsync(port);

        // The replica's own key makes the master's write fail there.
        await first.CallAsync("CONFIG", "SET", "replica-read-only", "no");
        await first.CallAsync("SET", "array", "text");
        await RespConnection.OnceAsync(port, "ARSET", "array", "0", "x");
        await Eventually.TrueAsync("the loss", async () => await first.InfoAsync("replication", "slave_data_may_differ") == "1");
        await second.FollowAsync(first.Port);
        Assert.Contains("ARSET", (await RespConnection.OnceAsync(second.Port, "REPLCONF", "LOST-WRITES", "LIST")).ToString());

        await second.CallAsync("CLIENT", "KILL", "TYPE", "master");
        await Eventually.TrueAsync("another snapshot", async () => await first.InfoAsync("stats", "sync_full") == "2");

        Assert.Equal("master", await FailOverAsync());
        await first.CallAsync("REPLCONF", "LOST-WRITES", "ACCEPT");
        Assert.Equal("slave", await FailOverAsync());

        async Task<string?> FailOverAsync()
        {
            await Eventually.TrueAsync("the start", async () => !(await RespConnection.OnceAsync(port, "FAILOVER")).IsError);
            await Eventually.TrueAsync("the end", async () => await RespConnection.InfoAsync(port, "replication", "master_failover_state") == "no-failover");
            return await RespConnection.InfoAsync(port, "replication", "role");
        }
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public async Task A_copy_is_cut_over_or_promoted_only_when_its_losses_are_accepted()
    {
        using var source = new CopySource(ReferenceServer.Redis88);
        var port = await source.StartServerAsync();
        Assert.Equal("OK", (await RespConnection.OnceAsync(port, "ACL", "SETUSER", "worker", "+lolwut")).Text);
        using var proxy = new SnapshotReplacingProxy(port, Snapshot);
        await using var target = await InProcessNode.StartAsync();
        string[] to = ["copy", "--to", $"127.0.0.1:{target.Port}"];
        string[] copy = [.. to, "--from", $"127.0.0.1:{proxy.Port}", "--cutover", "--pause", "1s", "--work-dir", Path.Combine(target.Folder, "work")];

        Assert.Contains("Nothing was cut over", await RunAsync(succeeds: false, copy));
        await RunAsync(succeeds: false, [.. to, "--promote"]);
        Assert.DoesNotContain("equal data", await RunAsync(succeeds: true, [.. copy, "--accept-data-loss"]));
        Assert.Equal(3, (await RespConnection.OnceAsync(target.Port, "DBSIZE")).Integer);

        static async Task<string> RunAsync(bool succeeds, string[] arguments)
        {
            using var process = TestProcess.AkkaKv(arguments);
            Assert.True(succeeds == (await process.EndAsync() == 0), process.Output);
            var verdict = process.Output[process.Output.IndexOf("accept", StringComparison.Ordinal)..];
            AssertNamesLosses(verdict);
            Assert.Contains("The user \"worker\"", verdict);
            return process.Output;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_conversion_keeps_suggestions_and_leaves_out_indexes_on_request(bool isAccepted)
    {
        using var directory = new TestDirectory();
        var source = Path.Combine(AppContext.BaseDirectory, "Replication", "search-8.0.2.rdb");
        string[] convert = ["convert", "--for", "redis-8.8-modules", source, Path.Combine(directory.FullName, "dump.rdb")];
        string[] arguments = isAccepted ? [.. convert, "--without-indexes"] : convert;
        using var process = TestProcess.AkkaKv(arguments);

        Assert.Equal(isAccepted, await process.EndAsync() == 0);
        Assert.Contains(
            isAccepted ? "teapot" : "--without-indexes", isAccepted ? File.ReadAllText(convert[^1], Encoding.Latin1) : process.Output);
    }

    private static void AssertNamesLosses(string text) => Assert.Contains("\"sounds\"", text);
}
