using AkkaKv.Protocol;

namespace AkkaKv.Search.Documents;

/// <summary>The kind of value in a document's field.</summary>
internal enum FieldValueKind : byte
{
    /// <summary>The document lacks the field, so results leave the field out.</summary>
    Missing,

    /// <summary>JSON's null.</summary>
    Null,

    /// <summary>A NUMERIC field of a hash, a JSON number, or a JSON boolean as 0 or 1.</summary>
    Number,

    /// <summary>A non-NUMERIC hash field, a JSON string, or the text of a JSON array or object.</summary>
    Text,
}

/// <summary>A copy of a field's value. <c>default</c> is a missing one.</summary>
/// <param name="Kind">The type of the field's value, which determines whether <c>Number</c> or <c>Text</c> holds it.</param>
/// <param name="Number">The field's value, if numeric.</param>
/// <param name="Text">The field's bytes, if the value is a text.</param>
/// <param name="Printed">
/// The text to show in a reply, if it differs from the field's value: all matches of a JSON path, or the exact digits of an integer that a double cannot hold.
/// </param>
internal readonly record struct FieldValue(FieldValueKind Kind, double Number = 0, byte[]? Text = null, byte[]? Printed = null)
{
    public static FieldValue Of(double number) => new(FieldValueKind.Number, number);

    public static FieldValue Of(byte[] text) => new(FieldValueKind.Text, Text: text);

    /// <summary>The bytes of the value in a reply; null for a null or a missing value.</summary>
    public byte[]? ToBytes() => Printed ?? (Kind == FieldValueKind.Number ? SearchNumberFormat.ToBytes(Number) : Text);

    /// <summary>Creates a field value for an integer, which replies show with all its digits. Redis would round a large integer to a double.</summary>
    public static FieldValue OfInteger(long integer)
    {
        const long ExactMax = 1L << 53;
        if (integer is >= -ExactMax and <= ExactMax)
        {
            return Of(integer);
        }

        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        System.Buffers.Text.Utf8Formatter.TryFormat(integer, digits, out int length);
        return new FieldValue(FieldValueKind.Number, integer, Printed: digits[..length].ToArray());
    }
}
