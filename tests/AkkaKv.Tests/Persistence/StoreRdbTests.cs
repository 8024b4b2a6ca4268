using System.Buffers;
using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Persistence;

public sealed class StoreRdbTests
{
    private static readonly RdbPreamble Preamble = new(
        RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, new RdbReplicationPosition(3, new string('a', 40), 420));

    [Fact]
    public void A_store_that_is_dumped_and_loaded_is_the_same()
    {
        using var store = Filled(5000);
        using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
        var loader = Load(Dump(store, long.MaxValue), loaded);
        Assert.Equal((3, 0L), (loader.StreamDatabase, loader.ExpiredCount));
        Same(store, loaded);
    }

    [Fact]
    public void Slices_of_any_size_give_the_same_bytes()
    {
        using var store = Filled(500);
        var whole = Dump(store, long.MaxValue);
        foreach (var slice in new[] { 1, 100, 4096 })
        {
            Assert.Equal(whole, Dump(store, slice));
        }
    }

    [Fact]
    public void Keys_are_announced_in_the_order_in_which_they_come()
    {
        using var store = new KeyValueStore(1, hashSeed: 0x5EED);
        for (var i = 0; i < 1000; i++)
        {
            store[0].SetString(Encoding.ASCII.GetBytes($"key:{i}"), new byte[i % 100], i % 3 == 0 ? 4_000_000_000_000 : Database.NoExpiry);
        }

        var sink = RdbSamples.Read(Dump(store, long.MaxValue));
        Assert.Equal(1000, sink.Strings.Count);
        Assert.Equal(sink.Strings.Keys.Select(key => key.Key), sink.KeysAhead);
    }

    [Fact]
    public void The_preamble_has_the_fields_that_redis_writes()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        var sink = RdbSamples.Read(Dump(store, long.MaxValue));
        Assert.Equal(
            [
                "aux redis-ver=7.0.15", "aux redis-bits=64", "aux ctime=1700000000", "aux used-mem=12345", "aux repl-stream-db=3",
                $"aux repl-id={new string('a', 40)}", "aux repl-offset=420", "aux aof-base=0",
                $"aux akkakv-hash-seed={store.HashSeed:x16}",
            ],
            sink.Records);
    }

    [Fact]
    public void A_master_skips_expired_keys_and_a_replica_keeps_them()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        store[0].SetString("old"u8, "x"u8, 1000);
        store[0].SetString("young"u8, "x"u8, 3000);
        var bytes = Dump(store, long.MaxValue, hasHistory: false);
        using var master = new KeyValueStore(16, hashSeed: 0x5EED);
        var reader = new RdbKeyspaceLoader(master, dropExpiredAtMs: 2000);
        new RdbReader(reader).Feed(bytes);
        Assert.Equal((1L, 1L), (master[0].Count, reader.ExpiredCount));
        using var replica = new KeyValueStore(16, hashSeed: 0x5EED);
        Load(bytes, replica);
        Assert.Equal(2, replica[0].Count);
        Assert.Equal(1000, replica[0].Find("old"u8).ExpireAtMs);
    }

    [Fact]
    public void A_master_keeps_expired_keys_if_replicas_may_continue_the_history_of_the_file()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        store[0].SetString("old"u8, "x"u8, 1000);
        using var master = new KeyValueStore(16, hashSeed: 0x5EED);
        var reader = new RdbKeyspaceLoader(master, dropExpiredAtMs: 2000);
        new RdbReader(reader).Feed(Dump(store, long.MaxValue));
        Assert.Equal((1L, 0L), (master[0].Count, reader.ExpiredCount));
    }

    [Theory]
    [InlineData("allkeys-lru", 5000, -1, 5000)]
    [InlineData("volatile-lfu", -1, 77, 77)]
    [InlineData("noeviction", -1, -1, 0)]
    public void Access_metadata_is_written_and_read_according_to_the_policy(string policy, long idleSeconds, int frequency, long remembered)
    {
        const long savedAtMs = 1_700_000_000_000;
        var saving = new AccessClockConverter(EvictionPolicy.Named(policy), DecayMinutes: 1, savedAtMs);
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        store[0].SetString("key"u8, "x"u8, Database.NoExpiry);
        var key = store[0].Find("key"u8);
        key.AccessClock = saving.Policy.IsLfu ? LfuCounter.With(77, savedAtMs) : KeyLastAccessClock.At(savedAtMs - 5_000_000);
        var bytes = Dump(store, long.MaxValue, saving);
        Assert.Equal(new RdbKeyMetadata(RdbKeyMetadata.None, idleSeconds, frequency), saving.MetadataOf(key.AccessClock, RdbKeyMetadata.None));

        var loading = saving with { NowMs = savedAtMs + 3_600_000 };
        using var loaded = new KeyValueStore(16, hashSeed: 0x5EED) { NewEntryClock = loading.NewClock };
        Load(bytes, loaded, loading);
        var clock = loaded[0].Find("key"u8).AccessClock;
        Assert.Equal(remembered, saving.Policy.IsLfu ? LfuCounter.At(clock, loading.NowMs, 1) : KeyLastAccessClock.IdleSeconds(clock, loading.NowMs));
    }

    [Fact]
    public void A_key_that_is_used_while_the_file_is_written_is_not_idle()
    {
        var use = new AccessClockConverter(EvictionPolicy.Named("allkeys-lru"), DecayMinutes: 1, 1_700_000_000_000);
        Assert.Equal(0, use.MetadataOf(KeyLastAccessClock.At(use.NowMs + 60_000), RdbKeyMetadata.None).IdleSeconds);
    }

    [Fact]
    public void A_database_that_this_server_does_not_have_is_refused_with_the_offset()
    {
        using var store = Filled(10);
        using var small = new KeyValueStore(2, hashSeed: 0x5EED);
        var error = Assert.Throws<RdbFormatException>(() => Load(Dump(store, long.MaxValue), small));
        Assert.Matches("RDB: a replication stream in a database that this server does not have at offset \\d+", error.Message);
        byte[] foreign = RdbSamples.Framed([254, 9]);
        Assert.Equal("RDB: database 9, but this server has 2 at offset 9", Assert.Throws<RdbFormatException>(() => Load(foreign, small)).Message);
    }

    [Fact]
    public void A_key_that_occurs_twice_is_refused()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        byte[] twice = RdbSamples.Framed([0, 1, (byte)'k', 1, (byte)'a', 0, 1, (byte)'k', 1, (byte)'b']);
        Assert.Contains("occurs twice", Assert.Throws<RdbFormatException>(() => Load(twice, store)).Message);
    }

    [Fact]
    public void A_hint_about_the_number_of_keys_takes_little_memory()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        byte[] lie = RdbSamples.Framed([251, 0x81, 0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0]);
        Load(lie, store);
        Assert.InRange(store.UsedMemory, 0, 64 * 1024 * 1024);
    }

    private static KeyValueStore Filled(int keyCount)
    {
        var store = new KeyValueStore(16, hashSeed: 0x5EED);
        for (var index = 0; index < keyCount; index++)
        {
            var database = store[index % 3 * 7];
            database.SetString(Bytes($"key:{index}"), Bytes(index % 2 == 0 ? $"{index - 200}" : new string('v', index % 300)),
                index % 5 == 0 ? 1_900_000_000_000 + index : Database.NoExpiry);
        }

        store[0].SetString("long"u8, new byte[100_000], Database.NoExpiry);
        return store;
    }

    private static byte[] Dump(KeyValueStore store, long slice, IAccessClockConverter? use = null, bool hasHistory = true)
    {
        using var snapshot = store.TryBeginSnapshot()!;
        var output = new OutputBuffer();
        var dump = new StoreRdbWriter(snapshot, output, hasHistory ? Preamble : Preamble with { Replication = null }, RdbFormat.Stream with { Use = use });
        var bytes = new ArrayBufferWriter<byte>();
        while (!dump.Continue(slice == long.MaxValue ? 1L << 40 : slice))
        {
            bytes.Write(output.ToArray());
            output.Clear();
        }

        bytes.Write(output.ToArray());
        output.Clear();
        Assert.Equal(dump.Written, bytes.WrittenCount);
        return bytes.WrittenSpan.ToArray();
    }

    private static RdbKeyspaceLoader Load(byte[] bytes, KeyValueStore store, IAccessClockConverter? use = null)
    {
        var loader = new RdbKeyspaceLoader(store, use: use);
        var reader = new RdbReader(loader);
        Assert.Equal(bytes.Length, reader.Feed(bytes));
        reader.Complete();
        return loader;
    }

    private static void Same(KeyValueStore expected, KeyValueStore actual)
    {
        for (var index = 0; index < expected.DatabaseCount; index++)
        {
            Assert.Equal(expected[index].Count, actual[index].Count);
            Assert.Equal(expected[index].ExpiringCount, actual[index].ExpiringCount);
            var other = actual[index];
            var cursor = 0UL;
            do
            {
                cursor = expected[index].Scan(cursor, ref other, Compare);
            }
            while (cursor != 0);
        }
    }

    private static void Compare(ref Database other, KeyValueEntry entry)
    {
        var found = other.Find(entry.Key);
        Assert.True(found.Exists);
        Assert.True(entry.StringValue.SequenceEqual(found.StringValue));
        Assert.Equal(entry.ExpireAtMs, found.ExpireAtMs);
    }

    private static byte[] Bytes(string text) => Encoding.ASCII.GetBytes(text);
}
