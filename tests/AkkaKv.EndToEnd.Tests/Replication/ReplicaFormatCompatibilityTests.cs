using System.Text;
using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Each Redis or Valkey replica gets data in a form that it understands, or is refused with the key and the reason.</summary>
public sealed class ReplicaFormatCompatibilityTests
{
    [RequiresProgram(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    public async Task Only_the_replica_that_cannot_hold_an_expiring_field_is_disconnected_and_it_returns_when_the_field_is_gone()
    {
        using var master = await DataNode.StartAsync();
        using var client = new RawConnection(master.Port);
        client.Ask("HSET", "h", "f", "v", "g", "w");
        string[] follow = ["--replicaof", "127.0.0.1", $"{master.Port}"];
        using var old = new ReferenceRedisServer(ReferenceServer.Redis70, follow);
        using var valkey = new ReferenceRedisServer(ReferenceServer.Valkey, follow);

        // Without the RDB channel, Redis 8.8's handshake is the same as that of Redis 7.0 and 7.4.
        using var newer = new ReferenceRedisServer(ReferenceServer.Redis88, [.. follow, "--repl-rdb-channel", "no"]);
        Assert.Equal(3, client.Ask("WAIT", "3", "15000").Integer);

        client.Execute([DifferentialTestCommand.Of("MULTI"), DifferentialTestCommand.Of("SET", "with", "it"),
            DifferentialTestCommand.Of("HEXPIRE", "h", "1000", "FIELDS", "1", "f"), DifferentialTestCommand.Of("EXEC")]);
        await master.Process.LineAsync($"Replica 127.0.0.1:{old.Port} is disconnected: the hash \"h\" has fields that expire");
        await ServerDataSetReader.AssertReplicatedAsync(master.Port, valkey.Port);
        await ServerDataSetReader.AssertReplicatedAsync(master.Port, newer.Port);
        Assert.InRange(client.Ask("WAIT", "3", "50").Integer, 0, 2);
        Assert.Equal(1, (await RespConnection.OnceAsync(old.Port, "DBSIZE")).Integer);
        Assert.StartsWith("-NOMASTERLINK This replica cannot hold the master's data: the hash \"h\"", AskForSnapshot(master.Port, old.Port));
        Assert.Equal("3", await RespConnection.InfoAsync(master.Port, "stats", "sync_full"));

        client.Ask("HPERSIST", "h", "FIELDS", "1", "f");
        await ServerDataSetReader.AssertReplicatedAsync(master.Port, old.Port);
        Assert.Equal("4", await RespConnection.InfoAsync(master.Port, "stats", "sync_full"));
    }

    [RequiresProgram(ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    public async Task The_newer_state_of_streams_goes_to_Redis_8_and_not_to_Valkey()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = new RawConnection(master.Port);
        string[] follow = ["--replicaof", "127.0.0.1", $"{master.Port}"];
        using var attached = new ReferenceRedisServer(ReferenceServer.Valkey, follow);
        Assert.Equal(1, client.Ask("WAIT", "1", "15000").Integer);
        string[] add = ["XADD", "s", "IDMP", "producer", "first", "*", "f", "v"];
        var id = client.Ask(add).Text;
        await AssertRefusedAsync(attached);

        // For a replica that connects after the unsupported key was written, the master notices the incompatibility only while it creates that replica's
        // snapshot.
        using var late = new ReferenceRedisServer(ReferenceServer.Valkey, follow);
        await Eventually.TrueAsync("the snapshot", async () => await master.InfoAsync("stats", "sync_full") == "2");
        await AssertRefusedAsync(late);

        using var redis = new ReferenceRedisServer(ReferenceServer.Redis88, follow);
        await ServerDataSetReader.AssertReplicatedAsync(master.Port, redis.Port);
        await RespConnection.OnceAsync(redis.Port, "REPLICAOF", "NO", "ONE");
        Assert.Equal(id, (await RespConnection.OnceAsync(redis.Port, add)).Text);
        Assert.Equal("3", await master.InfoAsync("stats", "sync_full"));

        client.Ask("SAVE");
        Assert.Equal("REDIS0014"u8.ToArray(), (await File.ReadAllBytesAsync(Path.Combine(master.Folder, $"127.0.0.1-{master.Port}", "dump.rdb")))[..9]);
        Assert.Equal(14, client.Ask("DUMP", "s").Bytes[^10]);

        async Task AssertRefusedAsync(ReferenceRedisServer valkey)
        {
            await Eventually.TrueAsync("the end of the link", async () => await master.InfoAsync("replication", "connected_slaves") == "0");
            Assert.Contains("the stream \"s\" has idempotency state", AskForSnapshot(master.Port, valkey.Port, "version", "9.1.0"));
            Assert.Equal(0, (await RespConnection.OnceAsync(valkey.Port, "DBSIZE")).Integer);
        }
    }

    [RequiresProgram(ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    public async Task A_document_goes_to_no_replica_without_modules_by_the_stream_or_by_a_snapshot()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = new RawConnection(master.Port);
        string[] follow = ["--replicaof", "127.0.0.1", $"{master.Port}"];
        using var redis = new ReferenceRedisServer(ReferenceServer.Redis88, follow);
        Assert.Equal(1, client.Ask("WAIT", "1", "15000").Integer);

        client.Ask("JSON.SET", "j", "$", "{}");
        using var valkey = new ReferenceRedisServer(ReferenceServer.Valkey, follow);

        await Eventually.TrueAsync("the snapshot", async () => await master.InfoAsync("stats", "sync_full") == "2");
        await Eventually.TrueAsync("the end of the links", async () => await master.InfoAsync("replication", "connected_slaves") == "0");
        Assert.Equal(0, client.Ask("WAIT", "1", "1").Integer);
        Assert.Contains("the key \"j\" has a type of the modules", AskForSnapshot(master.Port, redis.Port));
        Assert.Contains("the key \"j\" has a type of the modules", AskForSnapshot(master.Port, valkey.Port, "version", "9.1.0"));
        Assert.False(redis.HasEnded || valkey.HasEnded);
    }

    [RequiresProgram(ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    public async Task A_vector_set_goes_to_Redis_8_and_not_to_Valkey_by_the_stream_a_snapshot_or_a_conversion()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = new RawConnection(master.Port);
        using var valkey = new ReferenceRedisServer(ReferenceServer.Valkey, "--replicaof", "127.0.0.1", $"{master.Port}");
        Assert.Equal(1, client.Ask("WAIT", "1", "15000").Integer);

        client.Ask("VADD", "v", "VALUES", "1", "1", "a");
        client.Ask("SAVE");

        await Eventually.TrueAsync("the end of the link", async () => await master.InfoAsync("replication", "connected_slaves") == "0");
        Assert.Contains("the key \"v\" is a vector set", AskForSnapshot(master.Port, valkey.Port, "version", "9.1.0"));
        Assert.Contains("the key \"v\" is a vector set", Convert(ReceiverFormatSupport.Redis74WithModules));
        Assert.Null(Convert(ReceiverFormatSupport.Redis80));
        using var redis = new ReferenceRedisServer(ReferenceServer.Redis88, "--dir", master.Folder, "--dbfilename", "converted.rdb");
        Assert.Equal(1, (await RespConnection.OnceAsync(redis.Port, "VCARD", "v")).Integer);

        string? Convert(ReceiverFormatSupport dialect) =>
            new RdbConversion(SystemDisk.Instance, SystemClock.Instance, SystemBackgroundWorkRunner.Instance, databaseCount: 16).Convert(
            Path.Combine(master.Folder, $"127.0.0.1-{master.Port}", "dump.rdb"), Path.Combine(master.Folder, "converted.rdb"), dialect, appendFileName: null);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public async Task Another_server_on_the_announced_port_is_not_taken_for_the_replica()
    {
        using var master = await DataNode.StartAsync();
        await using var otherNode = await InProcessNode.StartAsync("akkakv.gateway.password=secret");
        using var otherMaster = new ReferenceRedisServer(ReferenceServer.Redis88);
        foreach (var port in (int[])[master.Port, otherNode.Port, otherMaster.Port])
        {
            AskForSnapshot(master.Port, port);
            await master.Process.LineAsync($"Replica 127.0.0.1:{port} cannot be asked");
        }
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public async Task A_Redis_replica_that_connects_over_TLS_is_probed_over_TLS()
    {
        using var authority = new TestCertificateAuthority();
        var tlsPort = FreePorts.One();
        await using var master = await InProcessNode.StartAsync(authority.Settings(tlsPort));
        await master.CallAsync("XADD", "s", "IDMP", "producer", "first", "*", "f", "v");
        using var redis = new ReferenceRedisServer(
            ReferenceServer.Redis88, "--replicaof", "127.0.0.1", $"{tlsPort}", "--tls-port", $"{FreePorts.One()}", "--tls-replication", "yes",
            "--tls-ca-cert-file", authority.CaFile, "--tls-cert-file", authority.Node.CertFile, "--tls-key-file", authority.Node.KeyFile);
        await ServerDataSetReader.AssertReplicatedAsync(master.Port, redis.Port);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public async Task A_Valkey_only_function_library_is_not_replicated_to_Redis()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = new RawConnection(master.Port);
        using var redis = new ReferenceRedisServer(ReferenceServer.Redis88, "--replicaof", "127.0.0.1", $"{master.Port}");
        Assert.Equal(1, client.Ask("WAIT", "1", "15000").Integer);

        client.Ask("FUNCTION", "LOAD", "#!lua name=lib\nserver.register_function('f', function() end)");

        await Eventually.TrueAsync("the end of the link", async () => await master.InfoAsync("replication", "connected_slaves") == "0");
        Assert.Contains("the library \"#!lua name=lib\" uses the global server", AskForSnapshot(master.Port, redis.Port));
        Assert.False(redis.HasEnded);
    }

    [RequiresProgram(ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    public async Task Restored_keys_reach_a_Valkey_replica()
    {
        await using var master = await InProcessNode.StartAsync();
        using var valkey = new ReferenceRedisServer(ReferenceServer.Valkey, "--replicaof", "127.0.0.1", $"{master.Port}");
        using var redis = new ReferenceRedisServer(ReferenceServer.Redis88);
        using var source = redis.Connect();
        using var client = new RawConnection(master.Port);
        Assert.Equal(1, client.Ask("WAIT", "1", "15000").Integer);
        Fill(source);
        foreach (var key in (string[])["plain", "h"])
        {
            Assert.Equal("OK", client.Ask("RESTORE", key, "900000", Encoding.Latin1.GetString(source.Ask("DUMP", key).Bytes)).Text);
        }

        await ServerDataSetReader.AssertReplicatedAsync(master.Port, valkey.Port);
        Assert.Equal("1", await master.InfoAsync("stats", "sync_full"));
    }

    [RequiresProgramTheory(ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public async Task A_hash_migrates_with_the_expiries_of_its_fields(string server)
    {
        await using var ours = await InProcessNode.StartAsync();
        using var target = new ReferenceRedisServer(ReferenceServer.Of(server));
        using var client = new RawConnection(ours.Port);
        Fill(client);
        var expected = ServerDataSetReader.Read(ours.Port);
        Assert.Equal("OK", client.Ask("MIGRATE", "127.0.0.1", $"{target.Port}", "", "0", "15000", "KEYS", "plain", "h").Text);
        ServerDataSetReader.AssertSame(expected, target.Port);
        Assert.Equal(0, client.Ask("DBSIZE").Integer);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public async Task A_replica_of_Redis_has_its_arrays_and_Redis_can_follow_it()
    {
        using var master = new ReferenceRedisServer(ReferenceServer.Redis88);
        using var last = new ReferenceRedisServer(ReferenceServer.Redis88);
        using var client = master.Connect();
        using var reader = last.Connect();
        await using var ours = await InProcessNode.StartAsync();
        client.Ask("ARRING", "ring", "3", "a", "2.0", "7", "a longer value");
        await ours.FollowAsync(master.Port);
        reader.Ask("REPLICAOF", "127.0.0.1", $"{ours.Port}");
        await Eventually.TrueAsync("the snapshot", () => Task.FromResult(reader.Ask("EXISTS", "ring").Text == "1"));

        client.Ask("ARRING", "ring", "5", "b");

        var expected = client.Ask("ARSCAN", "ring", "0", "9").ToString();
        await Eventually.TrueAsync("the write", () => Task.FromResult(reader.Ask("ARSCAN", "ring", "0", "9").ToString() == expected));
        Assert.Equal(expected, (await RespConnection.OnceAsync(ours.Port, "ARSCAN", "ring", "0", "9")).ToString());
    }

    [Fact]
    public async Task A_replica_that_receives_an_unsupported_type_keeps_its_data_until_REPLICAOF_is_repeated()
    {
        using var master = new HostileMaster();
        using var replica = await DataNode.StartAsync();
        await replica.CallAsync("SET", "own", "data");
        await SynchronizeAsync(type: 99);
        await replica.Process.LineAsync("The master's data cannot be loaded");
        Assert.Equal("data", (await replica.CallAsync("GET", "own")).Text);

        await SynchronizeAsync(type: 0);
        await Eventually.TrueAsync("the master's key", async () => (await replica.CallAsync("GET", "k")).Text == "v");

        async Task SynchronizeAsync(byte type)
        {
            // A checksum of zero is not verified.
            byte[] file = [.. "REDIS0014"u8, type, 1, (byte)'k', 1, (byte)'v', 255, .. new byte[8]];
            var served = master.ServeOnceAsync([.. Encoding.ASCII.GetBytes($"+FULLRESYNC {new string('a', 40)} 0\r\n${file.Length}\r\n"), .. file]);
            await replica.CallAsync("REPLICAOF", "127.0.0.1", $"{master.Port}");
            await served;
        }
    }

    [Fact]
    public async Task Convert_names_the_key_that_the_server_cannot_hold_and_writes_nothing()
    {
        await using var ours = await InProcessNode.StartAsync();
        using var client = new RawConnection(ours.Port);
        Fill(client);
        client.Ask("SAVE");
        var target = Path.Combine(ours.Folder, "converted.rdb");
        using var convert = TestProcess.AkkaKv("convert", "--for", "redis-7.0", Path.Combine(ours.Folder, $"127.0.0.1-{ours.Port}", "dump.rdb"), target);
        Assert.Equal(1, await convert.EndAsync());
        Assert.Contains("database 0: the hash \"h\" has fields that expire", convert.Output);
        Assert.False(File.Exists(target));
    }

    [Theory]
    [InlineData("REDIS0014\u0063\u0001k\0", "(unknown) cannot be loaded", "unchanged. If a newer server wrote the file")]
    [InlineData("REDIS0017\u0023\u0001k\0", "the key \"k\" is a set with expiring members", "unchanged. This version of AkkaKv lacks that feature")]
    [InlineData("REDIS0010\0\u0001k", "the file ends before", "Otherwise: Restore a backup.")]
    public async Task A_node_that_cannot_load_its_file_says_what_to_do_and_never_that_it_is_ready(string file, string problem, string remedy)
    {
        using var directory = new TestDirectory();
        directory.Write("dump.rdb", file);
        using var node = TestProcess.AkkaKv("node", "--set", $"akkakv.gateway.port={FreePorts.One()}", "--set", $"akkakv.data-dir={directory.FullName}");
        Assert.Equal(1, await node.EndAsync());
        Assert.Contains(problem, node.Output);
        Assert.Contains(remedy, node.Output);
        Assert.DoesNotContain("increment", node.Output);
        Assert.DoesNotContain("Ready to accept connections", node.Output);
    }

    private static void Fill(RawConnection connection)
    {
        connection.Ask("SET", "plain", "value");
        connection.Ask("HSET", "h", "f", "v", "g", "w");
        connection.Ask("HEXPIRE", "h", "1000", "FIELDS", "1", "f");
    }

    /// <summary>Sends PSYNC on behalf of the server on port <paramref name="replica"/>, and returns the master's answer.</summary>
    private static string AskForSnapshot(int master, int replica, params string[] options)
    {
        using var connection = new RawConnection(master);
        connection.Ask(["REPLCONF", "listening-port", $"{replica}", .. options]);
        connection.Send("PSYNC ? -1\r\n"u8);
        while (true)
        {
            if (connection.ReadLine() is { Length: > 0 } line)
            {
                return Encoding.ASCII.GetString(line);
            }
        }
    }
}
