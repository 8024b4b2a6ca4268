namespace AkkaKv.Search.Schema;

/// <summary>The limits of an index definition.</summary>
internal static class SchemaLimits
{
    /// <summary>The maximum number of fields in a schema, as in Redis.</summary>
    public const int FieldsMax = 1024;

    /// <summary>The maximum number of TEXT fields, as in Redis. Each is one bit of a mask.</summary>
    public const int TextFieldsMax = 128;

    /// <summary>The maximum number of key prefixes of an index. Every written key is compared with them.</summary>
    public const int PrefixesMax = 1024;

    /// <summary>The maximum number of stop words, as in Redis.</summary>
    public const int StopWordsMax = 1024;

    /// <summary>The maximum bytes of a name, path, prefix or filter in an index definition.</summary>
    public const int TextLengthMax = 4096;

    /// <summary>The maximum number of dimensions (DIM) of a vector field.</summary>
    public const int DimensionsMax = 32_768;

    /// <summary>The maximum M (links per node and layer) of an HNSW field.</summary>
    public const int MMax = 512;

    /// <summary>The maximum EF_CONSTRUCTION, which bounds how long linking one vector takes.</summary>
    public const int EfConstructionMax = 4096;

    /// <summary>The maximum EF_RUNTIME, in a definition or a query.</summary>
    public const int EfRuntimeMax = 1_000_000;
}
