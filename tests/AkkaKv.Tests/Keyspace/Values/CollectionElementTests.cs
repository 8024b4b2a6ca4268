using System.Globalization;
using AkkaKv.Keyspace.Values;
using static AkkaKv.Tests.Keyspace.TestKeyHelpers;

namespace AkkaKv.Tests.Keyspace.Values;

public sealed class CollectionElementTests
{
    [Theory]
    [InlineData("0", 0L)]
    [InlineData("7", 7L)]
    [InlineData("-1", -1L)]
    [InlineData("999999999999999999", 999_999_999_999_999_999L)]
    [InlineData("9223372036854775807", long.MaxValue)]
    [InlineData("-9223372036854775808", long.MinValue)]
    public void Canonical_decimals_are_integers_and_come_back_unchanged(string text, long value)
    {
        var element = CollectionElement.Canonical(Of(text));
        Assert.True(element.IsInteger);
        Assert.Equal(value, element.Integer);
        Assert.Equal(text.Length, element.Length);
        Assert.Equal(text, Text(element.AsBytes(new byte[CollectionElement.ScratchSize])));
        Assert.True(element.Equals(Of(text)));
        Assert.True(element.Equals(new CollectionElement(Of(text))));
        Assert.True(new CollectionElement(Of(text)).Equals(element));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-")]
    [InlineData("-0")]
    [InlineData("+1")]
    [InlineData("01")]
    [InlineData("-01")]
    [InlineData(" 1")]
    [InlineData("1 ")]
    [InlineData("1.0")]
    [InlineData("12a")]
    [InlineData("9223372036854775808")]
    [InlineData("-9223372036854775809")]
    [InlineData("99999999999999999999")]
    [InlineData("18446744073709551617")]
    [InlineData("123456789012345678901")]
    public void Everything_else_stays_text(string text)
    {
        var element = CollectionElement.Canonical(Of(text));
        Assert.False(element.IsInteger);
        Assert.Equal(text, Text(element.Text));
        Assert.Equal(text.Length, element.Length);
        Assert.False(element.TryGetInteger(out _));
        Assert.True(element.Equals(Of(text)));
    }

    [Fact]
    public void The_length_of_a_number_is_that_of_its_text()
    {
        var random = new Random(7);
        var bounds = Enumerable.Range(0, 19).Select(digits => (long)Math.Pow(10, digits)).SelectMany(power => new[] { power - 1, power, power + 1 });
        foreach (var bound in bounds.Concat(Enumerable.Range(0, 2000).Select(_ => random.NextInt64() >> random.Next(64))).Append(long.MaxValue)
            .Append(long.MinValue))
        {
            foreach (var value in new[] { bound, -bound })
            {
                Assert.Equal(value.ToString(CultureInfo.InvariantCulture).Length, new CollectionElement(value).Length);
            }
        }
    }

    [Fact]
    public void Elements_are_equal_when_their_bytes_are()
    {
        Assert.False(new CollectionElement(12).Equals(new CollectionElement(13)));
        Assert.False(new CollectionElement(12).Equals(Of("012")));
        Assert.False(new CollectionElement(Of("a")).Equals(new CollectionElement(Of("b"))));
        Assert.False(new CollectionElement(Of("x12")).Equals(new CollectionElement(12)));
        Assert.True(new CollectionElement(Of("ab")).Equals(new CollectionElement(Of("ab"))));
        Assert.True(new CollectionElement(Of("12")).TryGetInteger(out var integer));
        Assert.Equal(12, integer);
    }

    [Fact]
    public void Copying_writes_the_bytes_and_returns_their_count()
    {
        var target = new byte[8];
        Assert.Equal(3, new CollectionElement(-42).CopyTo(target));
        Assert.Equal("-42", Text(target.AsSpan(0, 3)));
        Assert.Equal(4, new CollectionElement(Of("text")).CopyTo(target));
        Assert.Equal("text", Text(target.AsSpan(0, 4)));
    }
}
