using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Persistence;

/// <summary>Values of every type pass through an RDB file, between our stores and with a real Redis. Digests are equal exactly if the data are.</summary>
public sealed class AllTypesRdbRoundTripTests
{
    private static readonly RdbPreamble Preamble = new(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, Replication: null);

    [Theory]
    [InlineData(1, true, true)]
    [InlineData(2, false, true)]
    [InlineData(3, true, false)]
    [Trait("Suite", "Slow")]
    public void A_store_of_every_type_is_the_same_after_a_dump_and_a_load(int seed, bool inParts, bool compress)
    {
        using var store = RandomStoreGenerator.Create(seed, 60, fieldsExpire: true);
        using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
        Load(Dump(store, 4096, inParts, compress), loaded);
        Same(store, loaded);
        Assert.NotEqual(new string('0', 40), DataDigest.Of(loaded));
    }

    [Fact]
    public void A_large_list_that_changes_while_it_is_written_node_by_node_is_written_as_it_was()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        var list = store[0].CreateList("list"u8);
        for (var i = 0; i < 50_000; i++)
        {
            list.PushLast(System.Text.Encoding.ASCII.GetBytes($"element {i}"));
        }

        var expected = DataDigest.Of(store);
        var output = new OutputBuffer();
        var dump = new StoreRdbWriter(store.TryBeginSnapshot(inParts: true)!, output, Preamble, RdbFormat.Stream);
        for (var i = 0; !dump.Continue(1); i++)
        {
            store[0].EditList(store[0].Find("list"u8)).Set(i * 37, "changed"u8);
            store[0].EditList(store[0].Find("list"u8)).RemoveLast(20);
            store[0].EditList(store[0].Find("list"u8)).PushFirst("new"u8);
        }

        using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
        Load(output.ToArray(), loaded);
        Assert.Equal(expected, DataDigest.Of(loaded));
        Assert.NotEqual(expected, DataDigest.Of(store));
    }

    [Fact]
    public void Loading_with_different_encoding_limits_gives_the_same_data()
    {
        using var store = RandomStoreGenerator.Create(4, 60, fieldsExpire: true);
        using var small = new KeyValueStore(16, hashSeed: 0x5EED);
        small.Limits.HashMaxListpackEntries = small.Limits.ZsetMaxListpackEntries = small.Limits.SetMaxIntsetEntries = 3;
        small.Limits.ListMaxListpackSize = 5;
        Load(Dump(store, long.MaxValue, inParts: false, compress: true), small);
        Same(store, small);
        using var back = new KeyValueStore(16, hashSeed: 0x5EED);
        Load(Dump(small, 100, inParts: true, compress: false), back);
        Same(store, back);
    }

    [Fact]
    public void A_digest_detects_every_difference()
    {
        using var store = RandomStoreGenerator.Create(5, 3, fieldsExpire: true);
        var seen = new HashSet<string> { DataDigest.Of(store) };
        store[0].SetExpiry("list:0"u8, 1_800_000_000_000);
        store[0].SetExpiry("list:0"u8, Database.NoExpiry);
        seen.Add(DataDigest.Of(store));
        foreach (var key in new[] { "string:0", "list:0", "set:0", "integers:0", "hash:0", "zset:0", "stream:0" })
        {
            Assert.NotEqual(new string('0', 40), DataDigest.OfValue(store[0].Find(System.Text.Encoding.ASCII.GetBytes(key))));
            store[0].Remove(System.Text.Encoding.ASCII.GetBytes(key));
            Assert.True(seen.Add(DataDigest.Of(store)), key);
        }

        Assert.Equal(new string('0', 40), DataDigest.OfValue(store[0].Find("nothing"u8)));
    }

    [Fact]
    public void A_member_or_field_that_occurs_twice_is_refused()
    {
        foreach (var (record, what) in new[]
        {
            (HandWrittenRdbBuilder.Key(2, "k", [2], HandWrittenRdbBuilder.Texts("a", "a")), "member of a set"),
            (HandWrittenRdbBuilder.Key(20, "k", HandWrittenRdbBuilder.Text(HandWrittenRdbBuilder.Listpack("a", "a"))), "member of a set"),
            (HandWrittenRdbBuilder.Key(4, "k", [2], HandWrittenRdbBuilder.Texts("a", "b", "a", "c")), "field of a hash"),
            (HandWrittenRdbBuilder.Key(16, "k", HandWrittenRdbBuilder.Text(HandWrittenRdbBuilder.Listpack("1", "b", "1", "c"))), "field of a hash"),
            (HandWrittenRdbBuilder.Key(13, "k", HandWrittenRdbBuilder.Text(HandWrittenRdbBuilder.Ziplist("a", "b", "a", "c"))), "field of a hash"),
            (HandWrittenRdbBuilder.Key(17, "k", HandWrittenRdbBuilder.Text(HandWrittenRdbBuilder.Listpack("a", "1", "a", "2"))), "member of a sorted set"),
            (HandWrittenRdbBuilder.Key(12, "k", HandWrittenRdbBuilder.Text(HandWrittenRdbBuilder.Ziplist("a", "1", "a", "2"))), "member of a sorted set"),
        })
        {
            using var store = new KeyValueStore(16, hashSeed: 0x5EED);
            var error = Assert.Throws<RdbFormatException>(() => Load(RdbSamples.Framed(record), store));
            Assert.Contains($"a {what} that occurs twice", error.Message);
        }
    }

    [Theory]
    [InlineData("a group of a stream that occurs twice", new byte[] { 2, 1, (byte)'g', 0, 0, 0, 0, 0, 1, (byte)'g', 0, 0, 0, 0, 0 })]
    [InlineData("with a pending entry that the group does not have",
        new byte[] { 1, 1, (byte)'g', 0, 0, 0, 0, 1, 1, (byte)'c', 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1 })]
    [InlineData("with a pending entry that no consumer has",
        new byte[] { 1, 1, (byte)'g', 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0 })]
    public void A_stream_with_inconsistent_consumer_groups_is_refused(string expected, byte[] groups)
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        byte[] record = [.. HandWrittenRdbBuilder.Key(19, "k", [0, 0, 5, 1, 0, 0, 5, 1, 1]), .. groups];
        Assert.Contains(expected, Assert.Throws<RdbFormatException>(() => Load(RdbSamples.Framed(record), store)).Message);
    }

    [Fact]
    public void The_groups_of_a_stream_are_the_same_after_a_dump_and_a_load()
    {
        using var store = RandomStoreGenerator.Create(9, 40);
        using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
        Load(Dump(store, 4096, inParts: true, compress: true), loaded);
        for (var number = 0; number < 40; number++)
        {
            var key = System.Text.Encoding.ASCII.GetBytes($"stream:{number}");
            var database = number % 3 * 7;
            Assert.Equal(
                DumpPayload.Create(store[database].Find(key), compress: false).ToArray(),
                DumpPayload.Create(loaded[database].Find(key), compress: false).ToArray());
        }
    }

    [Fact]
    public void A_compact_sorted_set_that_is_out_of_order_is_put_in_order()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        Load(RdbSamples.Framed(HandWrittenRdbBuilder.Key(17, "k", HandWrittenRdbBuilder.Text(HandWrittenRdbBuilder.Listpack("b", "2", "a", "1")))), store);
        using var expected = new KeyValueStore(16, hashSeed: 0x5EED);
        Load(RdbSamples.Framed(HandWrittenRdbBuilder.Key(12, "k", HandWrittenRdbBuilder.Text(HandWrittenRdbBuilder.Ziplist("a", "1", "b", "2")))), expected);
        Assert.Equal(DataDigest.Of(expected), DataDigest.Of(store));
    }

    [RequiresProgram("redis-server")]
    public void Redis_loads_our_file_of_every_type_and_has_the_same_digest()
    {
        foreach (var compress in new[] { true, false })
        {
            var folder = Directory.CreateTempSubdirectory("akkakv-rdb-").FullName;
            using var store = RandomStoreGenerator.Create(compress ? 6 : 7, 60);
            var path = Path.Combine(folder, "dump.rdb");
            File.WriteAllBytes(path, Dump(store, 4096, inParts: true, compress));
            var (exitCode, output) = RedisServer.RunToEnd("redis-check-rdb", path);
            Assert.True(exitCode == 0, output);
            using var redis = RedisServer.Start(folder, "--enable-debug-command", "yes");
            Assert.Equal(DataDigest.Of(store), redis.Cli("DEBUG", "DIGEST"));
        }
    }

    [RequiresProgram("redis-server")]
    [Trait("Suite", "Slow")]
    public void We_load_redis_file_of_every_type_and_have_the_same_digest()
    {
        // Have Redis load and save our RDB file, so that the result has Redis's compression. Very low and very high size limits force different value
        // encodings.
        foreach (var limit in new[] { "2", "100000" })
        {
            var folder = Directory.CreateTempSubdirectory("akkakv-rdb-").FullName;
            using var store = RandomStoreGenerator.Create(8, 60);
            File.WriteAllBytes(Path.Combine(folder, "dump.rdb"), Dump(store, 4096, inParts: true, compress: true));
            using var redis = RedisServer.Start(
                folder, "--enable-debug-command", "yes", "--hash-max-listpack-entries", limit, "--hash-max-listpack-value", limit,
                "--zset-max-listpack-entries", limit, "--zset-max-listpack-value", limit,
                "--set-max-intset-entries", limit, "--list-max-listpack-size", limit == "2" ? "1" : "-5", "--list-compress-depth", "1");
            Assert.Equal("OK", redis.Cli("DEBUG", "RELOAD"));
            using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
            Load(File.ReadAllBytes(Path.Combine(folder, "dump.rdb")), loaded);
            Assert.Equal(redis.Cli("DEBUG", "DIGEST"), DataDigest.Of(loaded));
            Same(store, loaded);
        }
    }

    [RequiresProgram("redis-server")]
    public void Access_metadata_goes_from_redis_to_us_and_back()
    {
        foreach (var (policy, option, value) in new[] { ("allkeys-lru", "IDLETIME", 50_000), ("volatile-lfu", "FREQ", 200) })
        {
            var use = new AccessClockConverter(EvictionPolicy.Named(policy), DecayMinutes: 1, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            using var redis = RedisServer.Start(null, "--maxmemory-policy", policy);
            redis.Cli("SET", "new", "value");
            Assert.Equal("OK", redis.Cli("EVAL", $"return redis.call('RESTORE', 'known', 0, redis.call('DUMP', 'new'), '{option}', {value})", "0"));
            Assert.Equal("OK", redis.Cli("SAVE"));
            using var store = new KeyValueStore(16, hashSeed: 0x5EED) { NewEntryClock = use.NewClock };
            Load(File.ReadAllBytes(Path.Combine(redis.Folder, "dump.rdb")), store, use);
            var facts = use.MetadataOf(store[0].Find("known"u8).AccessClock, RdbKeyMetadata.None);
            Assert.InRange(Math.Max(facts.IdleSeconds, facts.Frequency), value, value + 60);

            var folder = Directory.CreateTempSubdirectory("akkakv-rdb-").FullName;
            File.WriteAllBytes(Path.Combine(folder, "dump.rdb"), Dump(store, 4096, inParts: true, compress: true, use));
            using var again = RedisServer.Start(folder, "--maxmemory-policy", policy);
            Assert.InRange(int.Parse(again.Cli("OBJECT", option, "known"), System.Globalization.CultureInfo.InvariantCulture), value - 1, value + 120);
        }
    }

    /// <summary>
    /// Asserts that two stores hold the same data. If their overall digests differ, it compares them key by key, so that the failure names the key.
    /// </summary>
    private static void Same(KeyValueStore expected, KeyValueStore actual)
    {
        if (DataDigest.Of(expected) == DataDigest.Of(actual))
        {
            return;
        }

        for (var index = 0; index < expected.DatabaseCount; index++)
        {
            var names = new List<byte[]>();
            var cursor = 0UL;
            do
            {
                cursor = expected[index].Scan(cursor, ref names, static (ref List<byte[]> all, KeyValueEntry entry) => all.Add(entry.Key.ToArray()));
            }
            while (cursor != 0);
            foreach (var name in names)
            {
                var text = System.Text.Encoding.ASCII.GetString(name);
                Assert.Equal($"{text} {DataDigest.OfValue(expected[index].Find(name))}", $"{text} {DataDigest.OfValue(actual[index].Find(name))}");
            }
        }

        Assert.Fail("The stores differ in their keys.");
    }

    private static byte[] Dump(KeyValueStore store, long slice, bool inParts, bool compress, IAccessClockConverter? use = null)
    {
        using var snapshot = store.TryBeginSnapshot(inParts)!;
        var output = new OutputBuffer();
        var dump = new StoreRdbWriter(snapshot, output, Preamble, new RdbFormat(compress, Checksum: true, use));
        var bytes = new ArrayBufferWriter<byte>();
        bool isFinished;
        do
        {
            isFinished = dump.Continue(slice == long.MaxValue ? 1L << 40 : slice);
            bytes.Write(output.ToArray());
            output.Clear();
        }
        while (!isFinished);
        Assert.Equal(dump.Written, bytes.WrittenCount);
        return bytes.WrittenSpan.ToArray();
    }

    private static void Load(byte[] bytes, KeyValueStore store, IAccessClockConverter? use = null)
    {
        var reader = new RdbReader(new RdbKeyspaceLoader(store, use: use));
        Assert.Equal(bytes.Length, reader.Feed(bytes));
        reader.Complete();
    }
}
