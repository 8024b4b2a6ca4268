using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Vectors;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// Reads the indexed fields of a JSON document. A field has several values if its path matches several times or matches an array. A JSON null adds no value,
/// but the field does not count as missing.
/// </summary>
/// <remarks>
/// The first value is the one to sort by. Texts are 100 positions apart, so that no phrase spans two of them. A write copies the indexed values again, but
/// converts only a vector that it may have changed.
/// </remarks>
internal sealed class JsonIndexedFieldReader(IndexDefinition definition) : IndexedFieldReader(definition)
{
    private const int NodeBytes = 400;

    private readonly JsonPathEvaluator _evaluator = new();
    private readonly JsonPath?[] _paths = [.. definition.Fields.Select(field => Compile(field.Identifier))];
    private readonly JsonPath? _scorePath = Compile(definition.ScoreField);
    private readonly JsonPath? _languagePath = Compile(definition.LanguageField);
    private readonly JsonRegion[] _regions = [.. definition.Fields.Select(field => RegionOf(field.Identifier))];
    private readonly JsonRegion _scoreRegion = RegionOf(definition.ScoreField);
    private readonly JsonRegion _languageRegion = RegionOf(definition.LanguageField);

    // The first JSON value found for the index field that is currently being read.
    private JsonValue _first;

    public override DataType KeyType => ModuleTypes.Json;

    public override bool MayScoreHaveChanged => _scorePath is not null && Changed.Overlaps(_scoreRegion);

    public override bool MayHaveChanged(FieldDefinition field) =>
        Changed.Overlaps(_regions[field.Number]) || (field is TextField && _languagePath is not null && Changed.Overlaps(_languageRegion));

    public override FieldDefinition? Read(Database database, KeyValueEntry entry, long nowMs)
    {
        _evaluator.Begin(database.ReadJson(entry));
        Values.Score = _scorePath is not null && _evaluator.TrySelect(_scorePath, withLocations: false) && _evaluator.Matches.Count > 0
            && _evaluator.Matches[0] is { IsNumber: true } score && float.IsFinite((float)score.Float) ? (float)score.Float : DefaultScore;
        if (_languagePath is not null)
        {
            bool isNamed = _evaluator.TrySelect(_languagePath, withLocations: false) && _evaluator.Matches.Count > 0
                && _evaluator.Matches[0].Kind == JsonKind.String;
            Values.Language = (isNamed ? SearchLanguages.Find(_evaluator.Matches[0].Text) : null) ?? DefaultLanguage;
        }

        FieldDefinition? failed = null;
        for (int i = 0; i < Fields.Length && failed is null; i++)
        {
            failed = TryRead(Fields[i]) ? null : Fields[i];
        }

        _evaluator.Trim();
        return failed;
    }

    private static JsonPath? Compile(string? text)
    {
        var path = new JsonPath();
        return text is not null && path.TryParse(Encoding.Latin1.GetBytes(text)) ? path : null;
    }

    private static JsonRegion RegionOf(string? text) => Compile(text) is { } path ? JsonRegion.Of(path) : default;

    private static ReadOnlySpan<byte> TextOf(JsonValue value) =>
        value.Kind == JsonKind.String ? value.Text : value.Boolean ? "true"u8 : "false"u8;

    private bool TryRead(FieldDefinition field)
    {
        JsonPath? path = _paths[field.Number];
        if (path is not null && !_evaluator.TrySelect(path, withLocations: false))
        {
            return Checker.Fail("The path takes too many steps or has too many matches"u8);
        }

        JsonMatches matches = _evaluator.Matches;
        int count = path is null ? 0 : matches.Count;
        if (count == 0 && field.IndexesMissing)
        {
            Values.AddMissing(field);
        }

        _first = default;
        for (int i = 0; i < count; i++)
        {
            if (!(count == 1 ? TryAddOnlyMatch(field, matches[i]) : TryAddOneOfSeveral(field, matches[i])))
            {
                return false;
            }
        }

        if (_first.Exists && field is { IsSortable: true } and (StringField or GeoField))
        {
            Values.AddSortText(field, TextOf(_first));
        }

        return true;
    }

    private bool TryAddOnlyMatch(FieldDefinition field, JsonValue value) => value.Kind switch
    {
        JsonKind.Null => true,
        JsonKind.Array => field is VectorField vector ? TryAddVector(vector, value) : TryAddElements(field, value),
        JsonKind.Object => Checker.Fail("Invalid JSON type: Object type can represent only GEOMETRY fields"u8),
        JsonKind.Boolean when field is not TagField => Checker.Fail("Invalid JSON type: Boolean type can be represent only TAG field"u8),
        JsonKind.String when field is NumericField or VectorField =>
            Checker.Fail("Invalid JSON type: String type can represent only TEXT, TAG, GEO or GEOMETRY field"u8),
        _ when value.IsNumber && field is not NumericField => Checker.Fail("Invalid JSON type: Numeric type can represent only NUMERIC field"u8),
        _ => TryAddScalar(field, value),
    };

    private bool TryAddElements(FieldDefinition field, JsonValue array)
    {
        foreach (JsonChild element in array)
        {
            if (!TryAddOneOfSeveral(field, element.Value))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryAddOneOfSeveral(FieldDefinition field, JsonValue value) => field switch
    {
        _ when value.Kind == JsonKind.Null => true,
        VectorField vector => value.Kind == JsonKind.Array ? TryAddVector(vector, value) : Checker.Fail("Invalid vector element"u8),
        NumericField => value.IsNumber ? TryAddScalar(field, value) : Checker.Fail("NUMERIC fields can only contain numeric or nulls"u8),
        _ => value.Kind == JsonKind.String ? TryAddScalar(field, value) : Checker.Fail("TEXT/TAG fields can only contain strings or nulls"u8),
    };

    private bool TryAddScalar(FieldDefinition field, JsonValue value)
    {
        _first = _first.Exists ? _first : value;
        return value.IsNumber ? Checker.TryAdd(field, value.Float) : Checker.TryAdd(field, TextOf(value));
    }

    private bool TryAddVector(VectorField field, JsonValue array)
    {
        JsonValue first = array.ElementAt(0);
        if (!first.Exists)
        {
            return Checker.Fail("Empty array for vector field on JSON document"u8);
        }

        if (first.Kind == JsonKind.Array)
        {
            return Checker.Fail("Several vectors need a path that matches each of them, such as $.vectors[*]"u8);
        }

        // A graph node takes room beside its vector, which limits the number of short vectors.
        int charge = field.VectorBytes + (_first.Exists ? NodeBytes : 0);
        _first = array;
        return Checker.TryCharge(charge) && (!MayHaveChanged(field) || VectorFormatConverter.FromJson(array, field, Values.AddVector(field))
            || (array.Count == field.Dimensions ? Checker.Fail("Invalid vector element"u8) : Checker.FailForVectorLength(field, array.Count)));
    }
}
