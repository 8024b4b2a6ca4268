namespace AkkaKv.Keyspace.Values.Json;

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
}
