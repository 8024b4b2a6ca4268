using System.Text;
using AkkaKv.Benchmarks.Engine;
using AkkaKv.Commands;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Benchmarks.Cache;

/// <summary>
/// Measures the processor time of a SET that evicts a key, in an engine without sockets, with and without protected keys. The caches take short turns, so that
/// the machine's changes of speed affect all.
/// </summary>
internal static class ProtectedEvictionBenchmark
{
    public const string Usage =
        """
        protected [--keys N] [--rounds N]
          --keys N           keys in each full cache, of which none, 90 % and 99.9 % are protected by a prefix (1000000)
          --rounds N         turns of each cache, after as many for warming up (15)
        """;

    private const int WritesPerTurn = 10_000;

    private static readonly string[] Policies = ["allkeys-lru", "allkeys-lfu", "allkeys-random", "volatile-lru", "volatile-random", "volatile-ttl"];

    /// <exception cref="FormatException">An argument is unknown; the message says which.</exception>
    public static int Execute(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var (keys, rounds) = (arguments.Number("--keys", 1_000_000), arguments.Number("--rounds", 15, max: 1_000));
        arguments.End();
        Console.WriteLine($"{keys:N0} keys. Processor time of a SET and its eviction, in ns; medians of {rounds} turns.");
        MarkdownTable.Header("policy", "none protected", "90 %", "ratio", "99.9 %", "ratio");
        foreach (var policy in Policies)
        {
            using FullCache plain = new(policy, keys, protectedKeys: 0), most = new(policy, keys, keys / 10 * 9);
            using FullCache nearlyAll = new(policy, keys, keys - (keys / 1000));
            var turns = Enumerable.Range(0, 2 * rounds).Select(_ => (Plain: plain.Measure(), Most: most.Measure(), NearlyAll: nearlyAll.Measure()))
                .ToList()[rounds..];
            MarkdownTable.Row(
                policy, $"{Median(turns.Select(turn => turn.Plain)):N0}",
                $"{Median(turns.Select(turn => turn.Most)):N0}", $"{Median(turns.Select(turn => turn.Most / turn.Plain)):F2}",
                $"{Median(turns.Select(turn => turn.NearlyAll)):N0}", $"{Median(turns.Select(turn => turn.NearlyAll / turn.Plain)):F2}");
        }

        return 0;
    }

    private static double Median(IEnumerable<double> values) => values.Order().ToList() is var sorted ? sorted[sorted.Count / 2] : 0;

    private sealed class FullCache : IDisposable
    {
        private const string BeforeKey = "*5\r\n$3\r\nSET\r\n$17\r\n";

        private readonly KeyValueStore _store = new(databaseCount: 1, hashSeed: 1);
        private readonly StubEngineHost _host = new();
        private readonly byte[] _set =
            Encoding.ASCII.GetBytes($"{BeforeKey}page:000000000000\r\n$100\r\n{new string('v', 100)}\r\n$2\r\nEX\r\n$5\r\n99999\r\n");
        private readonly RequestParser _parser = new();
        private readonly RequestBatch _batch = new();
        private readonly CommandEngine _engine;
        private readonly ClientSession _session;
        private long _nowMs = 1_700_000_000_000;
        private int _written;

        public FullCache(string policy, int keys, int protectedKeys)
        {
            _engine = BuiltInCommands.CreateEngine(_store, new ServerSettings { Databases = 1 }, _host, _host, _host, randomSeed: 1);
            _session = _engine.Connect(_host, "127.0.0.1:1", "127.0.0.1:2", _nowMs);
            Configure("maxmemory-policy", policy);
            Configure("maxmemory-protected", protectedKeys > 0 ? "prefix jobs:" : "");

            // A server makes the index in the background, long before its memory is full.
            Write("page:"u8);
            _engine.Housekeeping.Cron(_nowMs);
            for (var i = 0; i < keys - 1; i++)
            {
                Write(i < protectedKeys ? "jobs:"u8 : "page:"u8);
            }

            Configure("maxmemory", $"{_store.UsedMemory + _engine.OverheadBytes}");
        }

        /// <summary>The nanoseconds for each evicted key.</summary>
        public double Measure()
        {
            var (evicted, started) = (_engine.Statistics.EvictedKeys, ThreadCpuClock.Nanoseconds());
            for (var i = 0; i < WritesPerTurn; i++)
            {
                Write("page:"u8);
            }

            return _session.Reply.ErrorCount > 0
                ? throw new InvalidOperationException($"The engine answers {Encoding.ASCII.GetString(_session.Reply.LastErrorCode)}.")
                : (double)(ThreadCpuClock.Nanoseconds() - started) / (_engine.Statistics.EvictedKeys - evicted);
        }

        public void Dispose()
        {
            _engine.Dispose();
            _store.Dispose();
        }

        private void Configure(params string[] words) =>
            _engine.Execute(_session, new OwnedRequestArguments([.. words.Prepend("SET").Prepend("CONFIG").Select(Encoding.ASCII.GetBytes)]).View, _nowMs);

        private void Write(ReadOnlySpan<byte> prefix)
        {
            prefix.CopyTo(_set.AsSpan(BeforeKey.Length));
            (++_written).TryFormat(_set.AsSpan(BeforeKey.Length + prefix.Length), out _, "D12");
            _nowMs += _written % 100 == 0 ? 1 : 0;
            _batch.Clear();
            _parser.Parse(_set, 0, _set.Length, _batch, out _);
            _engine.Execute(_session, _batch[0], _nowMs);
            _session.Output.Consume(_session.Output.Length);
        }
    }
}
