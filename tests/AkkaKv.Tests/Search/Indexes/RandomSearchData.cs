using System.Globalization;
using AkkaKv.Keyspace.Geo;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using static AkkaKv.Tests.Search.Indexes.IndexedStoreFixture;

namespace AkkaKv.Tests.Search.Indexes;

/// <summary>A random schema with random documents and queries.</summary>
internal sealed class RandomSearchData
{
    private static readonly string[] Words = ["run", "runs", "running", "runner", "cat", "cats", "cart", "apple", "apples", "maple", "sky", "the"];

    private readonly Random _random;

    public RandomSearchData(int seed)
    {
        _random = new Random(seed);
        FieldDefinition[] fields =
        [
            .. Enumerable.Range(0, 9).Select(number => (number < 5 ? number : _random.Next(4)) switch
            {
                0 => Text($"f{number}") with { NoStem = Chance(3), Weight = _random.Next(1, 4), IsSortable = Chance(2) },
                1 => Tag($"f{number}") with { IsCaseSensitive = Chance(2), IndexesEmpty = Chance(2), IsSortable = Chance(2) },
                2 => Numeric($"f{number}"),
                3 => Geo($"f{number}") with { IsSortable = Chance(2) },
                _ => (FieldDefinition)Vector($"f{number}", Chance(2) ? VectorAlgorithm.Flat : VectorAlgorithm.Hnsw),
            } with { IndexesMissing = Chance(2) }),
        ];
        _random.Shuffle(fields);
        Definition = seed % 2 == 0 ? Schema(fields) : JsonSchema(fields);
    }

    public IndexDefinition Definition { get; }

    private bool IsJson => Definition.On == DocumentType.Json;

    public int Next(int limit) => _random.Next(limit);

    public bool Chance(int oneIn) => _random.Next(oneIn) == 0;

    /// <summary>Generates a random document. If <paramref name="before"/> is given, copies that document and regenerates one of its fields.</summary>
    public ModelDocument Document(string key, ModelDocument? before = null)
    {
        Dictionary<string, object[]> values = new(before?.Values ?? []);
        foreach (FieldDefinition field in before is null ? Definition.Fields : [Field<FieldDefinition>()])
        {
            int count = field is TagField ? 1 + Next(3) : IsJson && field is not VectorField ? Next(3) : 1;
            values[field.Name] = [.. Enumerable.Range(0, count).Select(_ => Value(field))];
            if (Chance(5))
            {
                values.Remove(field.Name);
            }
        }

        return new ModelDocument(key, values, [.. values.Keys.Where(_ => !IsJson && Chance(12))], IsHidden: Chance(15));
    }

    /// <summary>Writes a test document to the store. Keys and fields that are meant to be expired get an expiry one millisecond from now.</summary>
    public void Write(IndexedStoreFixture store, ModelDocument document)
    {
        if (IsJson)
        {
            store.SetJson(document.Key, "{" + string.Join(',', document.Values.Select(pair => $"\"{pair.Key}\":{Json(pair.Value)}")) + "}");
        }
        else
        {
            store.SetHash(document.Key, ["other", "1", .. document.Values.SelectMany(pair => new[] { pair.Key, string.Join(',', pair.Value.Select(Plain)) })]);
        }

        foreach (string field in document.ExpiredFields)
        {
            store.ExpireField(document.Key, field, store.NowMs + 1);
        }

        if (document.IsHidden)
        {
            store.Expire(document.Key, store.NowMs + 1);
        }
    }

    public Query Query()
    {
        QueryNode filter = Node(depth: 3);
        filter = Chance(12) ? new AndQueryNode([filter, new InKeysQueryNode([.. Enumerable.Range(0, 40).Select(_ => Bytes($"k{Next(100)}"))])]) : filter;
        return new Query(filter, Chance(5) ? new KnnClause(Field<VectorField>(), 1 + Next(12), QueryVector(), "d", null, IsExact: false) : null);
    }

    private static string Plain(object value) => value switch
    {
        GeoPoint point => FormattableString.Invariant($"{point.Longitude},{point.Latitude}"),
        (float x, float y) => Blob(x, y),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private string Json(object[] values)
    {
        string[] texts = [.. values.Select(value => value switch { (float x, float y) => $"[{x},{y}]", double => Plain(value), _ => $"\"{Plain(value)}\"" })];
        return values switch
        {
            [] when Chance(2) => "null",
            [var only] when only is (float, float) || Chance(2) => texts[0],
            _ => $"[{string.Join(',', Chance(4) ? ["null", .. texts] : texts)}]",
        };
    }

    private T Field<T>() => Pick([.. Definition.Fields.OfType<T>()]);

    private T Pick<T>(T[] items) => items[Next(items.Length)];

    // Mix in rare words, which keep entering and leaving the index, so that term ids get reused.
    private string Word() => Chance(4) ? $"w{Next(60)}" : Pick(Words);

    private GeoPoint Point() => new(Pick([-179.9, -10, 0, 0.01, 10, 179.9]) + (Next(100) / 1000.0), Pick([-84, -1, 0, 45, 85]) + (Next(50) / 1000.0));

    private byte[] QueryVector() => Bytes(Blob(Next(10), Next(10)));

    private object Value(FieldDefinition field) => field switch
    {
        TextField => string.Join(' ', Enumerable.Range(0, 1 + Next(6)).Select(_ => Word())),
        TagField => Chance(10) ? "" : Chance(5) ? Word().ToUpperInvariant() : Word(),
        NumericField => (Next(40) - 20) / 2.0,
        GeoField => Point(),
        _ => ((float)Next(10), (float)Next(10)),
    };

    private TermPattern Pattern() => Next(14) switch
    {
        0 => new(TermPatternKind.Prefix, Bytes(Word()[..2])),
        1 => new(TermPatternKind.Suffix, Bytes(Word()[1..])),
        2 => new(TermPatternKind.Infix, Bytes(Word()[1..2])),
        3 => new(TermPatternKind.Wildcard, Bytes(Pick(["r?n*", "*pl?", "w1?", "cat"]))),
        4 => new(TermPatternKind.Fuzzy, Bytes(Word()), EditsMax: 1),
        _ => new(TermPatternKind.Exact, Bytes(Word())),
    };

    private WordQueryNode WordNode()
    {
        TermPattern pattern = Pattern();
        byte[]? stem = pattern.Kind == TermPatternKind.Exact && !Chance(3) ? BruteForceMatcher.StemOf(pattern.Text) : null;
        return new WordQueryNode(Chance(3) ? (UInt128)Next(8) : UInt128.MaxValue, pattern, stem);
    }

    private QueryNode[] Some(int min, Func<QueryNode> node) => [.. Enumerable.Range(0, min + Next(2)).Select(_ => node())];

    private QueryNode Node(int depth) => Next(depth > 0 ? 17 : 10) switch
    {
        0 or 1 => WordNode() with { Weight = 1 + Next(2) },
        2 => new TagQueryNode(
            Field<TagField>(), [.. Enumerable.Range(0, Chance(5) ? 30 : 2).Select(_ => Chance(9) ? new(TermPatternKind.Exact, []) : Pattern())]),
        3 or 4 when Next(40) / 2.0 - 10 is var min => new NumericRangeQueryNode(Field<NumericField>(), min, Chance(2), min + Next(8) - 1, Chance(2)),
        5 when Point() is var center =>
            new GeoRadiusQueryNode(Field<GeoField>(), center.Longitude, center.Latitude, Pick([10, 3333, 31_234, 1.5e6, 9.1e6, 3e7])),
        6 => new VectorRangeQueryNode(Field<VectorField>(), Next(20), QueryVector(), null, null),
        7 => Field<FieldDefinition>() is { IndexesMissing: true } field ? new MissingFieldQueryNode(field) : Chance(2)
            ? new MatchAllQueryNode()
            : new MatchNothingQueryNode(),
        <= 9 => new AndQueryNode(Some(2, () => Chance(4) ? new OrQueryNode(Some(2, WordNode)) : WordNode()), Slop: Next(3), IsInOrder: Chance(2)),
        10 or 11 => new AndQueryNode(Some(2, () => Node(depth - 1))),
        12 or 13 => new OrQueryNode(Chance(6) ? Some(16, () => Chance(9) ? Node(0) : WordNode()) : Some(2, () => Node(depth - 1))),
        14 or 15 => new NotQueryNode(Node(depth - 1)),
        _ => new OptionalQueryNode(Node(depth - 1)),
    };
}
