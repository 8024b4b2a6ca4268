namespace AkkaKv.Modules.Sketches;

/// <summary>
/// Functions made only of operations whose rounding IEEE 754 prescribes. <see cref="Math.Log(double)"/> and <see cref="Math.Pow"/> come from the
/// system's C library, so their last bit may differ between a master and its replica.
/// </summary>
internal static class PortableMath
{
    private const double Ln2 = 0.6931471805599453;
    private const double Sqrt2 = 1.4142135623730951;

    // The coefficients of the power series that computes the natural logarithm. The series' argument is at most 0.172, so further terms would be below the
    // precision of a double.
    private static ReadOnlySpan<double> OddReciprocals => [1.0 / 21, 1.0 / 19, 1.0 / 17, 1.0 / 15, 1.0 / 13, 1.0 / 11, 1.0 / 9, 1.0 / 7, 1.0 / 5, 1.0 / 3, 1];

    /// <summary>The natural logarithm of a positive, finite number.</summary>
    public static double Log(double value)
    {
        var exponent = Math.ILogB(value * Sqrt2);
        var mantissa = Math.ScaleB(value, -exponent);
        var ratio = (mantissa - 1) / (mantissa + 1);
        var (square, series) = (ratio * ratio, 0.0);
        foreach (var reciprocal in OddReciprocals)
        {
            series = (series * square) + reciprocal;
        }

        return (exponent * Ln2) + (2 * ratio * series);
    }

    /// <summary>Raises a number between 0 and 1 to an integer power.</summary>
    public static double Power(double value, uint exponent)
    {
        var result = 1.0;
        for (; exponent != 0; exponent >>= 1, value *= value)
        {
            if ((exponent & 1) != 0)
            {
                result *= value;
            }
        }

        return result;
    }
}
