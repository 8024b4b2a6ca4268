using System.Text;
using AkkaKv.Search;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Tests.Search.Expressions;

/// <summary>Tests the expression language of APPLY and FILTER on a sample row with numbers, strings, a timestamp and a missing property.</summary>
public sealed class ExpressionTests
{
    private static readonly string[] Names = ["n", "s", "digits", "time", "gone", "a.b"];

    // The test row's time value is Friday, 1 March 2024, 13:05:09 UTC.
    private static readonly ExpressionValue[] Row =
        [ExpressionValue.Of(7), ExpressionValue.Of("Hello, World"u8.ToArray()), ExpressionValue.Of("10"u8.ToArray()), ExpressionValue.Of(1_709_298_309),
            default, ExpressionValue.Of(2)];

    [Theory]
    [InlineData("1 + 2 * 3 - 4 / 8", "6.5")]
    [InlineData("10 - 3 - 2", "5")]
    [InlineData("@n-1", "6")]
    [InlineData("2 ^ 3 ^ 2", "512")]
    [InlineData("-2 ^ 2 * 2", "8")]
    [InlineData("1e+2 + 2.5E-1", "100.25")]
    [InlineData("-7.5 % 2", "-1.5")]
    [InlineData("1 / 3", "0.333333333333")]
    [InlineData("1 / 0", "nan")]
    [InlineData("0 * -1", "0")]
    [InlineData("(-inf) + 1", "-inf")]
    [InlineData("inf > 1e300", "1")]
    [InlineData("1 || 0 && 0", "1")]
    [InlineData("!1 == 2", "1")]
    [InlineData("!0 && 0", "0")]
    [InlineData("'x' && 5", "1")]
    [InlineData("'' || NULL", "0")]
    [InlineData("1 || @gone", "1")]
    [InlineData("exists(@gone) && @gone > 1", "0")]
    [InlineData("@digits + $two", "12")]
    [InlineData("@digits > 9", "1")]
    [InlineData("@digits > '9'", "0")]
    [InlineData("@digits == 10.0", "1")]
    [InlineData("@s != 1", "1")]
    [InlineData("NULL < -inf && NULL == NULL && NULL != 0", "1")]
    [InlineData("@n <= 7 && @n >= 7 && !(@n < 7)", "1")]
    [InlineData(@"@a\.b", "2")]
    [InlineData(@"'it\'s \\ \n'", @"it's \ \n")]
    public void Operators_have_the_precedence_and_the_coercions_of_Redis(string expression, string expected) => Assert.Equal(expected, Evaluate(expression));

    [Theory]
    [InlineData("abs(-2) + ceil(1.2) + floor(-1.2) + sqrt(16) + log2(8) + log(exp(1))", "10")]
    [InlineData("sqrt(@s)", "nan")]
    [InlineData("UPPER(@s)", "HELLO, WORLD")]
    [InlineData("lower('@AZ[')", "@az[")]
    [InlineData("lower(1)", "(nil)")]
    [InlineData("strlen(@s)", "12")]
    [InlineData("startswith(@s, 'Hell') + startswith(@s, 'hell')", "1")]
    [InlineData("contains('aaaa', 'aa')", "3")]
    [InlineData("contains(@s, '')", "13")]
    [InlineData("substr(@s, 7, 100)", "World")]
    [InlineData("substr(@s, -5, -1)", "Worl")]
    [InlineData("substr(@s, -100, 3)", "")]
    [InlineData("substr(@s, 1e30, -1e30)", "")]
    [InlineData("format('%s is %s%% of %s', @n, upper('x'), NULL)", "7 is X% of (null)")]
    [InlineData("split(' a, b c ,, d')", "[a|b c|d]")]
    [InlineData("split('_a_;b/_', ';/', '_')", "[a|b]")]
    [InlineData("to_number('1.50') == 1.5", "1")]
    [InlineData("to_str(10) < to_str(9)", "1")]
    [InlineData("case(exists(@gone), @gone, 'none')", "none")]
    [InlineData("case(@n, 1, @gone)", "1")]
    [InlineData("geodistance('13.361389,38.115556', '15.087269, 37.502669')", "166274.26")]
    [InlineData("geodistance(13.361389, 38.115556, '15.087269 37.502669')", "166274.26")]
    [InlineData("geodistance('13.361389,38.115556', 15.087269, 37.502669)", "166274.26")]
    [InlineData("geodistance(0, 0, 0, 1)", "111226.3")]
    [InlineData("geodistance(@s, '1,1')", "nan")]
    [InlineData("timefmt(@time)", "2024-03-01T13:05:09Z")]
    [InlineData("timefmt(@time, '%a %B %e %-d %I%p %j %y %V %u %% %q')", "Fri March  1 1 01PM 061 24 09 5 % %q")]
    [InlineData("timefmt(1e18)", "(nil)")]
    [InlineData("parsetime('2024-03-01T13:05:09Z', '%FT%TZ') - @time", "0")]
    [InlineData("parsetime('Fri, 1 mar 24 1:05:09 pm', '%a, %d %b %y %r') - @time", "0")]
    [InlineData("parsetime('2024-13-01', '%F')", "(nil)")]
    [InlineData("format('%s %s %s', @time - minute(@time), @time - hour(@time), @time - day(@time))", "9 309 47109")]
    [InlineData("timefmt(month(@time - 86400))", "2024-02-01T00:00:00Z")]
    [InlineData("format('%s %s %s %s %s', year(@time), monthofyear(@time), dayofyear(@time), dayofmonth(@time), dayofweek(@time))", "2024 2 60 1 5")]
    [InlineData("year(-1)", "(nil)")]
    public void Functions_compute_what_those_of_Redis_do(string expression, string expected) => Assert.Equal(expected, Evaluate(expression));

    [Theory]
    [InlineData("@gone + 1", "Could not find the value for a parameter name, consider using EXISTS if applicable for gone")]
    [InlineData("@s * 2", "Could not convert value to a number")]
    [InlineData("@s < 2", "Error converting string to number")]
    [InlineData("to_number(@s)", "to_number: cannot convert string 'Hello, World'")]
    [InlineData("strlen(@n)", "Invalid type for argument 0 in function 'strlen'. Expected string")]
    [InlineData("format('%s')", "Not enough arguments for format")]
    [InlineData("format('%d', 1)", "Unknown format specifier passed")]
    [InlineData("format('%')", "Bad format string!")]
    public void A_row_that_does_not_fit_the_expression_fails(string expression, string error) => Assert.Equal(error, Evaluate(expression));

    [Theory]
    [InlineData("", "Syntax error at offset 0 near ''")]
    [InlineData("1 + * 2", "Syntax error at offset 4 near '*'")]
    [InlineData("(1 + 2", "Syntax error at offset 6 near ''")]
    [InlineData("1 < 2 < 3", "Syntax error at offset 6 near '<'")]
    [InlineData("@n = 1", "Syntax error at offset 3 near '='")]
    [InlineData("1 + price", "Syntax error at offset 4 near 'price': Unknown symbol 'price'")]
    [InlineData("sin(1)", "Syntax error at offset 0 near 'sin': Unknown function name 'sin'")]
    [InlineData("matched_terms()", "Syntax error at offset 0 near 'matched_terms': The function matched_terms is not supported")]
    [InlineData("abs(1, 2)", "Syntax error at offset 0 near 'abs': Function 'abs' expects 1 arguments, but got 2")]
    [InlineData("1 + 'open", "Syntax error at offset 4 near ''open': The string has no end")]
    [InlineData("$three", "No such parameter `three`")]
    public void A_wrong_expression_is_refused_with_the_position(string expression, string error) =>
        Assert.Equal(error, Assert.Throws<SearchException>(() => Evaluate(expression)).Message);

    [Theory]
    [InlineData("(")]
    [InlineData("!")]
    [InlineData("abs(")]
    [InlineData("2^")]
    public void Deep_nesting_is_refused(string opening) => Assert.EndsWith(
        "nested more than 64 levels deep", Assert.Throws<SearchException>(() => Evaluate(string.Concat(Enumerable.Repeat(opening, 15_000)))).Message);

    [Fact]
    public void A_long_chain_is_not_deep() => Assert.Equal("20000", Evaluate(string.Join('+', Enumerable.Repeat("1", 20_000))));

    [Fact]
    public void Strings_cannot_grow_without_bound()
    {
        // Each %c in the format string expands to 24 bytes.
        string dates = $"timefmt(0, '{string.Concat(Enumerable.Repeat("%c", 20_000))}')";

        Assert.Equal("480000", Evaluate($"strlen({dates})"));
        Assert.Equal("The expressions read or build more than 8388608 bytes for one row", Evaluate($"timefmt(0, {dates})"));
    }

    private static string Evaluate(string text)
    {
        AggregateRowExpression expression = ExpressionParser.Parse(
            text, name => Array.IndexOf(Names, name), new Dictionary<string, byte[]> { ["two"] = [(byte)'2'] });
        var evaluation = new RowExpressionContext();
        evaluation.Begin(Row);
        ExpressionValue result = expression.Evaluate(evaluation);
        return evaluation.Failure ?? Show(result);
    }

    private static string Show(ExpressionValue value)
    {
        ExpressionValueReader items = value.Items;
        return value.Kind switch
        {
            ExpressionValueKind.Null => "(nil)",
            ExpressionValueKind.List => $"[{string.Join('|', Enumerable.Range(0, (int)value.Number).Select(_ => Show(items.ReadItem())))}]",
            _ => Encoding.Latin1.GetString(value.Kind == ExpressionValueKind.Number ? SearchNumberFormat.ToBytes(value.Number) : value.Bytes),
        };
    }
}
