using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes FT.SEARCH queries in both query dialects. Each query must either be refused or parse to a tree that satisfies the invariants of the matching code.
/// The input is also run through the tokeniser, the stemmer and the phonetic rules as plain text.
/// </summary>
internal sealed class SearchQueryFuzzTarget : IFuzzTarget
{
    public const string TargetName = "query";

    private const string Create =
        "FT.CREATE idx SCHEMA t TEXT u TEXT INDEXEMPTY PHONETIC dm:en tag TAG INDEXMISSING n NUMERIC g GEO"
        + " v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

    private static readonly string[] Clauses =
    [
        "running", "the", "É\\-x", "12", "-1.5e3", "ab*", "*ab*", "%%abc%%", "w'a?\\**'", "\"a the b\"", "''", "$p", "@tag:{a b | 'c' | de* | $p}",
        "@n:[(1 +inf]", "@n>=-$k", "@n:[5]", "@g:[1 2 3 km]", "ismissing(@tag)", "@v:[VECTOR_RANGE 1 $v]=>{$yield_distance_as: d; $epsilon: 1}",
    ];

    private static readonly string[] Prefixes = ["-", "~", "@t:", "@t|u:", ""];
    private static readonly string[] Suffixes = ["", "", "=>{$weight: 2; $slop: 1; $inorder: true}", "=>{$phonetic: false}"];
    private static readonly string[] Endings = ["", "", "=>[KNN $k @v $v AS s]", "=>[KNN 2 @v $v EF_RUNTIME 5]=>{$hybrid_policy: batches}"];

    private readonly IndexDefinition _index = IndexDefinitionParser.Parse(
        new OwnedRequestArguments([.. Create.Split(' ').Select(Encoding.UTF8.GetBytes)]).View);
    private readonly Dictionary<string, byte[]> _parameters = new() { ["p"] = [.. "A b\\"u8], ["k"] = [.. "3"u8], ["v"] = new byte[8] };
    private readonly byte[] _word = new byte[Tokenizer.WordLengthMax];

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words { get; } = [.. Clauses, .. Endings[2..], "=>", .. "()[]{}|-~*%@$:;\\\"' ".Select(sign => $"{sign}")];

    /// <inheritdoc/>
    public byte[] Generate(Random random) => Encoding.UTF8.GetBytes(Expression(random, depth: 3) + Pick(random, Endings));

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        foreach (ReadOnlySpan<byte> word in new Tokenizer(input, _word))
        {
            EnglishStemmer.Stem(word, new byte[word.Length]);
            DoubleMetaphone.Encode(word, new byte[DoubleMetaphone.CodeLengthMax]);
        }

        for (int dialect = 1; dialect <= 2; dialect++)
        {
            try
            {
                Check(QueryParser.Parse(input, _index, new QueryOptions { Dialect = dialect, Parameters = _parameters }).Filter, input);
            }
            catch (SearchException)
            {
                // The query parser refused the fuzz input, which is allowed.
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static void Check(QueryNode node, byte[] input)
    {
        IReadOnlyList<QueryNode> children = node switch
        {
            AndQueryNode { Children.Count: < 2 } or OrQueryNode { Children.Count: < 2 } or TagQueryNode { Patterns.Count: 0 }
                or { Weight: not (>= 0 and <= float.MaxValue) }
                or NumericRangeQueryNode { Min: double.NaN } or NumericRangeQueryNode { Max: double.NaN } or VectorRangeQueryNode { Vector.Length: not 8 } =>
                throw new FuzzFindingException($"the query has the node {node}"),
            AndQueryNode and => and.Children,
            OrQueryNode or => or.Children,
            NotQueryNode not => [not.Child],
            OptionalQueryNode optional => [optional.Child],
            _ => [],
        };
        if (node is WordQueryNode { Pattern: var pattern })
        {
            TermMatcher.Matches(pattern, input.AsSpan(0, Math.Min(input.Length, Tokenizer.WordLengthMax)));
            if (pattern.Kind != TermPatternKind.Wildcard && pattern.Text.Length > 0 && !TermMatcher.Matches(pattern, pattern.Text))
            {
                throw new FuzzFindingException("a pattern does not match its own text");
            }
        }

        foreach (QueryNode child in children)
        {
            Check(child, input);
        }
    }

    private static string Expression(Random random, int depth) => random.Next(depth == 0 ? 1 : 4) switch
    {
        0 => Pick(random, Clauses),
        1 => $"{Pick(random, Prefixes)}({Expression(random, depth - 1)}){Pick(random, Suffixes)}",
        int kind => $"{Expression(random, depth - 1)}{(kind == 2 ? " " : "|")}{Expression(random, depth - 1)}",
    };

    private static string Pick(Random random, string[] choices) => choices[random.Next(choices.Length)];
}
