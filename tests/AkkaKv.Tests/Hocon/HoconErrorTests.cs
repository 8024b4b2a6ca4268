using AkkaKv.Hocon;

namespace AkkaKv.Tests.Hocon;

/// <summary>Invalid HOCON is refused with the position of the error.</summary>
public class HoconErrorTests
{
    [Theory]
    [InlineData("a {\n  b = 1\n", 1, 3)]
    [InlineData("a = 1\n}", 2, 1)]
    [InlineData("a = [1, 2\nb = 3", 2, 3)]
    [InlineData("a = [1, 2", 1, 5)]
    [InlineData("a = 1\nb 2\n", 2, 4)]
    [InlineData("a = 1\nb = \"open\nc = 3", 2, 5)]
    [InlineData("a = \"\"\"open", 1, 5)]
    [InlineData("a = 127.0.0.1:7000", 1, 14)]
    [InlineData("a = \"\\x\"", 1, 6)]
    [InlineData("a = ,", 1, 5)]
    [InlineData("a = 1,, b = 2", 1, 7)]
    [InlineData("\n  a = ${b", 2, 10)]
    [InlineData("a = $b", 1, 5)]
    [InlineData("a = x [1]", 1, 7)]
    [InlineData("x = 1\ny = ${nowhere.set}", 2, 5)]
    [InlineData("a = ${b}\nb = ${a}", 2, 5)]
    [InlineData("a.b : { a = ${a} }, a : ${?b}", 1, 13)]
    [InlineData("b = [1]\na = x ${b}", 2, 7)]
    [InlineData("= 1", 1, 1)]
    [InlineData("a = }", 1, 5)]
    [InlineData("[1, 2]", 1, 1)]
    [InlineData("include \"x\"", 1, 1)]
    public void The_error_names_line_and_column(string text, int line, int column)
    {
        var error = Assert.Throws<HoconException>(() => HoconParser.Parse(text));
        Assert.StartsWith($"Line {line}, column {column}: ", error.Message);
    }

    [Theory]
    [InlineData("a = ${b}, b = ${a}")]
    [InlineData("a = ${b}, b = ${c}, c = ${a}")]
    [InlineData("a = { b = ${a} }")]
    [InlineData("c = ${a.x}, a = ${b} { x = 1 }, b = ${a}")]
    public void A_value_that_refers_to_itself_is_reported_as_a_self_reference(string text) =>
        Assert.EndsWith("${a} refers to itself.", Assert.Throws<HoconException>(() => HoconParser.Parse(text)).Message);

    [Fact]
    public void The_rest_of_an_unquoted_password_is_not_shown() =>
        Assert.DoesNotContain("sesame", Assert.Throws<HoconException>(() => HoconParser.Parse("password = open,sesame")).Message);

    [Fact]
    public void Too_deep_nesting_is_an_error_and_does_not_crash_the_process()
    {
        const int Depth = 20_000;
        string[] texts =
        [
            string.Concat(Enumerable.Repeat("a {", Depth)),
            "a = " + new string('[', Depth),
            string.Join('.', Enumerable.Repeat("a", Depth)) + " = 1",
            string.Join('\n', Enumerable.Range(0, Depth).Select(number => $"a{number} = ${{a{number + 1}}}")),
        ];
        Assert.All(texts, text => Assert.Contains("more than", Assert.Throws<HoconException>(() => HoconParser.Parse(text)).Message));
    }
}
