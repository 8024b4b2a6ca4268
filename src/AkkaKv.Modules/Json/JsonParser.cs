using System.Diagnostics.CodeAnalysis;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Parses and creates JSON values that belong to no document yet, without allocating. The values stay valid until <see cref="Reset"/>, as long as the parser is
/// referenced. Reset the parser after each command: until then it holds the memory of large values.
/// </summary>
public sealed class JsonParser
{
    private readonly JsonBuilder _builder = new();

    /// <summary>Invalidates all JSON values that the parser has created, and frees the memory of large ones.</summary>
    public void Reset() => _builder.Reset();

    /// <summary>Parses one JSON text (RFC 8259) within <see cref="JsonLimits"/>.</summary>
    /// <param name="text">The JSON text to parse, in UTF-8.</param>
    /// <param name="value">The parsed JSON value.</param>
    /// <param name="error">What is wrong and where, in Redis's words: <c>expected value at line 1 column 1</c>.</param>
    /// <param name="precision">The float precision to which arrays of numbers are rounded.</param>
    /// <param name="keepsAllDigits">Whether a rounded number is stored with all digits of its binary value instead of the fewest.</param>
    public bool TryParse(
        ReadOnlySpan<byte> text, out JsonValue value, [NotNullWhen(false)] out string? error, FloatPrecision precision = FloatPrecision.AsWritten,
        bool keepsAllDigits = false)
    {
        _builder.Abandon();
        error = new JsonTextReader(text, _builder, precision, keepsAllDigits).Read();
        return Finish(out value, ref error);
    }

    /// <summary>Creates the JSON value <c>null</c>.</summary>
    public JsonValue Null()
    {
        Begin().Null();
        return _builder.Finish();
    }

    /// <summary>Creates the JSON value <c>true</c> or <c>false</c>.</summary>
    public JsonValue Boolean(bool value)
    {
        Begin().Boolean(value);
        return _builder.Finish();
    }

    /// <summary>Creates a JSON integer.</summary>
    public JsonValue Integer(long value)
    {
        Begin().Integer(value);
        return _builder.Finish();
    }

    /// <summary>Creates a JSON integer that may exceed the signed range.</summary>
    public JsonValue Unsigned(ulong value)
    {
        Begin().Integer(value);
        return _builder.Finish();
    }

    /// <summary>Creates a JSON float, which must be finite.</summary>
    public JsonValue Float(double value)
    {
        Begin().Float(value);
        return _builder.Finish();
    }

    /// <summary>Creates a JSON string from valid UTF-8.</summary>
    public JsonValue String(ReadOnlySpan<byte> text)
    {
        Begin().String(text);
        return _builder.Finish();
    }

    /// <summary>Creates an empty JSON array.</summary>
    public JsonValue EmptyArray()
    {
        _builder.EndArray(Begin().Begin());
        return _builder.Finish();
    }

    /// <summary>Creates an empty JSON object.</summary>
    public JsonValue EmptyObject()
    {
        _builder.EndObject(Begin().Begin(), members: 0);
        return _builder.Finish();
    }

    /// <summary>Parses a JSON document from CBOR, the binary format in which Redis 8.8 saves it.</summary>
    internal bool TryParseCbor(ReadOnlySpan<byte> cbor, out JsonValue value, [NotNullWhen(false)] out string? error)
    {
        error = JsonCborReader.Read(cbor, Begin());
        return Finish(out value, ref error);
    }

    private JsonBuilder Begin()
    {
        _builder.Abandon();
        return _builder;
    }

    private bool Finish(out JsonValue value, [NotNullWhen(false)] ref string? error)
    {
        // Measure the JSON text only if it could exceed the size limit. One byte of the binary form expands to at most the text length of a float, so a short
        // value is always within the limit.
        var mayBeTooLarge = (long)_builder.Length * JsonValueMetrics.FloatTextSize > JsonLimits.TextSizeMax;
        value = error is null ? _builder.Finish() : default;
        if (error is null && mayBeTooLarge && value.TextSize > JsonLimits.TextSizeMax)
        {
            (value, error) = (default, JsonLimits.TooLarge);
        }

        return error is null;
    }
}
