using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Settings of replication and what INFO shows of it: names, values and errors as redis-server has them.</summary>
public sealed class ReplicationSettingsTests
{
    /// <summary>Parameters whose values differ from Redis's on purpose; docs/reference/compatibility.md says why.</summary>
    private static readonly string[] Different = ["repl-diskless-sync-delay", "repl-diskless-load", "repl-backlog-size", "replica-lazy-flush",
        "slave-lazy-flush",
        "replica-ignore-disk-write-errors", "replica-announce-ip", "slave-announce-ip", "repl-timeout"];

    [RequiresProgram("redis-server")]
    public async Task The_same_parameters_have_the_same_values_under_old_and_new_names()
    {
        using var redis = await RedisReplicationServer.StartAsync();
        await using var ours = await InProcessNode.StartAsync();
        foreach (var pattern in (string[])["repl*", "slave*", "min-*", "master*"])
        {
            var (expected, actual) = (await ParametersAsync(redis, pattern), await ParametersAsync(ours, pattern));
            Assert.Empty(expected.Keys.Except(actual.Keys));
            foreach (var (name, value) in expected.Where(parameter => !Different.Contains(parameter.Key)))
            {
                Assert.Equal($"{name} {value}", $"{name} {actual[name]}");
            }
        }

        await ours.FollowAsync(redis.Port);
        Assert.Equal($"127.0.0.1 {redis.Port}", (await ParametersAsync(ours, "replicaof"))["replicaof"]);
        Assert.Equal("OK", await ours.CallAsync("REPLICAOF", "NO", "ONE"));
        Assert.Equal("", (await ParametersAsync(ours, "slaveof"))["slaveof"]);
    }

    [RequiresProgram("redis-server")]
    public async Task CONFIG_SET_answers_as_redis_does()
    {
        using var redis = await RedisReplicationServer.StartAsync();
        await using var ours = await InProcessNode.StartAsync();
        string[][] settings =
        [
            ["repl-timeout", "0"], ["repl-timeout", "30"], ["repl-timeout", "x"], ["repl-ping-replica-period", "0"], ["repl-ping-slave-period", "5"],
            ["repl-backlog-size", "0"], ["repl-backlog-size", "2mb"], ["repl-backlog-size", "x"], ["repl-backlog-ttl", "-1"], ["repl-backlog-ttl", "10"],
            ["repl-diskless-sync-delay", "-1"], ["repl-diskless-sync-delay", "1"], ["repl-diskless-sync-max-replicas", "3"], ["replica-priority", "-1"],
            ["slave-priority", "7"], ["replica-announce-port", "65536"], ["slave-announce-port", "7001"], ["replica-announce-ip", "10.0.0.1"],
            ["replica-announced", "maybe"], ["replica-announced", "no"], ["replica-serve-stale-data", "no"], ["slave-read-only", "no"],
            ["replica-ignore-maxmemory", "no"], ["min-replicas-to-write", "-1"], ["min-slaves-to-write", "2"], ["min-replicas-max-lag", "x"],
            ["min-slaves-max-lag", "3"], ["masteruser", "u"], ["masterauth", "p"], ["replicaof", "a 1"], ["slaveof", "no one"],
            ["client-output-buffer-limit", "replica 1mb 1mb 10"], ["client-output-buffer-limit", "slave 1mb"],
        ];
        foreach (var setting in settings)
        {
            string[] request = ["CONFIG", "SET", .. setting];
            Assert.Equal($"{string.Join(' ', setting)}: {await redis.CallAsync(request)}", $"{string.Join(' ', setting)}: {await ours.CallAsync(request)}");
        }

        foreach (var pattern in (string[])["repl*", "slave*", "min-*", "master*"])
        {
            var (expected, actual) = (await ParametersAsync(redis, pattern), await ParametersAsync(ours, pattern));
            foreach (var name in settings.Select(setting => setting[0]).Where(expected.ContainsKey))
            {
                Assert.Equal($"{name} {expected[name]}", $"{name} {actual[name]}");
            }
        }
    }

    [RequiresProgram("redis-server")]
    public async Task INFO_has_the_same_fields_in_every_state()
    {
        using var redis = await RedisReplicationServer.StartAsync();
        await using var ours = await InProcessNode.StartAsync();
        await AssertSameFieldsAsync(redis, ours);

        foreach (var server in (IRespTestServer[])[redis, ours])
        {
            await server.CallAsync("CONFIG", "SET", "min-replicas-to-write", "1");
            Assert.Equal("NOREPLICAS Not enough good replicas to write.", await server.CallAsync("SET", "a", "b"));
        }

        await AssertSameFieldsAsync(redis, ours);
        var nobody = FreePorts.One();
        foreach (var server in (IRespTestServer[])[redis, ours])
        {
            await server.CallAsync("CONFIG", "SET", "min-replicas-to-write", "0");
            await server.CallAsync("CONFIG", "SET", "replica-serve-stale-data", "no");
            await server.CallAsync("REPLICAOF", "127.0.0.1", $"{nobody}");
            Assert.Equal("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.", await server.CallAsync("GET", "a"));
        }

        await AssertSameFieldsAsync(redis, ours);
        foreach (var section in (string[])["stats", "memory", "persistence"])
        {
            var (expected, actual) = (await FieldsAsync(redis, section), await FieldsAsync(ours, section));
            Assert.Equal(expected.Where(IsOfReplication).Intersect(actual), expected.Where(IsOfReplication));
        }
    }

    [Fact]
    public async Task Changes_to_the_backlog_size_and_TTL_apply_at_run_time()
    {
        await using var master = await InProcessNode.StartAsync("akkakv.replication.ping-period=1s");
        await using (var replica = await InProcessNode.StartAsync())
        {
            await replica.FollowAsync(master.Port);
            await master.WriteAsync(1, 3000);
            Assert.InRange(long.Parse((await master.InfoAsync("replication", "repl_backlog_histlen"))!), 100_000, 10_000_000);
            Assert.Equal("OK", await master.CallAsync("CONFIG", "SET", "repl-backlog-size", "20000"));
            Assert.Equal("20000", await master.InfoAsync("replication", "repl_backlog_size"));
            await Eventually.TrueAsync("history is dropped", async () =>
                long.Parse((await master.InfoAsync("replication", "repl_backlog_histlen"))!) < 100_000);
        }

        Assert.Equal("OK", await master.CallAsync("CONFIG", "SET", "repl-backlog-ttl", "1"));
        await Eventually.TrueAsync("the backlog ends", async () => await master.InfoAsync("replication", "repl_backlog_active") == "0");
    }

    [Fact]
    public async Task A_changed_announced_address_applies_when_the_replica_next_connects()
    {
        await using var master = await InProcessNode.StartAsync();
        await using var replica = await InProcessNode.StartAsync();
        using var link = new CuttableLink(master.Port);
        await replica.FollowAsync(link.Port);
        Assert.Equal("OK", await replica.CallAsync("CONFIG", "SET", "slave-announce-ip", "10.1.2.3", "replica-announce-port", "7001"));
        link.Cut();
        await Eventually.TrueAsync("the new address", async () =>
            (await master.InfoAsync("replication", "slave0"))?.StartsWith("ip=10.1.2.3,port=7001,state=online", StringComparison.Ordinal) == true);
        Assert.Equal("1", await master.InfoAsync("stats", "sync_partial_ok"));
    }

    [Fact]
    public async Task A_password_that_was_changed_while_the_link_was_up_is_used_for_the_next_one()
    {
        await using var master = await InProcessNode.StartAsync();
        await using var replica = await InProcessNode.StartAsync();
        using var link = new CuttableLink(master.Port);
        await replica.FollowAsync(link.Port);
        Assert.Equal("OK", await replica.CallAsync("CONFIG", "SET", "masteruser", "default", "masterauth", "secret"));
        Assert.Equal("up", await replica.InfoAsync("replication", "master_link_status"));
        Assert.Equal("OK", await master.CallAsync("CONFIG", "SET", "requirepass", "secret"));
        link.Cut();
        using var writer = await RespConnection.OpenAsync(master.Port);
        await writer.CallAsync("AUTH", "secret");
        await writer.CallAsync("SET", "key", "over the next link");
        await Eventually.TrueAsync("the next link", async () => await replica.CallAsync("GET", "key") == "over the next link");
    }

    private static bool IsOfReplication(string field) => !field.StartsWith("reply", StringComparison.Ordinal)
        && (field.Contains("repl", StringComparison.Ordinal) || field.Contains("sync_", StringComparison.Ordinal)
            || field.Contains("slave", StringComparison.Ordinal));

    private static async Task<SortedDictionary<string, string>> ParametersAsync(IRespTestServer server, string pattern)
    {
        var items = (await RespConnection.OnceAsync(server.Port, "CONFIG", "GET", pattern)).Items;
        var parameters = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (var index = 0; index < items.Count; index += 2)
        {
            parameters.Add(items[index].Text, items[index + 1].Text);
        }

        return parameters;
    }

    private static async Task AssertSameFieldsAsync(IRespTestServer redis, IRespTestServer ours) =>
        Assert.Equal(await FieldsAsync(redis, "replication"), await FieldsAsync(ours, "replication"));

    private static async Task<List<string>> FieldsAsync(IRespTestServer server, string section) =>
        [.. (await server.CallAsync("INFO", section)).Split("\r\n").Select(line => line.Split(':')[0])];
}
