using System.Buffers;
using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>Builds key-value stores with small and large values of every type, from which the fuzzer gets well-formed seed inputs.</summary>
internal static class FuzzSeedStores
{
    private const long FarAway = 1_900_000_000_000;

    private static readonly RdbPreamble Preamble = new(
        RdbPreamble.CompatibleVersion, 1_700_000_000, 1_000_000, new RdbReplicationPosition(0, new string('a', 40), 420));

    /// <summary>Creates a store with random values of every type.</summary>
    public static KeyValueStore Store(Random random)
    {
        var store = new KeyValueStore(16, hashSeed: 0x5EED);
        Database database = store[0];
        int size = random.Next(16) == 0 ? random.Next(130, 600) : random.Next(1, 8);
        database.SetString(Bytes("string"), Text(random), random.Next(2) == 0 ? Database.NoExpiry : FarAway);
        database.SetString(Bytes("number"), Bytes($"{random.Next()}"), Database.NoExpiry);
        // Build one value at a time: a value's editor becomes invalid when another value is created.
        var list = database.CreateList(Bytes("list"));
        for (int i = 0; i < size; i++)
        {
            list.PushLast(Text(random));
        }

        var set = database.CreateSet(Bytes("set"));
        for (int i = 0; i < size; i++)
        {
            set.Add(Text(random));
        }

        var integers = database.CreateSet(Bytes("integers"));
        for (int i = 0; i < size; i++)
        {
            integers.Add(Bytes($"{random.Next(-1000, 100_000)}"));
        }

        var hash = database.CreateHash(Bytes("hash"));
        for (int i = 0; i < size; i++)
        {
            hash.Set(Text(random), Text(random));
        }

        var scores = database.CreateSortedSet(Bytes("zset"));
        for (int i = 0; i < size; i++)
        {
            scores.Set(Text(random), (random.NextDouble() * 100) + 1);
        }

        AddStream(database, size, random);
        return store;
    }

    private static void AddStream(Database database, int size, Random random)
    {
        var stream = database.CreateStream(Bytes("stream"));
        for (int i = 0; i < size; i++)
        {
            stream.Add(new StreamId((ulong)(1000 + i), 0), new RandomStreamFields(random));
        }

        stream.Groups.TryCreate(Bytes("group"), new StreamId(1000, 0), 1, out var group);
        var consumer = stream.Groups.CreateConsumer(group, Bytes("consumer"), FarAway);
        stream.Groups.SetPending(group, consumer, new StreamId(1000, 0), FarAway, 2);
    }

    /// <summary>Serialises the store as an RDB file.</summary>
    public static byte[] Rdb(KeyValueStore store)
    {
        var output = new ArrayBufferWriter<byte>();
        using StoreSnapshot snapshot = store.TryBeginSnapshot()!;
        var dump = new StoreRdbWriter(snapshot, output, Preamble);
        while (!dump.Continue(1 << 20))
        {
            // Write the RDB slice by slice until it is complete.
        }
        return output.WrittenSpan.ToArray();
    }

    /// <summary>The payloads that DUMP gives for all keys of the store.</summary>
    public static IReadOnlyList<byte[]> Payloads(KeyValueStore store, bool compress)
    {
        var state = (Payloads: new List<byte[]>(), Compress: compress);
        ulong cursor = 0;
        do
        {
            cursor = store[0].Scan(cursor, ref state, static (ref (List<byte[]> Payloads, bool Compress) all, KeyValueEntry entry) =>
                all.Payloads.Add(DumpPayload.Create(entry, all.Compress).ToArray()));
        }
        while (cursor != 0);
        return state.Payloads;
    }

    /// <summary>A random test value: usually a short string, sometimes an empty one, an integer or a long compressible string.</summary>
    private static byte[] Text(Random random) => random.Next(10) switch
    {
        0 => Bytes(new string((char)random.Next(32, 127), random.Next(30, 300))),
        1 => Bytes($"{random.NextInt64(long.MinValue, long.MaxValue)}"),
        2 => [],
        _ => Bytes($"{(char)random.Next(97, 123)}{random.Next(10_000)}"),
    };

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    private sealed class RandomStreamFields(Random random) : IStreamEntryFieldSource
    {
        private readonly byte[] _value = Text(random);

        public int Count => 1;

        public ReadOnlySpan<byte> Field(int index) => "field"u8;

        public ReadOnlySpan<byte> Value(int index) => _value;
    }
}
