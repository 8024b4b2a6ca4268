using AkkaKv.Keyspace;
using AkkaKv.Modules.Json.Paths;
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

    /// <summary>The part of the value that may differ from what the index has.</summary>
    public JsonRegion Changed { get; set; }

    /// <summary>Whether the document's score may have changed.</summary>
    public virtual bool MayScoreHaveChanged => true;

    protected FieldDefinition[] Fields { get; } = [.. definition.Fields];

    protected IndexedFieldValueBuffer Values => Checker.Values;

    protected float DefaultScore { get; } = (float)definition.DefaultScore;

    protected SearchLanguage DefaultLanguage { get; } = definition.Language;

    public static IndexedFieldReader Of(IndexDefinition definition) =>
        definition.On == DocumentType.Json ? new JsonIndexedFieldReader(definition) : new HashIndexedFieldReader(definition);

    /// <summary>Whether a field may have changed. <see cref="Read"/> leaves out the vector of one that has not.</summary>
    public virtual bool MayHaveChanged(FieldDefinition field) => true;

    /// <summary>Whether any field of a kind may have changed.</summary>
    public bool MayAnyHaveChanged<TField>()
        where TField : FieldDefinition
    {
        foreach (FieldDefinition field in Fields)
        {
            if (field is TField && MayHaveChanged(field))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Reads a document's indexed fields into <see cref="Checker"/>, which must have been reset. Returns the first field whose value cannot be indexed, or null
    /// if there is none.
    /// </summary>
    public abstract FieldDefinition? Read(Database database, KeyValueEntry entry, long nowMs);
}
