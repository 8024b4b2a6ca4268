namespace AkkaKv.Search.Schema;

/// <summary>The limits of an index definition.</summary>
internal static class SchemaLimits
{
    /// <summary>Fields of all types, as in Redis.</summary>
    public const int FieldsMax = 1024;

    /// <summary>TEXT fields, as in Redis. Each is a bit of a mask.</summary>
    public const int TextFieldsMax = 128;

    /// <summary>Prefixes. Every written key is compared with them.</summary>
    public const int PrefixesMax = 1024;

    /// <summary>Stop words, as in Redis.</summary>
    public const int StopWordsMax = 1024;

    /// <summary>Bytes of a name, a path, a prefix or a filter.</summary>
    public const int TextLengthMax = 4096;

    /// <summary>DIM.</summary>
    public const int DimensionsMax = 32_768;

    /// <summary>M.</summary>
    public const int MMax = 512;

    /// <summary>EF_CONSTRUCTION, which decides how long linking one vector takes.</summary>
    public const int EfConstructionMax = 4096;

    /// <summary>EF_RUNTIME, in a definition or a query.</summary>
    public const int EfRuntimeMax = 1_000_000;
}
