using System.Text;
using AkkaKv.Keyspace.Values.Json.Paths;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Documents;

/// <summary>Where the documents of an index have the value that RETURN, LOAD or SORTBY names. It is looked up once for a query.</summary>
internal sealed class FieldSource
{
    /// <summary>The name that stands for a document's key.</summary>
    public const string KeyName = "__key";

    /// <param name="definition">The index.</param>
    /// <param name="name">A field of the schema, a field of a hash, a JSON path, or <see cref="KeyName"/>; without <c>@</c>.</param>
    public FieldSource(IndexDefinition definition, string name)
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

    /// <summary>The field of the schema that has this name, if there is one.</summary>
    public FieldDefinition? Field { get; }

    public bool IsKey { get; }

    /// <summary>The field of a hash, or the text of the path.</summary>
    public byte[] Identifier { get; }

    /// <summary>Null for hashes, and for a name that is no path. As in Redis, no JSON document has a value for such a name.</summary>
    public JsonPath? Path { get; }
}
