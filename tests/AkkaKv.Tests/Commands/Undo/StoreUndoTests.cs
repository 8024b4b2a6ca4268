using System.Text;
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
        HashSet<string> effective = [];
        for (var seed = 0; seed < int.Parse(Environment.GetEnvironmentVariable("UNDO_SEEDS") ?? "1"); seed++)
        {
            foreach (var size in (int[])[3, 8, 60, Large])
            {
                using var run = new RandomWrites(type, seed, size, effective);
                run.Check(rounds: size == Large ? 30 : 150);
            }
        }

        Assert.Empty(NamesIn(WritePatterns.ByType[type]).Except(effective));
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
    [InlineData("BF.INSERT k CAPACITY 200000 ITEMS #", "BF.ADD k new")]
    [InlineData("CF.INSERT k CAPACITY 200000 ITEMS #", "CF.ADD k new;CF.DEL k 1")]
    [InlineData("CMS.INITBYDIM k 20000 3", "CMS.INCRBY k new 1")]
    [InlineData("TS.ADD k #0 0.#", "TS.ADD k * 1")]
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

    private static IEnumerable<string> NamesIn(string[] patterns) =>
        patterns.SelectMany(pattern => pattern.Split(';')).Select(line => NameOf(line.Split(' ')));

    private static string NameOf(string[] words) =>
        CommandTable.Default.FindForCall(new OwnedRequestArguments([.. words.Select(Encoding.Latin1.GetBytes)]).View)!.FullName;

    /// <summary>One store, in which batches of random writes are kept or undone.</summary>
    private sealed class RandomWrites(string type, int seed, int size, HashSet<string> effective) : IDisposable
    {
        private readonly TestNode _node = new(store: new KeyValueStore(16, hashSeed: 7, guarded: true));
        private readonly Random _random = new((seed * 10_000) + size);
        private readonly string[] _patterns = WritePatterns.ByType[type];
        private readonly List<string> _batch = [];

        private KeyValueStore Store => _node.Store;

        public void Dispose() => _node.Dispose();

        public void Check(int rounds)
        {
            _node.Line("HIMPORT PREPARE fields f1 f2");
            _node.Line("FT.CREATE documents FILTER exists(@none) SCHEMA f1 TAG none TAG");
            _node.Line($"CONFIG SET stream-node-max-entries 7 list-max-listpack-size {(size == Large ? -1 : 9)}");
            for (var round = 0; round < rounds; round += 30)
            {
                for (var step = 0; step < size * WritePatterns.Keys.Length; step++)
                {
                    Run(_patterns[0]);
                }

                CheckDuringSnapshot();
            }

            CheckNothingHasLeaked();
        }

        private void CheckDuringSnapshot()
        {
            var (expected, output) = (Describe(_node, withEncodings: false), new OutputBuffer());
            var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 1, Replication: null);
            var writer = new StoreRdbWriter(Store.TryBeginSnapshot(inParts: true)!, output, preamble, RdbFormat.Stream);
            using var loaded = new TestNode { NowMs = _node.NowMs };
            var isSaved = false;
            for (var round = 0; round < 30; round++)
            {
                CheckBatch();
                isSaved = isSaved || writer.Continue(1 + _random.Next(size * 20));
            }

            while (!isSaved)
            {
                isSaved = writer.Continue(1 << 20);
            }

            var reader = new RdbReader(new RdbKeyspaceLoader(loaded.Store));
            reader.Feed(output.ToArray());
            reader.Complete();
            AssertSame(expected, Describe(loaded, withEncodings: false));
        }

        private void CheckBatch()
        {
            var isUndone = _random.Next(4) > 0;
            var before = isUndone ? Describe(_node, withEncodings: true) : "";
            _batch.Clear();
            Store.Undo.Begin();

            // Keys and fields expire within the batch, too.
            _node.NowMs += 20;
            for (var left = 1 + _random.Next(isUndone ? 16 : 3); left > 0; left--)
            {
                var patterns = _random.Next(5) == 0 ? WritePatterns.OfAnyKey : _patterns;
                Run(patterns[_random.Next(patterns.Length)]);
            }

            if (isUndone)
            {
                _node.NowMs -= 20;
                Store.Undo.RollBack();
                AssertSame(before, Describe(_node, withEncodings: true));
            }
            else
            {
                Store.Undo.Commit();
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

        private void Run(string pattern)
        {
            foreach (var line in pattern.Split(';'))
            {
                var words = Array.ConvertAll(line.Split(' '), word => word == "%" ? DumpOfAnyKey() : WritePatterns.Fill(word, _random, size));
                _batch.Add(string.Join(' ', words.Select(word => word[..Math.Min(word.Length, 24)])));

                // In a transaction, no command blocks.
                _node.Line("MULTI");
                _node.Do(words);
                _node.Line("EXEC");
                if (_node.Propagated.Length > 0 && Store.Undo.IsOpen)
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

        private static string Describe(TestNode node, bool withEncodings)
        {
            var text = new StringBuilder();
            foreach (var database in (Database[])[node.Store[1], node.Store[0]])
            {
                node.Line($"SELECT {database.Index}");
                foreach (var key in WritePatterns.Keys)
                {
                    var kind = node.Do("TYPE", key).Text;
                    text.Append($" key '{key}' {kind} {node.Ask("PEXPIRETIME", key)} {Read(node, key, kind, withEncodings)}");
                    text.Append(withEncodings ? node.Ask("OBJECT", "ENCODING", key) : "");
                }

                text.Append($" {database.Count} {database.ExpiringCount} {database.NextExpireAtMs} {database.ExpiringHashCount} {database.NextFieldExpiryMs}");
                text.Append(node.Line("TS.QUERYINDEX kind=(0,1,2,3,4)"));
            }

            return text.ToString();
        }

        /// <summary>A dump is exact, but for some types it also shows the order of a table, or where the nodes end.</summary>
        private static string Read(TestNode node, string key, string kind, bool isSameStore) => kind switch
        {
            "hash" => string.Join(' ', node.Do("HKEYS", key).Items.Select(name => name.Text).Order(StringComparer.Ordinal).Chunk(500)
                .Select(names => node.Ask(["HPEXPIRETIME", key, "FIELDS", $"{names.Length}", .. names]) + node.Ask(["HMGET", key, .. names]))),
            "set" => node.Ask("SORT_RO", key, "ALPHA"),
            "zset" when isSameStore => node.Ask("ZRANGE", key, "0", "-1", "WITHSCORES"),
            "list" => node.Ask("LRANGE", key, "0", "-1"),
            "stream" when isSameStore => node.Ask("XINFO", "STREAM", key, "FULL", "COUNT", "0"),
            "stream" => node.Ask("XRANGE", key, "-", "+") + node.Ask("XPENDING", key, "g", "-", "+", "9999") + node.Ask("XINFO", "GROUPS", key),
            "zset" => node.Ask("ZRANGE", key, "0", "-1"),
            "vectorset" => node.Ask("DEBUG", "DIGEST-VALUE", key) + node.Ask("VRANGE", key, "-", "+"),
            _ => node.Ask("DUMP", key),
        };
    }
}
