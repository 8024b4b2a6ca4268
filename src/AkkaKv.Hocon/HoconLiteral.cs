namespace AkkaKv.Hocon;

/// <summary>A HOCON string literal. The unquoted text <c>null</c> has the value null.</summary>
public class HoconLiteral : IHoconElement
{
    /// <summary>The literal's text; null for the unquoted <c>null</c>.</summary>
    public string? Value { get; set; }

    /// <summary>
    /// Whether this literal is the white space between two parts of a concatenated HOCON value. Such white space is kept only if both parts are strings.
    /// </summary>
    internal bool IsSeparator { get; init; }

    /// <inheritdoc/>
    public string? GetString() => Value;

    /// <inheritdoc/>
    public IList<HoconValue> GetArray() => throw new HoconException($"'{Value}' is not an array.");

    /// <inheritdoc/>
    public override string ToString() => Value ?? "null";
}
