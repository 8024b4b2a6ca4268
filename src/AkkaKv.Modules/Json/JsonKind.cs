namespace AkkaKv.Modules.Json;

/// <summary>The kinds of JSON values. A number keeps the kind that it was written in, so <c>1</c> and <c>1.0</c> stay different.</summary>
public enum JsonKind : byte
{
    /// <summary>The JSON value <c>null</c>.</summary>
    Null,

    /// <summary>The JSON value <c>true</c> or <c>false</c>.</summary>
    Boolean,

    /// <summary>A JSON number stored as a signed 64-bit integer.</summary>
    Integer,

    /// <summary>A JSON integer that is too large for a signed 64-bit integer but fits in an unsigned one.</summary>
    Unsigned,

    /// <summary>A JSON number stored as a finite double.</summary>
    Float,

    /// <summary>A JSON string of valid UTF-8.</summary>
    String,

    /// <summary>A JSON array.</summary>
    Array,

    /// <summary>A JSON object: members with distinct names, in insertion order.</summary>
    Object,
}
