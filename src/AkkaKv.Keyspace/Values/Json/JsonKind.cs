namespace AkkaKv.Keyspace.Values.Json;

/// <summary>The kinds of JSON values. A number keeps the kind that it was written in, so <c>1</c> and <c>1.0</c> stay different.</summary>
public enum JsonKind : byte
{
    /// <summary><c>null</c>.</summary>
    Null,

    /// <summary><c>true</c> or <c>false</c>.</summary>
    Boolean,

    /// <summary>A signed 64-bit integer.</summary>
    Integer,

    /// <summary>An integer above the signed range that fits 64 bits.</summary>
    Unsigned,

    /// <summary>A finite double.</summary>
    Float,

    /// <summary>Valid UTF-8.</summary>
    String,

    /// <summary>A sequence of values.</summary>
    Array,

    /// <summary>Values with distinct names, in the order in which they were added.</summary>
    Object,
}
