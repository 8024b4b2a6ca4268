using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes JSON paths. A path must be refused with an error position, or return matches. Following a match's reported location, by position or by name, must
/// lead to the same value.
/// </summary>
internal sealed class JsonPathFuzzTarget : IFuzzTarget
{
    public const string TargetName = "jsonpath";

    private static readonly string[] Steps = [".a", ".b", ".s", "['a','s']", "[\"q\\\"\"]", "[0]", "[-1]", "[1,0,1]", "[1:]", "[:-1:2]", ".*", "[*]", "..a",
        "..*", "..[0]"];
    private static readonly string[] Literals = ["1", "-2.5", "'x'", "'^[[:alpha:]]{1,2}$'", "true", "null", "18446744073709551615"];
    private static readonly string[] Comparisons = ["==", "!=", "<", "<=", ">", ">=", "=~"];

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);
    private readonly JsonPath _path = new();
    private readonly JsonPathEvaluator _evaluator = new();
    private readonly EditStableJsonLocations _named = new();

    public JsonPathFuzzTarget()
    {
        // The long string forces the top-level JSON object into the hash table encoding, while its children keep the contiguous encoding. The string is also an
        // invalid regular expression, so a filter that uses it as a pattern fails quickly.
        string text = $$"""{"a":[1,-2.5,{"a":[[],{},null],"b":true}],"b":{"a":18446744073709551615,"s":"x"},"q\"":"é","s":"{{new string(')', 5000)}}"}""";
        var parser = new JsonParser();
        if (!parser.TryParse(Encoding.UTF8.GetBytes(text), out JsonValue document, out string? error))
        {
            throw new InvalidOperationException(error);
        }

        _store[0].CreateJson("key"u8, document);
        parser.Reset();
    }

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        [.. Steps, .. Literals, .. Comparisons, "$", "@", "[?", "(", ")", "]", "&&", "||", " ", "\\", "'", "(?m)", "(?P<n>", "{99}"];

    /// <inheritdoc/>
    public byte[] Generate(Random random) => Encoding.UTF8.GetBytes((random.Next(4) == 0 ? "" : "$") + Path(random, filters: 2));

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        if (!_path.TryParse(input))
        {
            if (!_path.DescribeError(input).StartsWith("Error occurred on position ", StringComparison.Ordinal))
            {
                throw new FuzzFindingException("refused without a position");
            }

            return;
        }

        JsonEditor editor = _store[0].EditJson(_store[0].Find("key"u8));
        _evaluator.Begin(editor.Root);
        if (!_evaluator.TrySelect(_path, withLocations: true))
        {
            return;
        }

        JsonMatches matches = _evaluator.Matches;
        if (_path.IsDefinite && matches.Count > 1)
        {
            throw new FuzzFindingException("a definite path has several matches");
        }

        Span<int> found = stackalloc int[JsonLimits.DepthMax];
        foreach (int match in matches.InEditOrder())
        {
            ReadOnlySpan<int> location = matches.LocationOf(match);
            _named.Clear();
            _named.Add(editor.Root, location);
            if (!editor.At(location).DeepEquals(matches[match]) || !_named.TryFind(0, editor.Root, found, out int depth)
                || !location.SequenceEqual(found[..depth]))
            {
                throw new FuzzFindingException($"the location of match {match} leads elsewhere");
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();

    private static string Path(Random random, int filters) => string.Concat(Enumerable.Range(0, random.Next(4)).Select(_ =>
        filters > 0 && random.Next(4) == 0 ? $"[?({Condition(random, filters - 1)})]" : Steps[random.Next(Steps.Length)]));

    private static string Condition(Random random, int filters) => random.Next(5) switch
    {
        0 => $"{Condition(random, 0)} {(random.Next(2) == 0 ? "&&" : "||")} {Condition(random, 0)}",
        1 => "@" + Path(random, filters),
        _ => $"@{Path(random,
            filters)}{Comparisons[random.Next(Comparisons.Length)]}{(random.Next(3) == 0 ? "$" + Path(random, 0) : Literals[random.Next(Literals.Length)])}",
    };
}
