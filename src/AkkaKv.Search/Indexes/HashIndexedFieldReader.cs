using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Protocol;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// Reads the indexed fields of a hash. An expired field counts as missing. A field that will expire is indexed with its expiry time, which queries check.
/// </summary>
/// <remarks>
/// A hash that a field keeps out of the index, by its value or by the FILTER, is indexed only when that field is removed, shortly after it expires.
/// </remarks>
internal sealed class HashIndexedFieldReader(IndexDefinition definition) : IndexedFieldReader(definition)
{
    private readonly byte[][] _names = [.. definition.Fields.Select(field => Encoding.Latin1.GetBytes(field.Identifier))];
    private readonly byte[]? _scoreName = definition.ScoreField is { } name ? Encoding.Latin1.GetBytes(name) : null;
    private readonly byte[]? _languageName = definition.LanguageField is { } name ? Encoding.Latin1.GetBytes(name) : null;

    public override DataType KeyType => DataType.Hash;

    public override FieldDefinition? Read(Database database, KeyValueEntry entry, long nowMs)
    {
        HashView hash = database.ReadHash(entry, nowMs);
        Span<byte> digits = stackalloc byte[CollectionElement.ScratchSize];
        Values.Score = _scoreName is not null && hash.TryGet(_scoreName, out CollectionElement element)
            && DoubleReader.TryParse(element.AsBytes(digits), out double score) && float.IsFinite((float)score) ? (float)score : DefaultScore;
        if (_languageName is not null)
        {
            Values.Language = (hash.TryGet(_languageName, out element) ? SearchLanguages.Find(element.AsBytes(digits)) : null) ?? DefaultLanguage;
        }

        foreach (FieldDefinition field in Fields)
        {
            bool exists = hash.TryGet(_names[field.Number], out CollectionElement value, out long expireAtMs);
            if (field.IndexesMissing && (!exists || expireAtMs != Database.NoExpiry))
            {
                Values.AddMissing(field);
            }

            if (!exists)
            {
                continue;
            }

            if (expireAtMs != Database.NoExpiry)
            {
                Values.AddExpiry(field, expireAtMs);
            }

            ReadOnlySpan<byte> text = value.AsBytes(digits);
            if (!Checker.TryAdd(field, text))
            {
                return field;
            }

            if (field is { IsSortable: true } and (StringField or GeoField))
            {
                Values.AddSortText(field, text);
            }
        }

        return null;
    }
}
