using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Modules.Json.Paths.Patterns;

namespace AkkaKv.Tests.Commands.Json;

public sealed class JsonPatternTests
{
    private static readonly string[] Atoms = ["a", "b", "A", ".", " ", "[ab]", "[^a]", "[a-c1]", @"\d", @"\W", @"[\s\d]", @"\n", @"\."];
    private static readonly string[] Anchors = [@"\A", @"\z", "^", "(?m:^)", "(?m:$)", @"\b", @"\B"];
    private static readonly string[] Quantifiers = ["", "", "", "*", "+", "?", "*?", "{2}", "{0}", "{0,2}", "{1,3}", "{2,}"];

    private readonly JsonPathStepBudget _budget = new();

    [Theory]
    [InlineData("", "", true)]
    [InlineData("^.$", "😀", true)]
    [InlineData(@"^\w\p{Lu}\PL\x{e9}\u00e9$", "éÉ1éé", true)]
    [InlineData("(?i)^é$", "É", true)]
    [InlineData("(?i)[^a]", "A", false)]
    [InlineData("(a(?i)b)c", "aBC", false)]
    [InlineData("^[]a-]+$", "]-a", true)]
    [InlineData("^[[:^alpha:][x-z]]+$", "1y", true)]
    [InlineData("(?x) a b + # comment\n c", "abbc", true)]
    [InlineData("(){2000000000}a", "a", true)]
    [InlineData("a(?=b)", "ab", false)]
    [InlineData("*a", "a", false)]
    [InlineData("a)", "a)", false)]
    [InlineData("[a", "[a", false)]
    [InlineData("[b-a]|a", "a", false)]
    [InlineData("a{2,1}|a", "a", false)]
    [InlineData("a\\", "a\\", false)]
    public void Patterns_have_the_syntax_of_RedisJSON_and_invalid_ones_match_nothing(string pattern, string text, bool isMatch)
    {
        _budget.Begin(default, isLimited: true);
        Assert.Equal(isMatch, new RegexPatternCache(_budget).IsMatch(Encoding.UTF8.GetBytes(text), Encoding.UTF8.GetBytes(pattern)));
        Assert.Equal(JsonPathFailure.None, _budget.Failure);
    }

    [Fact]
    public void Random_patterns_match_where_those_of_dotnet_do()
    {
        var random = new Random(1);
        var cache = new RegexPatternCache(_budget);
        _budget.Begin(default, isLimited: false);
        int matches = 0;
        for (int round = 0; round < 1000; round++)
        {
            string pattern = Alternatives(random, depth: 1);
            var reference = new Regex(pattern);
            for (int i = 0; i < 10; i++)
            {
                string text = new(random.GetItems<char>("aabbAc1 .\n", random.Next(7)));
                bool expected = reference.IsMatch(text);
                Assert.Equal((pattern, text, expected), (pattern, text, cache.IsMatch(Encoding.UTF8.GetBytes(text), Encoding.UTF8.GetBytes(pattern))));
                matches += expected ? 1 : 0;
            }
        }

        Assert.InRange(matches, 2000, 8000);
    }

    private static string Alternatives(Random random, int depth) =>
        string.Join(
            '|', Enumerable.Range(0, random.Next(1, 3)).Select(_ => string.Concat(Enumerable.Range(0, random.Next(1, 5)).Select(_ => Piece(random, depth)))));

    private static string Piece(Random random, int depth)
    {
        string Pick(string[] choices) => choices[random.Next(choices.Length)];
        return random.Next(8) switch
        {
            0 => Pick(Anchors),
            1 or 2 when depth > 0 => $"({Pick(["", "?:", "?i:", "?s:"])}{Alternatives(random, depth - 1)}){Pick(Quantifiers)}",
            _ => Pick(Atoms) + Pick(Quantifiers),
        };
    }
}
