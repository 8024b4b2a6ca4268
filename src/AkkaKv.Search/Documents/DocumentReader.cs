using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Modules;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Documents;

/// <summary>
/// Copies field values out of hashes and JSON documents, in the form that RETURN and LOAD return. An opened key is valid only until the database changes, so it
/// must be opened again after the query yields.
/// </summary>
/// <param name="database">The database that holds the indexed keys.</param>
/// <param name="definition">The definition of the queried index.</param>
/// <param name="nowMs">The query's time in Unix milliseconds; expired keys and hash fields are left out.</param>
/// <param name="meter">The meter that is charged for each read; null if the caller counts the work.</param>
internal sealed class DocumentReader(Database database, IndexDefinition definition, long nowMs, QueryYieldCounter? meter = null)
{
    /// <summary>
    /// The maximum bytes read from one document. A document is read without yielding, so that its fields are consistent, and this limit bounds that time.
    /// </summary>
    public const int DocumentBytesMax = 64 * 1024 * 1024;

    // The overhead charged for each value read from a document, so that the per-document byte limit also bounds the number of fields.
    private const int ValueOverheadBytes = 64;
    private const int LookupUnits = 8;

    // The fixed part of the work budget for evaluating JSON paths on one document, worth about two milliseconds. The full budget adds enough for a few passes
    // over the document.
    private const int PathStepsBase = 1 << 16;
    private const int PrintedBytesPerPathStep = 8;

    private static readonly byte[] RootName = "$"u8.ToArray();

    // A per-thread JSON writer, because its pinned buffer is too costly to allocate for each query. It holds no data between reads.
    [ThreadStatic]
    private static JsonWriter? _threadWriter;

    private JsonPathEvaluator? _paths;
    private bool _hasBegunPaths;
    private KeyValueEntry _entry;
    private long _bytesLeft;

    /// <summary>Whether a reply contains all matches of a JSON path as an array, as in query dialect 3, instead of only the first match.</summary>
    public bool PrintsAllMatches { get; init; }

    /// <summary>The budget that must have room for the copies of one document; null outside of a query.</summary>
    public SharedQueryMemoryBudget? Memory { get; init; }

    /// <summary>
    /// Opens a key so that its fields can be read. Returns false if the key is missing, has expired, or is not of the type that the search index covers.
    /// </summary>
    public bool TryOpen(ReadOnlySpan<byte> key)
    {
        meter?.Add(LookupUnits);
        _entry = database.Find(key);
        (_bytesLeft, _hasBegunPaths) = (DocumentBytesMax, false);
        return _entry.Exists && !_entry.IsExpired(nowMs)
            && _entry.Type == (definition.On == DocumentType.Json ? ModuleTypes.Json : DataType.Hash);
    }

    /// <summary>Reads one field or path from the currently open key.</summary>
    public FieldValue Read(DocumentFieldLocation source)
    {
        meter?.Add(LookupUnits);
        if (source.IsKey)
        {
            return FieldValue.Of(Copy(_entry.Key));
        }

        if (definition.On != DocumentType.Json)
        {
            return ReadHashField(source);
        }

        // Charge the printed JSON to the byte limit too; otherwise many paths could each return the whole document at almost no charge.
        long bytesBefore = _bytesLeft;
        FieldValue value = ReadPath(source.Path);
        return !_hasBegunPaths || _paths!.TrySpend((bytesBefore - _bytesLeft) / PrintedBytesPerPathStep) ? value : throw TooManySteps();
    }

    /// <summary>Reads all fields of the currently open key: a hash's fields as stored, or a whole JSON document as one field named <c>$</c>.</summary>
    public List<(byte[] Name, byte[] Value)> ReadAll()
    {
        if (definition.On == DocumentType.Json)
        {
            JsonValue root = database.ReadJson(_entry);
            return [(RootName, Print(root, null, asArray: PrintsAllMatches))];
        }

        List<(byte[], byte[])> fields = [];
        Span<byte> digits = stackalloc byte[CollectionElement.ScratchSize];
        foreach (HashField field in database.ReadHash(_entry, nowMs))
        {
            fields.Add((Copy(field.Name.AsBytes(digits)), Copy(field.Value.AsBytes(digits))));
        }

        return fields;
    }

    private static SearchException TooLarge() =>
        new($"A document in the result has more than {DocumentBytesMax} bytes: name fewer of its fields");

    private static SearchException TooManySteps() =>
        new("The JSON paths take too many steps or have too many matches in a document of the result: name fewer or simpler paths");

    private FieldValue ReadHashField(DocumentFieldLocation source)
    {
        if (!database.ReadHash(_entry, nowMs).TryGet(source.Identifier, out CollectionElement element))
        {
            return default;
        }

        ReadOnlySpan<byte> text = element.AsBytes(stackalloc byte[CollectionElement.ScratchSize]);
        if (source.Field is NumericField)
        {
            if (DecimalNumber.TryParse(text, out long integer))
            {
                return FieldValue.OfInteger(integer);
            }

            if (SearchNumberFormat.TryParse(text, out double number))
            {
                return FieldValue.Of(number);
            }
        }

        return FieldValue.Of(Copy(text));
    }

    private FieldValue ReadPath(JsonPath? path)
    {
        if (path is null)
        {
            return default;
        }

        _paths ??= new JsonPathEvaluator();
        if (!_hasBegunPaths)
        {
            // All JSON paths evaluated on one document share a single work budget, as the paths of one JSON.GET do.
            _paths.Begin(database.ReadJson(_entry), stepsBase: PathStepsBase);
            _hasBegunPaths = true;
        }

        long stepsBefore = _paths.StepsSpent;
        if (!_paths.TrySelect(path, withLocations: false))
        {
            throw TooManySteps();
        }

        meter?.Add(_paths.StepsSpent - stepsBefore);
        JsonMatches matches = _paths.Matches;
        if (matches.Count == 0)
        {
            return default;
        }

        JsonValue first = matches[0];
        if (!PrintsAllMatches)
        {
            return ValueOf(first);
        }

        // In dialect 3, sorting and expressions use an array's first element.
        JsonValue compared = first.Kind == JsonKind.Array && first.ElementAt(0) is { Exists: true } element ? element : first;
        return ValueOf(compared) with { Printed = Print(first, matches, asArray: true) };
    }

    private FieldValue ValueOf(JsonValue value) => value.Kind switch
    {
        JsonKind.Null => new FieldValue(FieldValueKind.Null),
        JsonKind.Boolean => FieldValue.Of(value.Boolean ? 1 : 0),
        JsonKind.Integer => FieldValue.OfInteger(value.Integer),
        JsonKind.Unsigned => FieldValue.Of(value.Float) with { Printed = Print(value, null, asArray: false) },
        JsonKind.Float => FieldValue.Of(value.Float),
        JsonKind.String => FieldValue.Of(Copy(value.Text)),
        _ => FieldValue.Of(Print(value, null, asArray: false)),
    };

    /// <summary>Serializes <paramref name="first"/> as JSON, either alone or in an array with the JSON path's other <paramref name="matches"/>.</summary>
    private byte[] Print(JsonValue first, JsonMatches? matches, bool asArray)
    {
        JsonWriter writer = _threadWriter ??= new JsonWriter();
        try
        {
            writer.LengthLimit = (int)Math.Min(_bytesLeft, Memory?.FreeBytes ?? long.MaxValue);
            if (asArray)
            {
                writer.BeginArray();
                for (int i = 0; i < (matches?.Count ?? 1) && !writer.IsTooLong; i++)
                {
                    writer.BeginElement();
                    writer.Write(matches?[i] ?? first);
                }

                writer.EndArray();
            }
            else
            {
                writer.Write(first);
            }

            // Charge eight times the byte count to the query's work meter, because serializing JSON takes about eight times as long as copying the same bytes.
            meter?.AddBytes(8L * writer.Written.Length);
            Memory?.RequireRoom(writer.IsTooLong ? writer.LengthLimit + 1L : 0);
            return writer.IsTooLong ? throw TooLarge() : Copy(writer.Written);
        }
        finally
        {
            writer.Reset();
        }
    }

    private byte[] Copy(ReadOnlySpan<byte> bytes)
    {
        long cost = (long)bytes.Length + ValueOverheadBytes;
        if (cost > _bytesLeft)
        {
            throw TooLarge();
        }

        _bytesLeft -= cost;
        Memory?.RequireRoom(DocumentBytesMax - _bytesLeft);
        meter?.AddBytes(cost);
        return bytes.ToArray();
    }
}
