using System.Text;
using AkkaKv.Search.Documents;

namespace AkkaKv.Tests.Search.Documents;

public sealed class ResultFormatAndOrderTests
{
    [Theory]
    [InlineData(0.0, "0")]
    [InlineData(-1.5, "-1.5")]
    [InlineData(1.0 / 3, "0.333333333333")]
    [InlineData(1727220545.756, "1727220545.76")]
    [InlineData(1e18, "1000000000000000000")]
    [InlineData(9223372036854775808.0, "9.22337203685e+18")]
    [InlineData(0.0001, "0.0001")]
    [InlineData(0.00001, "1e-05")]
    [InlineData(double.NegativeInfinity, "-inf")]
    [InlineData(double.NaN, "nan")]
    public void A_whole_number_has_all_its_digits_and_any_other_has_twelve(double number, string text) =>
        Assert.Equal(text, Encoding.ASCII.GetString(SearchNumberFormat.ToBytes(number)));

    [Fact]
    public void Numbered_keys_are_in_the_order_of_their_numbers()
    {
        Assert.True(ResultKeyTieBreaker.Compare("k9"u8, "k10"u8) < 0);
        Assert.True(ResultKeyTieBreaker.Compare("k11"u8, "k10"u8) > 0);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(64)]
    [InlineData(5001)]
    public void The_sliced_sort_is_stable_and_compares_little_in_one_step(int count)
    {
        var random = new Random(count);
        List<(int Value, int Position)> items = [.. Enumerable.Range(0, count).Select(position => (random.Next(50), position))];
        List<(int Value, int Position)> expected = [.. items.OrderBy(item => item.Value)];
        int comparisons = 0;

        foreach (var _ in IncrementalSort.Sort(items, Compare))
        {
            comparisons = 0;
        }

        Assert.Equal(expected, items);

        int Compare((int Value, int Position) left, (int Value, int Position) right)
        {
            Assert.True(++comparisons <= 2048);
            return left.Value - right.Value;
        }
    }
}
