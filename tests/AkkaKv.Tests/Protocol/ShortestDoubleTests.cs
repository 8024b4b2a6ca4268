using System.Globalization;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Protocol;

[Collection(AllocationTestCollection.Name)]
public sealed class ShortestDoubleTests
{
    [Theory]
    [InlineData(0.1, "0.1")]
    [InlineData(-2.25, "-2.25")]
    [InlineData(-0.0, "-0")]
    [InlineData(1e17, "100000000000000000")]
    [InlineData(9e18, "9e+18")]
    [InlineData(1e23, "99999999999999990000000")]
    [InlineData(1e-5, "0.00001")]
    [InlineData(1.2345e-7, "1.2345e-7")]
    [InlineData(double.Epsilon, "5e-324")]
    [InlineData(double.MaxValue, "1.7976931348623157e+308")]
    [InlineData(double.NegativeInfinity, "-inf")]
    [InlineData(double.NaN, "nan")]
    public void A_double_is_written_as_redis_8_writes_it(double value, string expected)
    {
        Span<byte> text = stackalloc byte[ShortestDoubleFormatter.MaxLength];
        Assert.Equal(expected, Encoding.ASCII.GetString(text[..ShortestDoubleFormatter.Format(value, text)]));
    }

    [Fact]
    public void Doubles_of_every_exponent_read_back_as_themselves()
    {
        Random random = new(1);
        Span<byte> text = stackalloc byte[ShortestDoubleFormatter.MaxLength];
        for (long exponent = 0; exponent < 2047; exponent++)
        {
            foreach (long fraction in (long[])[0, 1, (1L << 52) - 1, random.NextInt64(1L << 52), random.NextInt64(1L << 52)])
            {
                double value = -BitConverter.Int64BitsToDouble((exponent << 52) | fraction);
                Assert.Equal(value, double.Parse(text[..ShortestDoubleFormatter.Format(value, text)], CultureInfo.InvariantCulture));
            }
        }
    }

    [Fact]
    public void Formatting_takes_no_managed_memory()
    {
        byte[] text = new byte[ShortestDoubleFormatter.MaxLength];
        ShortestDoubleFormatter.Format(0.1, text);
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() => ShortestDoubleFormatter.Format(Math.PI, text)));
    }
}
