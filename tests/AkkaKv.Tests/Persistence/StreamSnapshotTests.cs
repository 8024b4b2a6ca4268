using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Persistence;

/// <summary>Tests snapshots of large streams, which are saved incrementally while the streams keep changing.</summary>
public sealed class StreamSnapshotTests
{
    private const int Entries = 5_000;

    private static readonly RdbPreamble Preamble = new(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, Replication: null);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_stream_is_written_as_it_was_when_the_snapshot_began_whatever_happens_to_it(int seed)
    {
        using var store = new KeyValueStore(2, hashSeed: 5, guarded: true);
        var random = new Random(seed);
        var stream = store[0].CreateStream("stream"u8);
        for (var i = 0; i < Entries; i++)
        {
            Add(stream);
        }

        for (var i = 0; i < 300; i++)
        {
            ChangeGroups(stream, random);
        }

        var expected = Payload(store, "stream"u8);
        var output = new OutputBuffer();
        using (var snapshot = store.TryBeginSnapshot(inParts: true)!)
        {
            var dump = new StoreRdbWriter(snapshot, output, Preamble);
            var key = "stream"u8;
            var steps = 0;
            for (; !dump.Continue(1); steps++)
            {
                for (var i = random.Next(20); i > 0; i--)
                {
                    Change(store[0].EditStream(store[0].Find(key)), random);
                }

                if (steps == 5 && seed == 2)
                {
                    store[0].Rename(key, key = "renamed"u8);
                }

                if (steps == 10 && seed == 3)
                {
                    Assert.True(store[0].MoveTo(key, store[1]) && store[1].MoveTo(key, store[0]));
                }

                if (steps == 10 && seed == 4)
                {
                    store[0].Remove(key);
                    Add(store[0].CreateStream(key));
                }
            }

            Assert.True(steps > Entries / 200, $"The stream was written in {steps} steps.");
            Assert.Equal(0, store.SnapshotMemory);
        }

        using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
        var reader = new RdbReader(new RdbKeyspaceLoader(loaded));
        reader.Feed(output.ToArray());
        reader.Complete();
        Assert.Equal(expected, Payload(loaded, "stream"u8));
        store.Clear();
        while (store.ReclaimSome(1000))
        {
            Assert.True(store.ReclaimCount > 0);
        }

        Assert.Equal(0, store.UsedMemory);
    }

    [Fact]
    public void Adding_to_a_large_stream_copies_one_node()
    {
        using var store = new KeyValueStore(1, hashSeed: 0x5EED);
        var stream = store[0].CreateStream("stream"u8);
        for (var i = 0; i < 20 * Entries; i++)
        {
            Add(stream);
        }

        using var snapshot = store.TryBeginSnapshot(inParts: true)!;
        Add(store[0].EditStream(store[0].Find("stream"u8)));
        Assert.InRange(store.SnapshotMemory, 1, 300_000);
    }

    [Fact]
    public void Acknowledging_one_of_many_deliveries_copies_that_one()
    {
        using var store = new KeyValueStore(1, hashSeed: 0x5EED);
        var groups = store[0].CreateStream("stream"u8).Groups;
        Assert.True(groups.TryCreate("group"u8, StreamId.Min, 0, out var group));
        var consumer = groups.CreateConsumer(group, "consumer"u8, 5);
        for (var i = 1ul; i <= 20 * Entries; i++)
        {
            groups.SetPending(group, consumer, new StreamId(i, 0), 5, 1);
        }

        using var snapshot = store.TryBeginSnapshot(inParts: true)!;
        Assert.True(store[0].EditStream(store[0].Find("stream"u8)).Groups.RemovePending(group, new StreamId(Entries, 0)));
        Assert.InRange(store.SnapshotMemory, 1, 300_000);
    }

    private static byte[] Payload(KeyValueStore store, ReadOnlySpan<byte> key) => DumpPayload.Create(store[0].Find(key), compress: false).ToArray();

    private static void Add(StreamEditor stream) => stream.Add(new StreamId(stream.View.LastId.Ms + 1, 0), default(ConstantStreamField));

    private static void Change(StreamEditor stream, Random random)
    {
        var (first, last) = (stream.View.FirstId.Ms, stream.View.LastId.Ms);
        switch (random.Next(30))
        {
            case < 10:
                Add(stream);
                break;
            case < 20:
                stream.Delete(new StreamId((ulong)random.NextInt64((long)first, (long)last + 1), 0));
                break;
            case < 22:
                stream.Trim(new StreamTrimOptions(Math.Max(0, stream.View.Length - random.Next(100)), StreamId.Min, IsApproximate: false, Limit: 0));
                break;
            default:
                ChangeGroups(stream, random);
                break;
        }
    }

    private static void ChangeGroups(StreamEditor stream, Random random)
    {
        var name = new[] { (byte)('a' + random.Next(3)) };
        var group = stream.View.FindGroup(name);
        if (!group.Exists)
        {
            Assert.True(stream.Groups.TryCreate(name, StreamId.Min, 0, out group));
        }

        var consumer = group.FindConsumer(name);
        if (!consumer.Exists)
        {
            consumer = stream.Groups.CreateConsumer(group, name, 5);
        }

        var id = new StreamId((ulong)random.Next(Entries), 0);
        switch (random.Next(40))
        {
            case 0:
                stream.Groups.Destroy(group);
                break;
            case < 10:
                stream.Groups.RemovePending(group, id);
                break;
            case < 12:
                stream.Groups.SetSeen(group, consumer, random.Next());
                break;
            case < 14:
                stream.Groups.SetPosition(group, id, StreamGroup.UnknownEntriesRead);
                break;
            default:
                stream.Groups.SetPending(group, consumer, id, random.Next(), random.Next(5));
                break;
        }
    }

    private readonly struct ConstantStreamField : IStreamEntryFieldSource
    {
        public int Count => 1;

        public ReadOnlySpan<byte> Field(int index) => "field"u8;

        public ReadOnlySpan<byte> Value(int index) => "value"u8;
    }
}
