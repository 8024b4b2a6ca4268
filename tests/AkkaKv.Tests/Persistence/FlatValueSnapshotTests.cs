using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Modules;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Persistence;

/// <summary>Large values without elements are saved in slices, as they were when the snapshot began.</summary>
public sealed class FlatValueSnapshotTests : IDisposable
{
    private readonly TestNode _node = new(store: new KeyValueStore(16, hashSeed: 5, guarded: true));

    public static TheoryData<DataType> Types =>
    [
        DataType.String, ModuleTypes.Json, ModuleTypes.Bloom, ModuleTypes.Cuckoo, ModuleTypes.CountMin, ModuleTypes.TopK, ModuleTypes.TDigest,
        ModuleTypes.VectorSet,
    ];

    public void Dispose() => _node.Dispose();

    [Theory]
    [MemberData(nameof(Types))]
    public void Two_snapshots_save_the_old_value_whatever_happens_between_slices(DataType type)
    {
        string change = Create(type);
        var payload = DumpPayload.Create(_node.Store[0].Find("hello"u8), compress: false);
        string[] histories =
        [
            change, "DEL hello", "UNLINK hello", "SET hello small", "FLUSHALL", "PEXPIREAT hello 1", $"PEXPIRE hello 100000;{change}",
            $"RENAME hello other;RENAME other hello;{change}", $"MOVE hello 1;SWAPDB 0 1;{change}", "PING",
        ];
        foreach (string history in histories)
        {
            string digest = DataDigest.Of(_node.Store);
            using (RunningSave begun = new(_node.Store, compress: true), waiting = new(_node.Store, compress: false))
            {
                Assert.All(Enumerable.Range(0, 4), _ => Assert.False(begun.Continue()));
                Array.ForEach(history.Split(';'), Run);
                int budget = int.MaxValue;
                _node.Store.ReclaimSome(budget);
                _node.Store[0].Compact(ref budget);

                Assert.Equal(digest, begun.Finish());
                _node.Store.ReclaimSome(budget);
                Assert.Equal(digest, waiting.Finish());
            }

            Run("DEL hello");
            _node.Store.ReclaimSome(int.MaxValue);
            Assert.InRange(_node.Store.UsedMemory, 0, 100_000);
            Assert.Equal(0, _node.Store.ReclaimBytes);

            // The freed neighbour leaves gaps for compaction.
            Assert.True(DumpPayload.TryLoad(payload.Span, _node.Store[0], "gone"u8) && DumpPayload.TryLoad(payload.Span, _node.Store[0], "hello"u8));
            Run("DEL gone");
        }
    }

    [Theory]
    [MemberData(nameof(Types))]
    public void A_removed_value_is_counted_but_not_copied_and_an_abandoned_snapshot_frees_it(DataType type)
    {
        Create(type);
        long size = _node.Store.UsedMemory;
        using (var save = new RunningSave(_node.Store, compress: true))
        {
            save.Continue();
            Run("DEL hello");
            Assert.InRange(_node.Store.UsedMemory + _node.Store.SnapshotMemory, size - 10_000, size + 10_000);
            Assert.InRange(_node.Store.UsedMemory - _node.Store.ReclaimBytes, 0, 10_000);
        }

        _node.Store.ReclaimSome(int.MaxValue);
        Assert.InRange(_node.Store.UsedMemory + _node.Store.SnapshotMemory, 0, 10_000);
    }

    [Theory]
    [MemberData(nameof(Types))]
    public void A_slot_move_sends_the_old_value_with_its_expiry(DataType type)
    {
        string change = Create(type);
        Run("PEXPIRE hello 100000");
        string digest = DataDigest.Of(_node.Store);
        using var target = new TestNode();
        using var snapshot = _node.Store.TryBeginSnapshot(inParts: true)!;
        var dump = new SnapshotCommandDump(snapshot, _ => true, _node.NowMs, new SteppingClock(600_000), SystemBackgroundWorkRunner.Instance);

        int pieces = 0;
        for (; !dump.IsComplete; pieces++)
        {
            target.Send(target.Client, dump.WritePiece());
            Run(change);
        }

        Assert.True(pieces > 1);
        Assert.Equal(digest, DataDigest.Of(target.Store));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1 << 20)]
    public void A_string_that_is_too_long_to_be_kept_compressed_is_read_twice(int zeros)
    {
        byte[] value = new byte[10 << 20];
        new Random(1).NextBytes(value.AsSpan(zeros));
        _node.Store[0].SetString("hello"u8, value, Database.NoExpiry);

        using var save = new RunningSave(_node.Store, compress: true);

        Assert.Equal(DataDigest.Of(_node.Store), save.Finish());
    }

    /// <summary>Creates a large value at the key "hello", and returns a command that changes it.</summary>
    private string Create(DataType type)
    {
        string numbers = string.Join(' ', Enumerable.Range(1, type == ModuleTypes.TDigest ? 15_000 : 300));
        switch (type)
        {
            case DataType.String:
                Run("SETBIT hello 4000000 1");
                return "SETBIT hello 3999999 1";
            case ModuleTypes.Json:
                string rows = string.Join(',', Enumerable.Range(0, 3_000).Select(i => $"{{\"id\":{i},\"tags\":[1.5,null,\"{i:D30}\"]}}"));
                string text = string.Concat(Enumerable.Repeat("ab\\n\\u00e9", 30_000));
                _node.Do("JSON.SET", "hello", "$", $"{{\"gone\":1,\"rows\":[0,{rows}],\"text\":\"{text}\",\"empty\":[{rows}],\"last\":1}}");
                Array.ForEach(["JSON.DEL hello $.gone", "JSON.ARRPOP hello $.rows 0", "JSON.ARRTRIM hello $.empty 1 0"], Run);
                return "JSON.NUMINCRBY hello $.last 1";
            case ModuleTypes.Bloom:
                Array.ForEach(["BF.RESERVE hello 0.01 100 EXPANSION 10000", $"BF.MADD hello {numbers}"], Run);
                return "BF.ADD hello new";
            case ModuleTypes.Cuckoo:
                Array.ForEach(["CF.RESERVE hello 128 EXPANSION 4096", $"CF.INSERT hello ITEMS {numbers}"], Run);
                return "CF.INSERT hello ITEMS a b c d e f";
            case ModuleTypes.CountMin:
                Array.ForEach(["CMS.INITBYDIM hello 20000 5", $"CMS.INCRBY hello {numbers}"], Run);
                return "CMS.INCRBY hello new 1";
            case ModuleTypes.TopK:
                Array.ForEach(["TOPK.RESERVE hello 3000 8000 5 0.9", $"TOPK.ADD hello {numbers}"], Run);
                return "TOPK.ADD hello new";
            case ModuleTypes.TDigest:
                Array.ForEach(["TDIGEST.CREATE hello COMPRESSION 1000000", $"TDIGEST.ADD hello {numbers}"], Run);
                return "TDIGEST.ADD hello 0.5";
            default:
                for (int i = 0; i < 300; i++)
                {
                    Run($"VADD hello VALUES 301 {i * 7} {numbers} e{i} NOQUANT M 4 EF 4");
                }

                return "VREM hello e200";
        }
    }

    private void Run(string command) => Assert.DoesNotContain("(error)", _node.Line(command), StringComparison.Ordinal);

    private sealed class RunningSave : IDisposable
    {
        private readonly OutputBuffer _file = new();
        private readonly StoreSnapshot _snapshot;
        private readonly StoreRdbWriter _writer;

        public RunningSave(KeyValueStore store, bool compress)
        {
            _snapshot = store.TryBeginSnapshot(inParts: true)!;
            _writer = new StoreRdbWriter(_snapshot, _file, new RdbPreamble(RdbPreamble.CompatibleVersion, 0, 0, null), new RdbFormat(compress, true));
        }

        public bool Continue()
        {
            long before = _file.Length;
            _writer.Continue(1);
            Assert.InRange(_file.Length - before, 0, 3 * FlatValueSnapshot.SliceBytes);
            return _writer.IsFinished;
        }

        /// <summary>Writes the rest of the file, and returns the digest of its data.</summary>
        public string Finish()
        {
            while (!Continue())
            {
            }

            using var loaded = new KeyValueStore(16, hashSeed: 5);
            var reader = new RdbReader(new RdbKeyspaceLoader(loaded));
            reader.Feed(_file.ToArray());
            reader.Complete();
            return DataDigest.Of(loaded);
        }

        public void Dispose() => _snapshot.Dispose();
    }
}
