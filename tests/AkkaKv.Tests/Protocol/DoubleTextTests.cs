using System.Globalization;
using System.Numerics;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Protocol;

/// <summary>Compares the short ways of reading and writing doubles with .NET's general ones.</summary>
public sealed class DoubleTextTests
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    [Fact]
    public void Plain_decimals_are_read_exactly_and_nearly_all_by_the_short_way()
    {
        Random random = new(1);
        string[] edges = ["0", "-0", "-0.0", "5.", "9007199254740993", "9007199254740992.5", "9999999999999999999", "0.0000000000000000001"];
        string[] texts =
        [
            .. edges, .. Doubles().Select(value => value.ToString("F" + random.Next(12), Invariant)).Where(text => text.Length < 20),
            .. Enumerable.Range(0, 50_000).Select(_ => random.GetString("0123456789", 19).Insert(random.Next(1, 20), ".")),
        ];
        int read = 0;
        foreach (string text in texts)
        {
            if (PlainDecimalReader.TryParse(Encoding.ASCII.GetBytes(text), out double value))
            {
                read++;
                Assert.Equal(BitConverter.DoubleToInt64Bits(double.Parse(text, Invariant)), BitConverter.DoubleToInt64Bits(value));
            }
        }

        Assert.InRange(read, texts.Length * 0.95, texts.Length);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-")]
    [InlineData(".")]
    [InlineData("-.")]
    [InlineData("1.2.3")]
    [InlineData("1e3")]
    [InlineData("1 ")]
    [InlineData("18446744073709551616")]
    [InlineData("0.00000000000000000001")]
    public void Other_forms_are_left_to_the_general_reader(string text) => Assert.False(PlainDecimalReader.TryParse(Encoding.ASCII.GetBytes(text), out _));

    [Fact]
    public void Doubles_are_written_with_the_digits_of_the_general_formatter()
    {
        byte[] text = new byte[FixedPointFormatter.MaxLength];
        foreach (double value in Doubles())
        {
            Assert.Equal(value.ToString("g17", Invariant), Encoding.ASCII.GetString(text, 0, ReplyWriter.FormatDouble(value, text.AsSpan(0, 32))));
            if (FixedPointFormatter.Format(value, 17, text) is var length and > 0)
            {
                string expected = value.ToString("F17", Invariant).TrimEnd('0').TrimEnd('.');
                Assert.Equal(expected == "-0" ? "0" : expected, Encoding.ASCII.GetString(text, 0, length));
            }
        }
    }

    [Fact]
    public void A_mantissa_of_64_bits_is_rounded_to_the_nearest_decimal()
    {
        Random random = new(3);
        byte[] text = new byte[FixedPointFormatter.MaxLength];
        for (int round = 0; round < 20_000; round++)
        {
            ulong mantissa = round % 10 == 0 ? ulong.MaxValue : ((ulong)random.NextInt64() << 1) | 1;
            int shift = random.Next(1, 128);
            BigInteger rounded = ((mantissa * BigInteger.Pow(10, 17)) + (BigInteger.One << (shift - 1))) >> shift;
            string digits = rounded.ToString(Invariant).PadLeft(18, '0');

            // An odd mantissa gives a tie only with 18 binary places.
            string expected = shift == 18 ? "" : digits.Insert(digits.Length - 17, ".").TrimEnd('0').TrimEnd('.');
            Assert.Equal(expected, Encoding.ASCII.GetString(text, 0, FixedPointFormatter.Format(negative: false, mantissa, -shift, 17, text)));
        }
    }

    private static IEnumerable<double> Doubles()
    {
        for (int power = -20; power <= 20; power++)
        {
            double value = double.Parse($"1e{power}", Invariant);
            yield return value;
            yield return Math.BitDecrement(value);
            yield return -Math.BitIncrement(value);
        }

        Random random = new(2);
        for (int round = 0; round < 30_000; round++)
        {
            yield return (random.NextDouble() - 0.5) * Math.Pow(10, random.Next(-6, 18));
            yield return Math.ScaleB(random.NextInt64(1L << random.Next(1, 54)), -random.Next(30));
        }
    }

    [Fact]
    public void A_number_with_a_fixed_count_of_decimals_is_written_as_by_the_format_F()
    {
        var random = new Random(1);
        double[] special = [0, -0.0, -0.001, 0.125, 0.375, 0.995, 9.999, 100, 1e-50, 1e17, double.NaN, double.PositiveInfinity];
        foreach (double value in special.Concat(Enumerable.Range(0, 10_000).Select(_ => random.NextDouble() * Math.Pow(10, random.Next(-8, 16)))))
        {
            Assert.Equal(value.ToString("F2", CultureInfo.InvariantCulture), FixedPointFormatter.ToPaddedString(value, 2));
            Assert.Equal(value.ToString("F6", CultureInfo.InvariantCulture), FixedPointFormatter.ToPaddedString(value, 6));
        }
    }
}
