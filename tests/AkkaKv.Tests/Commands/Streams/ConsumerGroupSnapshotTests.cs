using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Streams;

/// <summary>Changes streams and their consumer groups in every way that commands can, while up to three snapshots are being written.</summary>
public sealed class ConsumerGroupSnapshotTests
{
    private const int SnapshotsMax = 3;
    private const int Commands = 8_000;

    [Theory]
    [InlineData(1, 400, false)]
    [InlineData(2, 400, false)]
    [InlineData(3, 40, false)]
    [InlineData(4, 5, false)]
    [InlineData(5, 400, true)]
    [InlineData(6, 40, true)]
    [Trait("Suite", "Slow")]
    public void Each_snapshot_has_the_groups_as_they_were_when_it_began(int seed, int length, bool usesNewer)
    {
        using var node = new TestNode(store: new KeyValueStore(1, hashSeed: 7, guarded: true));
        node.Store.Limits.StreamNodeMaxEntries = 5;
        var random = new Random(seed);
        var dumps = new List<SnapshotInProgress>();
        int compared = 0;
        for (int i = 0; i < Commands; i++)
        {
            node.NowMs += random.Next(3);
            node.Do(usesNewer && random.Next(4) == 0 ? NewerChange(random, length, node.Store) : Change(random, length, node.Store));
            if (usesNewer)
            {
                node.Store[0].ExpireIdempotentIds(LastMs(node.Store) + 100_000 - length);
            }

            node.Replication.DropPropagated();
            if (dumps.Count < SnapshotsMax && random.Next(100) == 0)
            {
                dumps.Add(new SnapshotInProgress(node.Store));
            }

            if (dumps.Count > 0 && random.Next(2) == 0)
            {
                int index = random.Next(dumps.Count);
                if (dumps[index].IsEqualAtItsEnd())
                {
                    dumps.RemoveAt(index);
                    compared++;
                }
            }
        }

        Assert.True(compared > 10, $"Only {compared} snapshots came to their end.");
        while (dumps.RemoveAll(dump => dump.IsEqualAtItsEnd()) >= 0 && dumps.Count > 0)
        {
            // Finish the remaining snapshots, advancing each a little in turn.
        }

        node.Ask("FLUSHALL");
        while (node.Store.ReclaimSome(1000))
        {
            // Keep freeing the flushed data until none is left; one call frees only a little.
        }

        Assert.Equal(0, node.Store.UsedMemory);
    }

    private static long LastMs(KeyValueStore store) => store[0].Find("s"u8) is { Exists: true } entry ? (long)store[0].ReadStream(entry).LastId.Ms : 0;

    private static string[] NewerChange(Random random, int length, KeyValueStore store)
    {
        long last = LastMs(store);
        string group = $"g{random.Next(3)}";
        string policy = random.Next(2) == 0 ? "DELREF" : "ACKED";
        string Id() => $"{Math.Max(1, last - random.Next(length))}";
        return random.Next(200) switch
        {
            < 50 => ["XNACK", "s", group, "SILENT", "IDS", "3", Id(), Id(), Id(), "FORCE"],
            < 70 => ["XREADGROUP", "GROUP", group, $"c{random.Next(6)}", "COUNT", "3", "CLAIM", "5", "STREAMS", "s", ">"],
            < 80 => ["XACKDEL", "s", group, policy, "IDS", "2", Id(), Id()],
            < 90 => ["XTRIM", "s", "MAXLEN", $"{length}", policy],
            < 199 => ["XIDMPRECORD", "s", $"p{random.Next(30)}", $"i{random.Next(50)}", Id()],
            _ => ["XCFGSET", "s", "IDMP-MAXSIZE", $"{random.Next(2, 5)}"],
        };
    }

    private static string[] Change(Random random, int length, KeyValueStore store)
    {
        long last = LastMs(store);
        string group = $"g{random.Next(3)}";
        string consumer = $"c{random.Next(6)}";
        string Id() => $"{Math.Max(1, last - random.Next(length * 2))}";
        return random.Next(1000) switch
        {
            < 250 => ["XADD", "s", $"{last + 1 + random.Next(2)}", "field", "value"],
            < 300 => ["XDEL", "s", Id(), Id()],
            < 310 => ["XTRIM", "s", "MAXLEN", $"{length}"],
            < 312 => ["XTRIM", "s", "MINID", Id()],
            < 340 => ["XGROUP", "CREATE", "s", group, random.Next(2) == 0 ? "0" : Id(), "MKSTREAM"],
            < 350 => ["XGROUP", "SETID", "s", group, Id(), "ENTRIESREAD", $"{random.Next(100)}"],
            < 354 => ["XGROUP", "DESTROY", "s", group],
            < 370 => ["XGROUP", "CREATECONSUMER", "s", group, consumer],
            < 378 => ["XGROUP", "DELCONSUMER", "s", group, consumer],
            < 520 => ["XREADGROUP", "GROUP", group, consumer, "COUNT", $"{random.Next(1, 20)}", "STREAMS", "s", ">"],
            < 550 => ["XREADGROUP", "GROUP", group, consumer, "COUNT", "5", "STREAMS", "s", Id()],
            < 750 => ["XACK", "s", group, Id(), Id(), Id()],
            < 850 => ["XCLAIM", "s", group, consumer, "0", Id(), Id(), "RETRYCOUNT", $"{random.Next(9)}", "FORCE"],
            < 900 => ["XCLAIM", "s", group, consumer, "3", Id(), Id(), "JUSTID"],
            < 997 => ["XAUTOCLAIM", "s", group, consumer, "1", Id(), "COUNT", $"{random.Next(1, 20)}"],
            997 => ["RENAME", "s", "s2"],
            998 => ["RENAME", "s2", "s"],
            _ => random.Next(4) == 0 ? ["DEL", "s"] : ["COPY", "s", "s2", "REPLACE"],
        };
    }

    /// <summary>
    /// A snapshot that is written incrementally, together with its expected content, which comes from a second snapshot of the same moment that was written all
    /// at once.
    /// </summary>
    private sealed class SnapshotInProgress
    {
        private readonly byte[][] _expected;
        private readonly OutputBuffer _output = new();
        private readonly StoreSnapshot _snapshot;
        private readonly StoreRdbWriter _dump;

        public SnapshotInProgress(KeyValueStore store, bool inParts = true)
        {
            _expected = inParts ? new SnapshotInProgress(store, inParts: false).Complete() : [];
            _snapshot = store.TryBeginSnapshot(inParts)!;
            _dump = new StoreRdbWriter(_snapshot, _output, new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, Replication: null));
        }

        /// <summary>
        /// Writes the snapshot's next piece, and after the last one compares it with the expected content. Returns false while there is more to write.
        /// </summary>
        public bool IsEqualAtItsEnd()
        {
            if (!_dump.Continue(1))
            {
                return false;
            }

            Assert.Equal(_expected, Complete());
            return true;
        }

        private byte[][] Complete()
        {
            while (!_dump.Continue(int.MaxValue))
            {
                // Keep writing until the snapshot is complete; one call does only a limited amount of work.
            }

            _snapshot.Dispose();
            using var loaded = new KeyValueStore(16, hashSeed: 0x5EED);
            var reader = new RdbReader(new RdbKeyspaceLoader(loaded));
            reader.Feed(_output.ToArray());
            reader.Complete();
            return [.. new[] { "s", "s2" }.Select(key => loaded[0].Find(Keyspace.TestKeyHelpers.Of(key)))
                .Select(entry => entry.Exists ? DumpPayload.Create(entry, compress: false).ToArray() : [])];
        }
    }
}
