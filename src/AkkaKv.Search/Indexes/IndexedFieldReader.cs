using AkkaKv.Keyspace;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// Reads the values of a search index's fields from a hash or JSON key. As in Redis, one value that is invalid for its field keeps the whole document out of
/// the index.
/// </summary>
internal abstract class IndexedFieldReader(IndexDefinition definition)
{
    public FieldValueValidator Checker { get; } = new(new IndexedFieldValueBuffer(definition));

    public abstract DataType KeyType { get; }

    protected FieldDefinition[] Fields { get; } = [.. definition.Fields];

    protected IndexedFieldValueBuffer Values => Checker.Values;

    protected float DefaultScore { get; } = (float)definition.DefaultScore;

    public static IndexedFieldReader Of(IndexDefinition definition) =>
        definition.On == DocumentType.Json ? new JsonIndexedFieldReader(definition) : new HashIndexedFieldReader(definition);

    /// <summary>
    /// Reads a document's indexed fields into <see cref="Checker"/>, which must have been reset. Returns the first field whose value cannot be indexed, or null
    /// if there is none.
    /// </summary>
    public abstract FieldDefinition? Read(Database database, KeyValueEntry entry, long nowMs);
}
