using System.Buffers;
using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Hybrid;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Searching;
using AkkaKv.Search.Vocabulary;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes hybrid searches, spell checks, highlights, languages and shapes on a small index. An input is a command and its arguments after the index, separated
/// by semicolons. It must be refused, or give the same reply at once and through a shard's partial result.
/// </summary>
internal sealed class SearchCommandFuzzTarget : IFuzzTarget
{
    public const string TargetName = "searchcommand";

    private static readonly string[] Requests =
    [
        "HYBRID;SEARCH;tea|pot;SCORER;BM25;YIELD_SCORE_AS;s;VSIM;@v;$q;KNN;2;K;2;FILTER;1;@g:{a};COMBINE;RRF;2;WINDOW;3;LOAD;1;@t;PARAMS;2;q;A",
        "HYBRID;SEARCH;*;VSIM;@v;B;RANGE;2;RADIUS;9;COMBINE;LINEAR;4;ALPHA;1;BETA;2;GROUPBY;1;@g;REDUCE;SUM;1;@__score;AS;x;SORTBY;2;@x;DESC",
        "SPELLCHECK;tee @t:pots;DISTANCE;2;TERMS;INCLUDE;d;TERMS;EXCLUDE;d;DIALECT;2",
        "SEARCH;teas po*;LANGUAGE;german;SUMMARIZE;FIELDS;1;t;FRAGS;2;LEN;3;SEPARATOR;|;HIGHLIGHT;TAGS;<;>;WITHPAYLOADS;WITHSCORES;EXPLAINSCORE",
        "SEARCH;@s:[WITHIN $p] | @s:[DISJOINT $p];PARAMS;2;p;POLYGON((0 0, 0 3, 3 3, 3 0, 0 0), (1 1, 1 2, 2 2, 1 1));DIALECT;2",
        "SEARCH;@s:[CONTAINS $p];PARAMS;2;p;POINT(1.5 1e0);DIALECT;3",
        "TAGVALS;g",
    ];

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);
    private readonly SearchIndex _index;

    public SearchCommandFuzzTarget()
    {
        const string Create = "FT.CREATE i PAYLOAD_FIELD g SCHEMA t TEXT g TAG s GEOSHAPE v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2";
        _index = new SearchIndex(IndexDefinitionParser.Parse(ArgumentsOf(Create.Split(' '))), _store);
        Add("a", "The tea, teas and  pots: 1 2 3 4 5 6 7 8 9 tea", "POINT(1 2)");
        Add("b", "pot", "POLYGON((0 0, 0 2, 2 2, 2 0, 0 0))");
    }

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words { get; } = [.. Requests.SelectMany(request => request.Split(';')).Distinct().Select(word => $";{word};"), "-1", "nan"];

    /// <inheritdoc/>
    public byte[] Generate(Random random) => Encoding.Latin1.GetBytes(Requests[random.Next(Requests.Length)]);

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        string[] words = Encoding.Latin1.GetString(input).Split(';');
        try
        {
            IQueryRequest request = Parse(words[0], ArgumentsOf([words[0], "i", .. words.Skip(1).DefaultIfEmpty("")]));
            QueryExplanation.Of(request.Query, _index.Definition);
            var part = new ArrayBufferWriter<byte>();
            ReplyOf(scope => request.AnswerPart(_index, scope, part));
            if (!ReplyOf(scope => request.Answer(_index, scope)).SequenceEqual(ReplyOf(scope => request.Merge([part.WrittenMemory], scope))))
            {
                throw new FuzzFindingException("a shard's part gives another reply");
            }
        }
        catch (SearchException)
        {
            // Any request may be refused.
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _index.Dispose();
        _store.Dispose();
    }

    private static RequestArguments ArgumentsOf(string[] words) => new OwnedRequestArguments([.. words.Select(Encoding.Latin1.GetBytes)]).View;

    private static byte[] ReplyOf(Func<QueryExecutionContext, IEnumerable<WorkYieldPoint>> steps)
    {
        var scope = new QueryExecutionContext { NowMs = 0, Reply = new ReplyWriter(new OutputBuffer()) };
        try
        {
            _ = steps(scope).Count();
            return scope.Reply.Output.ToArray();
        }
        finally
        {
            scope.Reply.Output.Clear();
        }
    }

    private IQueryRequest Parse(string command, in RequestArguments arguments) => command switch
    {
        "HYBRID" => HybridRequest.Parse(arguments, _index.Definition, new(DefaultDialect: 1), new(randomSeed: 0), "default"),
        "SPELLCHECK" => SpellCheckRequest.Parse(arguments, _index.Definition, defaultDialect: 1, name => name == "d" ? ["teal"] : null),
        "TAGVALS" => TagValuesRequest.Parse(arguments, _index.Definition),
        _ => SearchRequest.Parse(arguments, _index.Definition, new(DefaultDialect: 1)),
    };

    private void Add(string name, string text, string shape)
    {
        byte[] key = Encoding.Latin1.GetBytes(name);
        HashEditor hash = _store[0].CreateHash(key);
        hash.Set("t"u8, Encoding.Latin1.GetBytes(text));
        hash.Set("s"u8, Encoding.Latin1.GetBytes(shape));
        hash.Set("g"u8, key);
        hash.Set("v"u8, key);
        _index.Refresh(key, nowMs: 0);
    }
}
