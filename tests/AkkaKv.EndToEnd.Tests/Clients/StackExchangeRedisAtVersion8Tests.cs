using AkkaKv.EndToEnd.Tests.Harness;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>StackExchange.Redis chooses other commands when a server reports version 8.8.</summary>
public sealed class StackExchangeRedisAtVersion8Tests
{
    private const string Options = "syncTimeout=10000,connectTimeout=10000,allowAdmin=true,name=features";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly RedisValue[] Three = [1, 2, 3];

    [Fact]
    public async Task Locks_and_expiring_fields_work_with_the_newer_commands()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.redis-version=8.8");
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(
            $"127.0.0.1:{node.Port},syncTimeout=10000,connectTimeout=10000");
        IDatabase database = connection.GetDatabase();
        Assert.Equal(new Version(8, 8, 0), connection.GetServer("127.0.0.1", node.Port).Version);

        Assert.True(await database.LockTakeAsync("lock", "mine", Hour));
        Assert.False(await database.LockExtendAsync("lock", "other", Hour));
        Assert.True(await database.LockExtendAsync("lock", "mine", Hour));
        Assert.False(await database.LockReleaseAsync("lock", "other"));
        Assert.True(await database.LockReleaseAsync("lock", "mine"));
        Assert.NotNull(await RespConnection.InfoAsync(node.Port, "commandstats", "cmdstat_delex"));

        await database.HashFieldSetAndSetExpiryAsync("hash", "field", "value", Hour);
        Assert.Equal("value", (string?)await database.HashFieldGetAndDeleteAsync("hash", "field"));
        Assert.False(await database.KeyExistsAsync("hash"));
    }

    /// <summary>If a newer StackExchange.Redis adds a feature flag, this test fails until a call that uses the feature is added.</summary>
    [Fact]
    public async Task Every_feature_that_the_version_turns_on_works_in_both_protocols()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.redis-version=8.8");
        foreach (RedisProtocol protocol in (RedisProtocol[])[RedisProtocol.Resp2, RedisProtocol.Resp3])
        {
            await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{node.Port},{Options},protocol={protocol}");
            IServer server = connection.GetServer("127.0.0.1", node.Port);
            Assert.Equal(protocol, server.Protocol);
            (string Features, Func<bool> Works)[] uses = [.. UsesOfValues(connection.GetDatabase()),
                .. UsesOfServer(connection.GetDatabase(), server, connection.GetSubscriber())];
            foreach ((string features, Func<bool> works) in uses)
            {
                await server.FlushAllDatabasesAsync();
                Assert.True(works(), $"{features} in {protocol}");
            }

            // Two StackExchange.Redis features are tested separately: ReplicaCommands here, because it has only an async API, and ClusterSlotStats in its own
            // test, because it needs a cluster.
            await server.ReplicaOfAsync(null!);
            IEnumerable<string> turnedOn = typeof(RedisFeatures).GetProperties().Where(feature => feature.GetValue(server.Features) is true)
                .Select(feature => feature.Name);
            Assert.Equal(
                ["ClusterSlotStats", "ReplicaCommands"], turnedOn.Except(uses.SelectMany(use => use.Features.Split(' '))).Order(StringComparer.Ordinal));
        }
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Slot_statistics_are_read_from_a_node_of_a_cluster()
    {
        using TestDirectory directory = new();
        int port = FreePorts.One();

        // The sentinel's default port, 20,000 higher, would be among those that the system gives to outgoing connections.
        using TestProcess node = TestProcess.AkkaKv(
            new Dictionary<string, string> { ["AKKAKV_SENTINEL_PORT"] = $"{FreePorts.One()}" },
            "redis-server", "--port", $"{port}", "--bind", "127.0.0.1", "--dir", directory.FullName, "--redis-version", "8.8", "--cluster-enabled", "yes",
            "--cluster-port", $"{FreePorts.One()}");
        await Eventually.TrueAsync(
            "it takes the slots", async () => (await RespConnection.OnceAsync(port, "CLUSTER", "ADDSLOTSRANGE", "0", "16383")).Text == "OK");
        await Eventually.TrueAsync("it serves", async () => (await RespConnection.OnceAsync(port, "SET", "hello", "1")).Text == "OK");
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{port},{Options}");
        IServer server = connection.GetServer("127.0.0.1", port);
#pragma warning disable SER012 // The package marks these methods as experimental.
        Assert.Equal(1, (await server.ClusterSlotStatsBySlotRangeAsync(866, 866))!.Slots[0].KeyCount);
        Assert.Equal(866, (await server.ClusterSlotStatsOrderByAsync(ClusterSlotStatsMetric.KeyCount, 1, Order.Descending))!.Slots[0].Slot);
#pragma warning restore SER012
    }

    /// <summary>
    /// Pairs the names of StackExchange.Redis feature flags (<see cref="RedisFeatures"/>) with calls that depend on them. Each call starts with an empty
    /// database.
    /// </summary>
    private static (string, Func<bool>)[] UsesOfValues(IDatabase db) =>
    [
        ("SetWithValueCheck", () => db.StringSet("k", "a") && !db.StringSet("k", "b", Hour, ValueCondition.Equal("x"))
            && db.StringSet("k", "b", Hour, ValueCondition.DigestEqual("a"))),
        ("DeleteWithValueCheck",
            () => db.StringSet("k", "a") && !db.StringDelete("k", ValueCondition.NotEqual("a")) && db.StringDelete("k", db.StringDigest("k")!.Value)),
        ("SetConditional SetKeepTtl Persist",
            () => db.StringSet("k", "a", Hour, When.NotExists) && db.StringSet("k", "b", Expiration.KeepTtl) && db.KeyPersist("k")),
        ("SetAndGet SetNotExistsAndGet GetDelete",
            () => db.StringSetAndGet("k", "a").IsNull && db.StringSetAndGet("k", "b", when: When.NotExists) == "a" && db.StringGetDelete("k") == "a"),
        ("MillisecondExpiry ExpireOverwrite",
            () => db.StringSet("k", "a", Hour) && db.KeyExpire("k", TimeSpan.FromMilliseconds(90_001)) && db.KeyTimeToLive("k") < Hour / 2),
        ("StringSetRange StringLength KeyTouch Unlink",
            () => db.StringSetRange("k", 2, "a") == 3 && db.StringLength("k") == 3 && db.KeyTouch("k") && db.KeyDelete("k")),
        ("BitwiseOperations", () => db.StringSet("k", "a") && db.StringBitOperation(Bitwise.Not, "to", "k") == 1 && db.StringBitCount("to") == 5),
        ("BitFieldReadOnly", () => db.StringSet("k", "a") && db.StringBitField("k", BitFieldOperation.Get(BitFieldEncoding.UInt8, 0)) == 97),
        ("IncrementFloat HashStringLength HashVaradicDelete",
            () => db.HashIncrement("k", "a", 0.5) == 0.5 && db.HashStringLength("k", "a") == 3 && db.HashDelete("k", ["a", "b"]) == 1),
        ("PushMultiple PushIfNotExists ListInsert",
            () => db.ListLeftPush("k", 1) == 1 && db.ListLeftPush("k", Three, When.Exists) == 4 && db.ListInsertAfter("k", 2, 4) == 5),
        ("SetVaradicAddRemove MultipleRandom SetPopMultiple",
            () => db.SetAdd("k", Three) == 3 && db.SetRandomMembers("k", 2).Length == 2 && db.SetPop("k", 2).Length == 2),
        ("ReadOnlySort Scan", () => db.SetAdd("k", Three) == 3 && db.Sort("k").SequenceEqual(Three) && db.SetScan("k").Count() == 3),
        ("SortedSetRangeStore SortedSetPop",
            () => db.SortedSetAdd("k", "a", 0.1) && db.SortedSetRangeAndStore("k", "to", 0, -1) == 1 && db.SortedSetPop("to")?.Score == 0.1),
        ("HyperLogLogCountReplicaSafe HyperLogLogCountSlaveSafe",
            () => db.HyperLogLogAdd("k", Three) && db.HyperLogLogLength("k", CommandFlags.PreferReplica) == 3),
        ("Geo", () => db.GeoAdd("k", 13.5, 38.5, "a") && db.GeoPosition("k", "a")?.Longitude is > 13 and < 14),
        ("Streams", () => db.StreamAdd("k", "f", "v") == db.StreamInfo("k").LastEntry.Id && db.StreamCreateConsumerGroup("k", "g", 0)
            && db.StreamReadGroup("k", "g", "c").Length == 1
            && db.StreamGroupInfo("k")[0].Lag == 0 && db.StreamConsumerInfo("k", "g")[0].PendingMessageCount == 1),
    ];

    private static (string, Func<bool>)[] UsesOfServer(IDatabase db, IServer server, ISubscriber subscriber) =>
    [
        ("Hello Resp3 ClientName ClientId", () => server.ClientList().Any(client => client is { Name: "features", Id: > 0 })),
        ("InfoSections Time", () => server.Info("server").Length == 1 && server.Time() > DateTime.UtcNow - Hour),
        ("Memory Module", () => server.MemoryStats().Length > 0 && server.Execute("MODULE", "LIST").Length >= 0),
        ("Scripting ScriptingDatabaseSafe ReadOnlyScripts", () => db.StringSet("k", 7) && db.ScriptEvaluate("redis.call('SELECT', 1)").IsNull
            && (int)db.ScriptEvaluateReadOnly("return redis.call('GET', KEYS[1])", [new RedisKey("k")]) == 7),
        ("ExecAbort", () => IsAborted(db.CreateTransaction())),
        ("SwapDB", () => db.StringSet("k", "a") && Returns(() => server.SwapDatabases(0, 1)) && server.DatabaseSize(1) == 1),
        ("ShardedPubSub PingOnSubscriber", () => Returns(() => subscriber.Subscribe(RedisChannel.Sharded("news"))) && subscriber.Ping() < Patience
            && subscriber.Publish(RedisChannel.Sharded("news"), "a") > 0),
    ];

    /// <summary>Runs a call that reports failure only by throwing, and returns true.</summary>
    private static bool Returns(Action call)
    {
        call();
        return true;
    }

    private static bool IsAborted(ITransaction transaction)
    {
        _ = transaction.ExecuteAsync("GET");
        return Assert.Throws<RedisServerException>(() => transaction.Execute()).Message.StartsWith("EXECABORT", StringComparison.Ordinal);
    }
}
