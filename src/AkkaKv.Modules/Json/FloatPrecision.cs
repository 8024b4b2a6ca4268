using System.Globalization;

namespace AkkaKv.Modules.Json;

/// <summary>The precision that arrays of numbers are rounded to: the option FPHA of JSON.SET.</summary>
public enum FloatPrecision
{
    /// <summary>JSON numbers are not rounded.</summary>
    AsWritten,

    /// <summary>IEEE half precision.</summary>
    F16,

    /// <summary>The bfloat16 format: the upper half of a single-precision float.</summary>
    BF16,

    /// <summary>IEEE single precision.</summary>
    F32,

    /// <summary>IEEE double precision.</summary>
    F64,
}

/// <summary>Rounds JSON numbers to a floating-point precision (<see cref="FloatPrecision"/>).</summary>
internal static class FloatRounding
{
    private const double HalfNormalMin = 1.0 / (1 << 14);

    // Five digits tell all numbers of 16 bits apart.
    private static readonly string[] HalfFormats = ["G1", "G2", "G3", "G4", "G5"];

    /// <summary>Rounds a value to a float precision, with ties to even; the result is infinite if the value is beyond that precision's range.</summary>
    public static double Round(this FloatPrecision precision, double value)
    {
        switch (precision)
        {
            case FloatPrecision.F16:
                return (double)(Half)value;
            case FloatPrecision.BF16:
                var bits = BitConverter.SingleToUInt32Bits((float)value);
                return BitConverter.UInt32BitsToSingle((bits + 0x7FFF + ((bits >> 16) & 1)) & 0xFFFF0000);
            case FloatPrecision.F32:
                return (float)value;
            default:
                return value;
        }
    }

    /// <summary>Appends a finite number of this precision with the fewest digits that round to it, which is how Redis 8.8 prints it.</summary>
    public static void AppendShortest(this FloatPrecision precision, double rounded, JsonBuilder builder)
    {
        Span<byte> text = stackalloc byte[JsonFloatText.BufferSize];
        var length = precision.WriteShortest(rounded, text);
        if (!text[..length].ContainsAny(".E"u8))
        {
            ".0"u8.CopyTo(text[length..]);
            length += 2;
        }

        var at = 0;
        JsonNumberReader.Read(text[..length], ref at, builder, FloatPrecision.AsWritten, keepsAllDigits: false);
    }

    /// <summary>Maps a number of 16 or 32 bits and its shortest forms to one value. Any other double stays as it is.</summary>
    /// <remarks>Among its subnormal numbers, half precision is coarser than bfloat16, so a second step can lead further.</remarks>
    public static double Canonical(double value) => Math.Abs(value) < HalfNormalMin ? Narrow(Narrow(value)) : Narrow(value);

    private static double Narrow(double value)
    {
        if (!FloatPrecision.F32.TryShorten(value, out var single, out var shown) || (value != single && value != shown))
        {
            return value;
        }

        if (FloatPrecision.F16.TryShorten(single, out var half, out var shownAsHalf) && (single == half || shown == shownAsHalf))
        {
            (single, shown) = (half, shownAsHalf);
        }

        return FloatPrecision.BF16.TryShorten(shown, out var brain, out var shownAsBrain) && shown == shownAsBrain ? brain : single;
    }

    private static bool TryShorten(this FloatPrecision precision, double value, out double rounded, out double shown)
    {
        Span<byte> text = stackalloc byte[JsonFloatText.BufferSize];
        rounded = precision.Round(value);
        shown = double.IsFinite(rounded) ? Parse(text[..precision.WriteShortest(rounded, text)]) : rounded;
        return double.IsFinite(rounded);
    }

    private static int WriteShortest(this FloatPrecision precision, double rounded, Span<byte> text)
    {
        var length = 0;
        if (precision == FloatPrecision.F32)
        {
            ((float)rounded).TryFormat(text, out length, default, CultureInfo.InvariantCulture);
            return length;
        }

        foreach (var format in HalfFormats)
        {
            rounded.TryFormat(text, out length, format, CultureInfo.InvariantCulture);
            if (precision.Round(Parse(text[..length])) == rounded)
            {
                break;
            }
        }

        return length;
    }

    private static double Parse(ReadOnlySpan<byte> text) => double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
}
