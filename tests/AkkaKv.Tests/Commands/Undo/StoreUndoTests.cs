using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Undo;

/// <summary>Runs random writes on every type and encoding, and takes them back. <c>UNDO_SEEDS</c> asks for more seeds than one.</summary>
public sealed class StoreUndoTests
{
    private const int Large = 1_000;

    /// <summary>MIGRATE is refused in scripts and transactions, and only a slot move can make the records of VLOAD.</summary>
    private static readonly string[] NeverUndone = ["migrate", "VLOAD"];

    public static TheoryData<string> Types => [.. WritePatterns.ByType.Keys];

    [Fact]
    public void Every_command_that_writes_keys_has_a_pattern()
    {
        var commands = WritePatterns.ByType.Values.Append(WritePatterns.OfAnyKey).SelectMany(NamesIn);
        var rows = CommandTable.Default.RowsAndSubcommands.Where(row => row.Has(CommandFlags.Write) && row.Keys.Count > 0);
        Assert.Empty(rows.Select(row => row.FullName).Except(commands).Except(NeverUndone));
    }

    [Theory]
    [MemberData(nameof(Types))]
    [Trait("Suite", "Slow")]
    public void Undone_writes_leave_no_trace_in_the_store_or_in_a_running_snapshot(string type)
    {
        HashSet<string> effective = [], encodings = [];
        for (var seed = 0; seed < int.Parse(Environment.GetEnvironmentVariable("UNDO_SEEDS") ?? "1"); seed++)
        {
            foreach (var size in (int[])[3, 8, 60, Large])
            {
                using var run = new RandomWrites(type, seed, size, effective, encodings);
                run.Check(rounds: size == Large ? 30 : 120);
            }
        }

        Assert.Empty(NamesIn(WritePatterns.ByType[type]).Except(effective));
        Assert.Empty(WritePatterns.Encodings.GetValueOrDefault(type, []).Except(encodings));
    }

    [Theory]
    [InlineData("SETRANGE k #00 x", "SETBIT k 9 1;APPEND k x;BITFIELD k SET u8 0 1 SET u8 9000000 1")]
    [InlineData("HSET k f# v", "HSET k f1 w;HDEL k f2;HEXPIRE k 9 FIELDS 1 f3;EXPIRE k 9;RENAME k l;DEL l")]
    [InlineData("SADD k m#", "SADD k new;SPOP k")]
    [InlineData("ZADD k # m#", "ZINCRBY k 1 m1;ZPOPMAX k 3")]
    [InlineData("RPUSH k element#", "LPUSH k x;RPOP k;LREM k 0 element77;LSET k 9000 x")]
    [InlineData("XADD k # f value", "XADD k * f v;XGROUP CREATE k g 0;XREADGROUP GROUP g c COUNT 2 STREAMS k >;XACK k g 1;XTRIM k MINID 5")]
    [InlineData("ARSET k # value#", "ARINSERT k x;ARDEL k 5")]
    [InlineData("JSON.SET k $ [] NX;JSON.ARRAPPEND k $ [#]", "JSON.NUMINCRBY k $[7][0] 1;JSON.ARRPOP k;JSON.ARRAPPEND k $ 1")]
    [InlineData("JSON.SET k $ {} NX;JSON.SET k $.m# #", "JSON.DEL k $.m7;JSON.MERGE k $ {\"m8\":null,\"m9\":null}")]
    [InlineData("JSON.SET k $ [] NX;JSON.ARRAPPEND k $ #", "JSON.ARRTRIM k $ 0 -200;JSON.DEL k $[1,5]")]
    [InlineData("JSON.SET k $ \"\" NX;JSON.STRAPPEND k $ \"text#\"", "JSON.STRAPPEND k $ \"x\";JSON.STRAPPEND k $ \"y\"")]
    [InlineData("XADD k IDMP p # * f value", "XADD k IDMP p new * f v;XADD k IDMP p new * f v;XADD k IDMP q new * f v")]
    [InlineData("TOPK.RESERVE k 10 5000 4 0.9", "TOPK.ADD k a b c")]
    [InlineData("PFADD k #;PFADD l #;SET # x", "PFADD k new;PFADD l new;PFCOUNT k")]
    [InlineData("BF.INSERT k CAPACITY 200000 ITEMS #", "BF.ADD k new")]
    [InlineData("CF.INSERT k CAPACITY 200000 ITEMS #", "CF.ADD k new;CF.DEL k 1")]
    [InlineData("CMS.INITBYDIM k 20000 3", "CMS.INCRBY k new 1")]
    [InlineData("TS.ADD k #0 0.#", "TS.ADD k * 1;TS.ALTER k RETENTION 0 LABELS a b")]
    [InlineData("VADD k VALUES 2 1 # e# M 4 EF 2", "VREM k e1;VADD k VALUES 2 1 1 new M 4")]
    [InlineData("FT.SUGADD k word# 1", "FT.SUGADD k new 1;FT.SUGDEL k word1")]
    public void The_log_counts_as_memory_and_takes_only_as_much_as_the_change(string growth, string writes)
    {
        using var node = new TestNode();
        for (var number = 1; number <= 12_000; number++)
        {
            Array.ForEach(growth.Replace("#", $"{number}").Split(';'), line => node.Line(line));
        }

        node.Store.Undo.Begin();
        Assert.All(writes.Split(';'), line => Assert.False(node.Do(line.Split(' ')).IsError));
        var withLog = node.Store.UsedMemory;
        node.Store.Undo.RollBack();
        node.Store.ReclaimSome(int.MaxValue);

        Assert.InRange(withLog - node.Store.UsedMemory, 1, 16_000);
        Assert.InRange(node.Store.UsedMemory, 64_000, long.MaxValue);
    }

    /// <summary>A command that runs out of memory queues its keys like this.</summary>
    [Fact]
    public void An_index_does_not_read_a_queued_key_before_its_change_is_committed()
    {
        using var node = new TestNode();
        node.Line("FT.CREATE i SCHEMA t TAG");
        node.Line("HSET k t old");

        node.Engine.Effects.BeginTentative();
        node.Engine.Effects.KeyMayHaveChanged("k"u8);
        node.Line("HSET k t new");
        node.Engine.Effects.RollBack();

        Assert.Equal(1, node.Do("FT.SEARCH", "i", "@t:{old}")[0].Integer);
    }

    [Fact]
    public void A_run_gets_the_document_that_it_has_added_and_the_index_forgets_it()
    {
        using var node = new TestNode();
        node.Line("FT.CREATE i SCHEMA t TAG");

        node.Engine.Effects.BeginTentative();
        node.Line("HSET k t new");
        Assert.False(node.Do("FT.MGET", "i", "k", "other")[0].IsNull);
        node.Engine.Effects.RollBack();

        Assert.Equal(0, node.Do("FT.SEARCH", "i", "@t:{new}", "NOCONTENT")[0].Integer);
    }

    /// <summary>Only Redis 8 has names for all encodings.</summary>
    private static ServerSettings Redis8() => new() { RedisVersion = RedisVersion.Redis88 };

    private static IEnumerable<string> NamesIn(string[] patterns) =>
        patterns.SelectMany(pattern => pattern.Split(';')).Select(line => NameOf(line.Split(' ')));

    private static string NameOf(string[] words) =>
        CommandTable.Default.FindForCall(new OwnedRequestArguments([.. words.Select(Encoding.Latin1.GetBytes)]).View)!.FullName;

    /// <summary>One store, in which batches of random writes are kept or undone.</summary>
    private sealed class RandomWrites(string type, int seed, int size, HashSet<string> effective, HashSet<string> encodings) : IDisposable
    {
        private readonly TestNode _node = new(Redis8(), new KeyValueStore(16, hashSeed: 7, guarded: true));
        private readonly Random _random = new((seed * 10_000) + size);
        private readonly string[] _patterns = WritePatterns.ByType[type];
        private readonly List<string> _batch = [];

        private KeyValueStore Store => _node.Store;

        /// <summary>The memory of the search indexes and the undo log.</summary>
        private long DerivedBytes => Store.UsedMemory - Store[0].Contents.Heap.UsedBytes;

        public void Dispose() => _node.Dispose();

        public void Check(int rounds)
        {
            _node.Line("HIMPORT PREPARE fields f1 f2");
            _node.Line("FT.CREATE documents FILTER exists(@none) SCHEMA f1 TAG none TAG");
            _node.Line($"CONFIG SET stream-node-max-entries 7 list-max-listpack-size {(size == Large ? -1 : 9)}");
            Array.ForEach(StoreDescription.IndexDefinitions, definition => Assert.False(_node.Do(definition.Split(' ')).IsError));
            for (var round = 0; round < rounds; round += 30)
            {
                for (var step = 0; step < size * WritePatterns.Keys.Length; step++)
                {
                    Run(_patterns[0]);
                }

                if (round == 0)
                {
                    CheckEachEncoding();
                }

                CheckDuringSnapshot(batches: 30, _ => CheckRandomBatch());
            }

            CheckNothingHasLeaked();
        }

        /// <summary>Undoes each pattern on all keys, in each of their encodings.</summary>
        private void CheckEachEncoding()
        {
            string[] patterns = [.. _patterns, .. WritePatterns.OfAnyKey];
            foreach (var conversion in WritePatterns.Conversions.GetValueOrDefault(type, []).Prepend("PING"))
            {
                Array.ForEach(WritePatterns.Keys, key => Run(conversion.Replace("@", key)));
                encodings.UnionWith(WritePatterns.Keys.Select(key => _node.Do("OBJECT", "ENCODING", key)).Where(it => !it.IsNull).Select(it => it.Text));
                var before = StoreDescription.Of(_node, isSameStore: true);
                CheckDuringSnapshot(
                    patterns.Length, index => CheckUndone(before, WritePatterns.Keys.Select(key => WritePatterns.WithFirstKey(patterns[index], key))));
            }
        }

        private void CheckDuringSnapshot(int batches, Action<int> checkBatch)
        {
            var (expected, output) = (StoreDescription.Of(_node, isSameStore: false), new OutputBuffer());
            var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 1, Replication: null);
            var writer = new StoreRdbWriter(Store.TryBeginSnapshot(inParts: true)!, output, preamble, RdbFormat.Stream);
            using var loaded = new TestNode(Redis8()) { NowMs = _node.NowMs };
            var isSaved = false;
            for (var round = 0; round < batches; round++)
            {
                checkBatch(round);
                isSaved = isSaved || writer.Continue(1 + _random.Next(size * 20));
            }

            while (!isSaved)
            {
                isSaved = writer.Continue(1 << 20);
            }

            var reader = new RdbReader(new RdbKeyspaceLoader(loaded.Store));
            reader.Feed(output.ToArray());
            reader.Complete();
            AssertSame(expected, StoreDescription.Of(loaded, isSameStore: false));
        }

        private void CheckRandomBatch()
        {
            if (_random.Next(4) > 0)
            {
                CheckUndone(StoreDescription.Of(_node, isSameStore: true), DrawPatterns(countMax: 16));
                return;
            }

            RunTentatively(DrawPatterns(countMax: 3), isUndone: false);
            _node.Engine.Effects.Commit(_node.Client.Session, _node.NowMs);
        }

        private IEnumerable<string> DrawPatterns(int countMax) => Enumerable.Range(0, 1 + _random.Next(countMax))
            .Select(_ => _random.Next(5) == 0 ? WritePatterns.OfAnyKey : _patterns).Select(patterns => patterns[_random.Next(patterns.Length)]);

        private void CheckUndone(string before, IEnumerable<string> patterns)
        {
            var (nowMs, derivedBytes) = (_node.NowMs, DerivedBytes);
            RunTentatively(patterns, isUndone: true);
            _node.NowMs = nowMs;
            _node.Engine.Effects.RollBack();
            Assert.Equal(derivedBytes, DerivedBytes);
            AssertSame(before, StoreDescription.Of(_node, isSameStore: true));
        }

        private void RunTentatively(IEnumerable<string> patterns, bool isUndone)
        {
            _batch.Clear();
            _node.Engine.Effects.BeginTentative();

            // Keys and fields expire within the batch, too.
            _node.NowMs += 20;
            foreach (var pattern in patterns)
            {
                Run(pattern, isUndone);
            }
        }

        /// <summary>Without keys, the heap has only its pages' headers and the empty tables, also those of expiring fields and producers.</summary>
        private void CheckNothingHasLeaked()
        {
            Database[] databases = [Store[0], Store[1]];
            foreach (var key in WritePatterns.Keys)
            {
                Array.ForEach(databases, database => database.Remove(Encoding.ASCII.GetBytes(key)));
            }

            Store.ReclaimSome(int.MaxValue);
            var heap = Store[0].Contents.Heap;
            var headers = Enumerable.Range(0, SizeClasses.Count).Sum(heap.PageCount) * SlabPage.HeaderSize;
            Assert.InRange(heap.UsedBytes - headers - databases.Sum(database => database.TableMemory), 0, type is "hashes" or "streams" ? 128 : 0);
        }

        private void Run(string pattern, bool isUndone = false)
        {
            foreach (var line in pattern.Split(';'))
            {
                var words = Array.ConvertAll(line.Split(' '), word => word == "%" ? DumpOfAnyKey() : WritePatterns.Fill(word, _random, size));
                _batch.Add(string.Join(' ', words.Select(word => word[..Math.Min(word.Length, 24)])));

                // In a transaction, no command blocks.
                _node.Line("MULTI");
                _node.Do(words);
                _node.Line("EXEC");
                if (_node.Propagated.Length > 0 && isUndone)
                {
                    effective.Add(NameOf(words));
                }
            }
        }

        private string DumpOfAnyKey() =>
            _node.Do("DUMP", WritePatterns.Fill("@", _random, size)) is { IsNull: false } dump ? Encoding.Latin1.GetString(dump.Bytes) : "";

        private void AssertSame(string expected, string actual)
        {
            var from = Math.Max(0, expected.AsSpan().CommonPrefixLength(actual) - 100);
            Assert.True(expected == actual, $"Seed {seed}, size {size}, after {string.Join("; ", _batch)}\n"
                + $"{string.Concat(expected.Skip(from).Take(200))}\n{string.Concat(actual.Skip(from).Take(200))}");
        }
    }
}
