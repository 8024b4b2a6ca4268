using System.Buffers;
using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Schema;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes the clauses of FT.AGGREGATE; each input line is one argument. Unless the request is refused, running it directly on the index must give the same
/// reply as merging a shard's partial result. Input after a zero byte is read as (distance, byte value) pairs that corrupt the partial result; the merge must
/// then either fail or give a complete reply.
/// </summary>
internal sealed class AggregateFuzzTarget : IFuzzTarget
{
    public const string TargetName = "aggregate";

    private static readonly string[] Properties = ["@n", "@t", "@s", "@x", "@__key"];
    private static readonly string[] Literals = ["1", "-2.5", "1e9", "inf", "NULL", "'a,b'", "\"%s\"", "'%F %T'", "'1,2'", "''"];
    private static readonly string[] Operators = ["+", "-", "*", "/", "%", "^", "==", "!=", "<", ">=", "&&", "||"];
    private static readonly string[] Reducers = ["SUM", "AVG", "MIN", "MAX", "STDDEV", "TOLIST", "COUNT_DISTINCT", "COUNT_DISTINCTISH", "FIRST_VALUE"];

    private static readonly (string Name, int Arguments)[] Functions =
    [
        ("upper", 1), ("split", 1), ("split", 3), ("exists", 1), ("to_str", 1), ("to_number", 1), ("month", 1), ("log", 1), ("format", 2),
        ("contains", 2), ("timefmt", 2), ("parsetime", 2), ("geodistance", 3), ("substr", 3), ("case", 3),
    ];

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);
    private readonly SearchIndex _index;

    public AggregateFuzzTarget()
    {
        _index = new SearchIndex(IndexDefinitionParser.Parse(ArgumentsOf("FT.CREATE i SCHEMA n NUMERIC t TAG s TEXT SORTABLE".Split(' '))), _store);
        for (int i = 0; i < 8; i++)
        {
            byte[] key = [(byte)'k', (byte)('0' + i)];
            HashEditor hash = _store[0].CreateHash(key);
            hash.Set("n"u8, [(byte)('0' + (i % 3))]);
            hash.Set("t"u8, i % 2 == 0 ? "a,b"u8 : "c"u8);
            hash.Set(i == 7 ? "other"u8 : "s"u8, i < 4 ? "2024-02-29 Word"u8 : "12"u8);
            _index.Refresh(key, nowMs: 0);
        }
    }

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
    [
        .. Properties, .. Literals, .. Operators, .. Reducers, .. Functions.Select(function => function.Name + "("), "!", "(", ")", ",", "\\", "\n", "\0",
        "\nAS\n", "\nBY\n", "\nDESC", "\nMAX\n1", "\nLOAD\n*", "\nADDSCORES", "\nLIMIT\n0\n0", "\nREDUCE\nCOUNT\n0", "$p", "\nPARAMS\n2\np\n1", "%c", "%z",
    ];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        IEnumerable<string> clauses = Enumerable.Range(0, random.Next(4)).Select(_ => Clause(random));
        byte[] changes = new byte[2 * random.Next(3)];
        random.NextBytes(changes);
        return [.. Encoding.Latin1.GetBytes(string.Join('\n', ["APPLY\nsplit(@t)\nAS\nx", .. clauses])), 0, .. changes];
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        int end = input.AsSpan().IndexOf((byte)0) is >= 0 and int zero ? zero : input.Length;
        RequestArguments arguments = ArgumentsOf(["FT.AGGREGATE", "i", "*", .. Encoding.Latin1.GetString(input, 0, end).Split('\n')]);
        AggregateRequest Parse() => AggregateRequest.Parse(arguments, _index.Definition, new(DefaultDialect: 2), new CursorTable(randomSeed: 0), "default");

        if (ReplyOf(scope => Parse().Answer(_index, scope)) is not { } whole)
        {
            return;
        }

        var part = new ArrayBufferWriter<byte>();
        byte[]? merged = ReplyOf(scope => Parse().AnswerPart(_index, scope, part).Concat(Lazily(() => Parse().Merge([part.WrittenMemory], scope))));
        if (merged is null || !merged.SequenceEqual(whole))
        {
            throw new FuzzFindingException("the merged part differs from the answer");
        }

        if (part.WrittenCount <= 2 * PartialAggregateWriter.HeaderBytes)
        {
            return;
        }

        byte[] records = part.WrittenSpan[PartialAggregateWriter.HeaderBytes..^PartialAggregateWriter.HeaderBytes].ToArray();
        for (int i = end + 1, position = 0; i + 1 < input.Length; i += 2)
        {
            records[position = (position + input[i]) % records.Length] = input[i + 1];
        }

        var changed = new ArrayBufferWriter<byte>();
        var writer = new PartialAggregateWriter(changed, PipelineRun.ShapeOf(Parse().Pipeline), new QueryYieldCounter());
        writer.Record.Append(records);
        writer.End();
        ReplyOf(scope => Parse().Merge([part.WrittenMemory, changed.WrittenMemory], scope));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _index.Dispose();
        _store.Dispose();
    }

    private static RequestArguments ArgumentsOf(string[] words) => new OwnedRequestArguments([.. words.Select(Encoding.Latin1.GetBytes)]).View;

    private static IEnumerable<WorkYieldPoint> Lazily(Func<IEnumerable<WorkYieldPoint>> start) => new[] { start }.SelectMany(steps => steps());

    /// <summary>Runs an FT.AGGREGATE query and returns its RESP reply; null if the query is rejected.</summary>
    private static byte[]? ReplyOf(Func<QueryExecutionContext, IEnumerable<WorkYieldPoint>> start)
    {
        var output = new OutputBuffer();
        try
        {
            _ = start(new QueryExecutionContext { NowMs = 0, Reply = new ReplyWriter(output) }).Count();
            (byte[] reply, int position) = (output.ToArray(), 0);
            return new ReplyReader().Read(reply, ref position, out _) == ParseStatus.Ok && position == reply.Length
                ? reply
                : throw new FuzzFindingException("the reply is not one whole value");
        }
        catch (SearchException)
        {
            return null;
        }
        finally
        {
            output.Clear();
        }
    }

    private static string Any(Random random, string[] choices) => choices[random.Next(choices.Length)];

    private static string Clause(Random random) => random.Next(8) switch
    {
        0 => random.Next(2) == 0 ? "LOAD\n*" : "LOAD\n4\ns\nn\nAS\nm",
        1 or 2 => $"APPLY\n{Expression(random, depth: 3)}\nAS\nx",
        3 => $"FILTER\n{Expression(random, depth: 2)}",
        4 => $"SORTBY\n2\n{Any(random, Properties)}\nDESC",
        5 => random.Next(2) == 0 ? $"LIMIT\n{random.Next(3)}\n{random.Next(9)}" : "WITHCURSOR\nCOUNT\n2",
        6 => $"GROUPBY\n1\n@t\nREDUCE\n{Any(random, ["QUANTILE", "RANDOM_SAMPLE"])}\n2\n{Any(random, Properties)}\n1\nAS\nx",
        _ => $"GROUPBY\n1\n{Any(random, Properties)}\nREDUCE\n{Any(random, Reducers)}\n1\n{Any(random, Properties)}\nAS\ns",
    };

    private static string Expression(Random random, int depth)
    {
        (string name, int arguments) = Functions[random.Next(Functions.Length)];
        return random.Next(depth == 0 ? 2 : 5) switch
        {
            0 => Any(random, Properties),
            1 => Any(random, Literals),
            2 => $"({Expression(random, depth - 1)} {Any(random, Operators)} {Expression(random, depth - 1)})",
            _ => $"{name}({string.Join(", ", Enumerable.Range(0, arguments).Select(_ => Expression(random, depth - 1)))})",
        };
    }
}
