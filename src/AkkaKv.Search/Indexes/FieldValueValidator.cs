using System.Globalization;
using System.Text.Unicode;
using AkkaKv.Keyspace.Geo;
using AkkaKv.Protocol;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Shapes;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// Validates single field values of hashes and JSON documents, and adds them to <see cref="Values"/>. When a method returns false, <see cref="Reason"/> says
/// why.
/// </summary>
internal sealed class FieldValueValidator(IndexedFieldValueBuffer values)
{
    /// <summary>
    /// The maximum number of bytes that one document may add to a search index; the limit exists because a write indexes the document synchronously. Each
    /// string is charged an extra <see cref="TermCollector.ValueGap"/> bytes, which keeps word positions below <see cref="TermOccurrence.PositionMax"/>.
    /// </summary>
    public const int BytesMax = 32_000_000;

    private const int PointLengthMax = 128;

    // The buffer for the message that explains why a value cannot be indexed. It is large enough for two of the largest doubles with all their digits.
    private readonly byte[] _reason = new byte[2 * IndexingFailures.TextLengthMax];
    private int _reasonLength;
    private long _bytes;

    public IndexedFieldValueBuffer Values => values;

    public ReadOnlySpan<byte> Reason => _reason.AsSpan(0, _reasonLength);

    public void Reset()
    {
        values.Reset();
        _bytes = 0;
    }

    /// <summary>Validates a hash field's value or a JSON string, and adds it to the values to index.</summary>
    public bool TryAdd(FieldDefinition field, ReadOnlySpan<byte> text)
    {
        if (field is NumericField)
        {
            return DoubleReader.TryParse(text, out double number) ? TryAdd(field, number) : FailForNumber(text);
        }

        if (field is VectorField vector && text.Length != vector.VectorBytes)
        {
            Utf8.TryWrite(_reason, $"Could not add vector with blob size {text.Length} (expected size {vector.VectorBytes})", out _reasonLength);
            return false;
        }

        if (!TryCharge(text.Length + TermCollector.ValueGap + 1L))
        {
            return false;
        }

        switch (field)
        {
            case GeoField:
                return TryAddPoint(field, text);
            case GeoShapeField shapes:
                return TryAddShape(shapes, text);
            case VectorField:
                text.CopyTo(values.AddVector((VectorField)field));
                break;
            case { IsNotIndexed: false }:
                values.AddText(field, text);
                break;
        }

        return true;
    }

    public bool TryAdd(FieldDefinition field, double number)
    {
        values.AddNumber(field, number);
        return TryCharge(sizeof(double));
    }

    public bool TryCharge(long bytes) => (_bytes += bytes) <= BytesMax || Fail("The indexed values are larger than 32 MB"u8);

    /// <summary>Records why a value cannot be indexed, and returns false.</summary>
    public bool Fail(ReadOnlySpan<byte> reason)
    {
        reason.CopyTo(_reason);
        _reasonLength = reason.Length;
        return false;
    }

    /// <summary>Records "Invalid vector length" as the reason why the value cannot be indexed, and returns false.</summary>
    public bool FailForVectorLength(VectorField field, int count)
    {
        Utf8.TryWrite(_reason, $"Invalid vector length. Expected {field.Dimensions}, got {count}", out _reasonLength);
        return false;
    }

    private bool FailForNumber(ReadOnlySpan<byte> text)
    {
        ReadOnlySpan<byte> shown = text[..Math.Min(text.Length, IndexingFailures.TextLengthMax / 2)];
        Utf8.TryWrite(_reason, $"Invalid numeric value: '{shown}'", out _reasonLength);
        return false;
    }

    private bool TryAddShape(GeoShapeField field, ReadOnlySpan<byte> text) => ShapeParser.Parse(text, field.IsFlat, out string problem) is not { } shape
        ? Fail(System.Text.Encoding.ASCII.GetBytes($"Error indexing geoshape: {problem}"))
        : TryCharge(shape.Length) && (values.TryAddShape(field, shape) || Fail("GEOSHAPE does not support multiple values"u8));

    private bool TryAddPoint(FieldDefinition field, ReadOnlySpan<byte> text)
    {
        if (text.Length > PointLengthMax)
        {
            return Fail("Geo string cannot be longer than 128 bytes"u8);
        }

        int separator = text.IndexOfAny((byte)',', (byte)' ');
        if (separator < 0 || !DoubleReader.TryParseLimit(text[..separator], out double longitude)
            || !DoubleReader.TryParseLimit(text[(separator + 1)..], out double latitude))
        {
            return Fail("Invalid geo string"u8);
        }

        if (Math.Abs(longitude) > GeoCell.LongitudeMax || Math.Abs(latitude) > GeoCell.LatitudeMax)
        {
            Utf8.TryWrite(_reason, CultureInfo.InvariantCulture, $"Invalid geo coordinates: {longitude:F6}, {latitude:F6}", out _reasonLength);
            return false;
        }

        return TryAdd(field, GeoCellCovering.CellOf(new GeoPoint(longitude, latitude), GeoCell.MaxStep).Bits);
    }
}
