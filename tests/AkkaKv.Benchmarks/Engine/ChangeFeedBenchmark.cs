using System.Text;
using AkkaKv.Commands;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Benchmarks.Engine;

/// <summary>
/// Measures the processor time of a SET with and without change feeds, in an engine without sockets that writes a replication stream. One engine takes short
/// turns with each setting, so that neither the machine's changes of speed nor the layout of the memory favours one.
/// </summary>
internal sealed class ChangeFeedBenchmark : IDisposable
{
    public const string Usage =
        """
        feed [--keys N] [--rounds N]
          --keys N           keys that the SETs overwrite, each with 32 bytes (100000)
          --rounds N         turns of each setting, after as many for warming up (100)
        """;

    private const int WritesPerTurn = 10_000;
    private const int OutboxEntries = 500;
    private const string BeforeNumber = "*3\r\n$3\r\nSET\r\n$17\r\nuser:";
    private const long NowMs = 1_700_000_000_000;

    private static readonly (string Name, string Feeds, bool UsesOutbox)[] Cases =
    [
        ("no feed", "", false),
        ("no feed, again", "", false),
        ("a feed of other keys", "stream changes prefix order:", false),
        ("a feed of other keys that begin alike", "stream changes prefix users:", false),
        ("a feed of these keys", "stream changes prefix user: maxlen 100000", false),
        ("a feed of these keys, with values", "stream changes prefix user: maxlen 100000 values 100", false),
        ("a feed of these keys, through an outbox", "stream changes prefix user: maxlen 100000", true),
    ];

    private readonly KeyValueStore _store = new(databaseCount: 1, hashSeed: 1);
    private readonly StubEngineHost _host = new();
    private readonly byte[] _set = Encoding.ASCII.GetBytes($"{BeforeNumber}000000000000\r\n$32\r\n{new string('v', 32)}\r\n");
    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private readonly CommandEngine _engine;
    private readonly ClientSession _session;
    private readonly int _keys;
    private long _written;

    private ChangeFeedBenchmark(int keys)
    {
        _keys = keys;
        _engine = BuiltInCommands.CreateEngine(_store, new ServerSettings { Databases = 1 }, _host, _host, _host, randomSeed: 1);
        _session = _engine.Connect(_host, "127.0.0.1:1", "127.0.0.1:2", NowMs);
    }

    /// <exception cref="FormatException">An argument is unknown; the message says which.</exception>
    public static int Execute(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var (keys, rounds) = (arguments.Number("--keys", 100_000), arguments.Number("--rounds", 100, max: 10_000));
        arguments.End();
        using var benchmark = new ChangeFeedBenchmark(keys);
        var turns = Enumerable.Range(0, 2 * rounds)
            .Select(_ => Array.ConvertAll(Cases, one => benchmark.Measure(one.Feeds, one.UsesOutbox))).ToList()[rounds..];
        Console.WriteLine($"{keys:N0} keys. Processor time and managed memory of a SET; medians of {rounds} turns.");
        MarkdownTable.Header("feeds", "ns", "ratio", "bytes");
        foreach (var (index, one) in Cases.Index())
        {
            MarkdownTable.Row(
                one.Name, $"{Median(turn => turn[index].Nanoseconds):N0}", $"{Median(turn => turn[index].Nanoseconds / turn[0].Nanoseconds):F3}",
                $"{Median(turn => turn[index].Bytes):F0}");
        }

        return 0;

        double Median(Func<(double Nanoseconds, double Bytes)[], double> figure) => turns.Select(figure).Order().ElementAt(rounds / 2);
    }

    public void Dispose()
    {
        _engine.Dispose();
        _store.Dispose();
    }

    private void Run(params string[] lines) =>
        Array.ForEach(lines, line => _engine.Execute(_session, new OwnedRequestArguments([.. line.Split(' ').Select(Encoding.ASCII.GetBytes)]).View, NowMs));

    private (double Nanoseconds, double Bytes) Measure(string feeds, bool usesOutbox)
    {
        _engine.Settings.Feeds = FeedRules.Parse(feeds, out var rules) is { } wrong ? throw new InvalidOperationException(wrong) : rules;

        // The first pass keeps the previous setting's traces in the processor's caches out of the figure.
        Write(usesOutbox);
        var (allocated, started) = (GC.GetAllocatedBytesForCurrentThread(), ThreadCpuClock.Nanoseconds());
        Write(usesOutbox);
        var (nanoseconds, bytes) = (ThreadCpuClock.Nanoseconds() - started, GC.GetAllocatedBytesForCurrentThread() - allocated);
        return usesOutbox && !_engine.Describe(NowMs).Contains("feed_dropped_entries:0\r\nfeed_waiting_entries:0", StringComparison.Ordinal)
            ? throw new InvalidOperationException("The outbox has not delivered all entries.")
            : ((double)nanoseconds / WritesPerTurn, (double)bytes / WritesPerTurn);
    }

    private void Write(bool usesOutbox)
    {
        for (var i = 0; i < WritesPerTurn; i++)
        {
            // While its stream has another type, a feed's entries take the way of those for another shard, apart from the network.
            if (usesOutbox && i % OutboxEntries == 0)
            {
                Run("RENAME changes kept", "SET changes text");
            }

            (++_written % _keys).TryFormat(_set.AsSpan(BeforeNumber.Length), out _, "D12");
            _batch.Clear();
            _parser.Parse(_set, 0, _set.Length, _batch, out _);
            _engine.Execute(_session, _batch[0], NowMs);
            _session.Output.Consume(_session.Output.Length);
            if (usesOutbox && i % OutboxEntries == OutboxEntries - 1)
            {
                Run("RENAME kept changes");
                _engine.Housekeeping.EndTurn(NowMs);
            }
        }
    }
}
