using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Modules.Json;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Tests.Search.Indexes;

/// <summary>A store with one index, which is refreshed after each write.</summary>
internal sealed class IndexedStoreFixture : IDisposable
{
    private readonly JsonParser _parser = new();

    public IndexedStoreFixture(IndexDefinition definition, NativeMemorySource? memory = null, bool guarded = false)
    {
        Store = new KeyValueStore(1, hashSeed: 7, guarded, memory);
        Index = new SearchIndex(definition, Store);
    }

    public KeyValueStore Store { get; }

    public SearchIndex Index { get; }

    public long NowMs { get; set; } = 1000;

    public QueryExecutionContext Scope => new() { NowMs = NowMs, Reply = new ReplyWriter(new OutputBuffer()) };

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>Creates a TEXT field. Its position in the schema is assigned later by <see cref="Schema"/>.</summary>
    public static TextField Text(string name) => new() { Number = 0, Name = name, Identifier = name };

    public static TagField Tag(string name) => new() { Number = 0, Name = name, Identifier = name, Separator = (byte)',' };

    public static NumericField Numeric(string name) => new() { Number = 0, Name = name, Identifier = name };

    public static GeoField Geo(string name) => new() { Number = 0, Name = name, Identifier = name };

    public static VectorField Vector(string name, VectorAlgorithm algorithm = VectorAlgorithm.Flat) => new()
    {
        Number = 0,
        Name = name,
        Identifier = name,
        Algorithm = algorithm,
        Type = VectorType.Float32,
        Dimensions = 2,
        Metric = VectorMetric.L2,
        EfConstruction = 16,
    };

    public static string Blob(float x, float y) => Encoding.Latin1.GetString([.. BitConverter.GetBytes(x), .. BitConverter.GetBytes(y)]);

    public static IndexDefinition Schema(params FieldDefinition[] fields) =>
        new() { Name = "idx", Fields = [.. fields.Select((field, number) => field with { Number = number })] };

    public static IndexDefinition JsonSchema(params FieldDefinition[] fields) =>
        Schema([.. fields.Select(field => field.Identifier.StartsWith('$') ? field : field with { Identifier = "$." + field.Name })])
        with
        { On = DocumentType.Json };

    /// <summary>Replaces a key with a hash, without refreshing the index.</summary>
    public void WriteHash(string key, params string[] fieldsAndValues)
    {
        Store[0].Remove(Bytes(key));
        HashEditor hash = Store[0].CreateHash(Bytes(key));
        for (int i = 0; i < fieldsAndValues.Length; i += 2)
        {
            hash.Set(Bytes(fieldsAndValues[i]), Bytes(fieldsAndValues[i + 1]));
        }
    }

    public void SetHash(string key, params string[] fieldsAndValues)
    {
        WriteHash(key, fieldsAndValues);
        Refresh(key);
    }

    public void SetJson(string key, string json)
    {
        Store[0].Remove(Bytes(key));
        Assert.True(_parser.TryParse(Bytes(json), out JsonValue value, out string? error), error);
        Store[0].CreateJson(Bytes(key), value);
        _parser.Reset();
        Refresh(key);
    }

    public void Expire(string key, long atMs)
    {
        Store[0].SetExpiry(Bytes(key), atMs);
        Refresh(key);
    }

    public void ExpireField(string key, string field, long atMs)
    {
        Store[0].EditHash(Store[0].Find(Bytes(key))).SetExpiry(Bytes(field), atMs);
        Refresh(key);
    }

    public void Delete(string key)
    {
        Store[0].Remove(Bytes(key));
        Refresh(key);
    }

    public void Refresh(string key) => Index.Refresh(Bytes(key), NowMs);

    public void Maintain()
    {
        while (Index.MaintainSome())
        {
        }
    }

    public Query Parse(string query, string? vector = null) => QueryParser.Parse(Bytes(query), Index.Definition, new QueryOptions
    {
        Dialect = 2,
        Parameters = new Dictionary<string, byte[]> { ["v"] = Bytes(vector ?? "") },
    });

    public string KeyOf(int document) => Encoding.Latin1.GetString(Index.Documents.KeyOf(document));

    /// <summary>Runs a query, and returns its matches in the order in which they are found.</summary>
    public List<(string Key, ScoredDocumentMatch Match)> Run(
        Query query, Scorer scorer = Scorer.None, QueryExecutionContext? scope = null, Action? betweenSteps = null)
    {
        List<(string, ScoredDocumentMatch)> found = [];
        using var matcher = new QueryMatcher(Index, query, scope ?? Scope, scorer);
        foreach (WorkYieldPoint _ in matcher.Run(match => Add(found, (KeyOf(match.Document), match))))
        {
            betweenSteps?.Invoke();
        }

        return found;
    }

    /// <summary>Runs a search query, and returns the matching keys, sorted and separated by spaces.</summary>
    public string Find(string query) => string.Join(' ', Run(Parse(query)).Select(found => found.Key).Order(StringComparer.Ordinal));

    public int StepsOf(string query, string? vector = null)
    {
        int steps = 0;
        Run(Parse(query, vector), betweenSteps: () => steps++);
        return steps;
    }

    public void Dispose()
    {
        Index.Dispose();
        Store.Dispose();
    }

    private static bool Add<T>(List<T> list, T item)
    {
        list.Add(item);
        return true;
    }
}
