using System.Buffers;
using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Persistence;

/// <summary>The hash seed is copied with the data, so that a cursor from one node is valid on every node with the same data.</summary>
public sealed class HashSeedTests
{
    private static readonly RdbPreamble Preamble = new(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, null);

    [Fact]
    public void A_scan_that_one_node_began_misses_nothing_on_another_that_loaded_its_data()
    {
        using var store = new KeyValueStore(2, hashSeed: 5);
        for (var i = 0; i < 5_000; i++)
        {
            store[0].SetString(Encoding.ASCII.GetBytes($"key:{i}"), "v"u8, Database.NoExpiry);
        }

        using var other = Load(Dump(store));
        var seen = new HashSet<string>();

        var cursor = 0ul;
        for (var i = 0; i < 200; i++)
        {
            cursor = Scan(store, cursor, seen);
        }

        Assert.InRange(seen.Count, 1, 4_999);
        while (cursor != 0)
        {
            cursor = Scan(other, cursor, seen);
        }

        Assert.Equal(5_000, seen.Count);
    }

    [Fact]
    public void The_seed_stays_when_the_data_are_flushed_or_adopted()
    {
        using var store = new KeyValueStore(2, hashSeed: 5);
        using var node = new KeyValueStore(2, hashSeed: 9);
        node.Adopt(store);
        node.Clear();
        node[0].SetString("a"u8, "v"u8, Database.NoExpiry);

        Assert.Equal(5ul, node.HashSeed);
        Assert.False(node.TryReseed(7));
        Assert.Equal(5ul, node.HashSeed);
    }

    [Fact]
    public void A_replica_with_a_different_hash_seed_gets_a_full_resynchronisation()
    {
        var replica = new ReplicaHandshake();
        Assert.Null(replica.Apply("capa"u8, Encoding.ASCII.GetBytes("hash-seed-" + HashSeedFingerprint.Of(5))));

        Assert.True(replica.Decide(PsyncDecision.Continue(17), HashSeedFingerprint.Of(5)).IsContinue);
        Assert.Equal(FullSyncReason.OtherHashSeed, replica.Decide(PsyncDecision.Continue(17), HashSeedFingerprint.Of(6)).Reason);
        Assert.True(new ReplicaHandshake().Decide(PsyncDecision.Continue(17), HashSeedFingerprint.Of(6)).IsContinue);
    }

    private static ulong Scan(KeyValueStore store, ulong cursor, HashSet<string> seen) =>
        store[0].Scan(cursor, ref seen, static (ref HashSet<string> all, KeyValueEntry entry) => all.Add(Encoding.ASCII.GetString(entry.Key)));

    private static byte[] Dump(KeyValueStore store)
    {
        var output = new ArrayBufferWriter<byte>();
        using var snapshot = store.TryBeginSnapshot()!;
        var dump = new StoreRdbWriter(snapshot, output, Preamble);
        while (!dump.Continue(1 << 20))
        {
        }

        return output.WrittenSpan.ToArray();
    }

    private static KeyValueStore Load(byte[] rdb)
    {
        var store = new KeyValueStore(2, hashSeed: 9);
        var reader = new RdbReader(new RdbKeyspaceLoader(store));
        reader.Feed(rdb);
        reader.Complete();
        return store;
    }
}
