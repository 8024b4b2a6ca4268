using System.Text;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Documents;

/// <summary>
/// Resolves a name in RETURN, LOAD or SORTBY to the place where each document has the value: its key, a hash field or a JSON path. This is done once per query.
/// </summary>
internal sealed class DocumentFieldLocation
{
    /// <summary>The pseudo-field name by which a query refers to a document's Redis key.</summary>
    public const string KeyName = "__key";

    /// <param name="definition">The definition of the queried index.</param>
    /// <param name="name">A field of the schema, a field of a hash, a JSON path, or <see cref="KeyName"/>; without <c>@</c>.</param>
    public DocumentFieldLocation(IndexDefinition definition, string name)
    {
        Field = definition.FindField(name);
        IsKey = Field is null && name == KeyName;
        Identifier = Encoding.Latin1.GetBytes(Field?.Identifier ?? name);
        if (definition.On == DocumentType.Json && (Field is not null || name.StartsWith('$')))
        {
            var path = new JsonPath();
            Path = path.TryParse(Identifier) ? path : null;
        }
    }

    /// <summary>The schema field with the requested name, if there is one.</summary>
    public FieldDefinition? Field { get; }

    public bool IsKey { get; }

    /// <summary>The hash field's name, or the JSON path's text.</summary>
    public byte[] Identifier { get; }

    /// <summary>
    /// The compiled JSON path of the requested field. Null if the index is on hashes, or if the requested name is not a JSON path; as in Redis, such a name has
    /// no value in any JSON document.
    /// </summary>
    public JsonPath? Path { get; }
}
