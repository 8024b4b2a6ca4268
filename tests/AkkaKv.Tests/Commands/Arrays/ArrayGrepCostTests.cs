using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Arrays;

/// <summary>All predicates of an ARGREP share one limit of steps, and its shortcuts must not change a reply.</summary>
public sealed class ArrayGrepCostTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("GLOB", "*[b]#*")]
    [InlineData("RE", "a+b#")]
    [InlineData("MATCH", "aaaaaaaaaab#a")]
    public void Many_predicates_get_no_more_steps_than_a_few(string kind, string pattern)
    {
        _node.Do(["ARSET", "k", "0", .. Enumerable.Repeat(new string('a', 1_000), 1_000)]);

        Assert.StartsWith("(error) ERR the patterns take too many steps", Grep(250, kind, pattern));
        Assert.Equal("[]", Grep(3, kind, pattern));
    }

    [Theory]
    [InlineData("GLOB", "*b#*")]
    [InlineData("GLOB", "b#*")]
    [InlineData("GLOB", "*b#")]
    [InlineData("MATCH", "ab#")]
    public void Plain_texts_take_less_than_a_step_for_each_byte(string kind, string pattern)
    {
        _node.Do(["ARSET", "k", "0", .. Enumerable.Repeat(new string('a', 1_000), 1_000)]);

        Assert.Equal("[]", Grep(250, kind, pattern));
    }

    [Fact]
    public void Twenty_expressions_search_a_large_array()
    {
        _node.Do(["ARSET", "k", "0", .. Enumerable.Repeat(new string('a', 1_000), 6_000)]);

        Assert.Equal("[]", Grep(20, "RE", "error.*u#"));
    }

    [Fact]
    public void Three_globs_with_sets_search_a_large_array()
    {
        _node.Do(["ARSET", "k", "0", .. Enumerable.Repeat(new string('a', 1_000), 6_000)]);

        Assert.Equal("[]", Grep(3, "GLOB", "*[0-#]*"));
    }

    [Fact]
    public void A_part_that_nearly_matches_everywhere_is_found_in_linear_time()
    {
        string part = $"{new string('a', 2_000)}b{new string('a', 2_000)}";
        _node.Do("ARSET", "k", "0", new string('A', 1_000_000), new string('A', 1_000_000) + part);

        Assert.Equal("[(integer) 1]", _node.Ask("ARGREP", "k", "-", "+", "MATCH", part, "NOCASE"));
    }

    [Fact]
    public void Globs_find_the_same_values_as_the_general_matcher()
    {
        var random = new Random(1);
        string[] values = [.. Enumerable.Range(0, 120).Select(index => random.GetString("aAb[{", index % 2 == 0 ? index / 2 : index % 5))];
        _node.Do(["ARSET", "k", "0", .. values]);
        for (int round = 0; round < 3_000; round++)
        {
            (string pattern, bool ignoresCase) = (random.GetString("***aaAbB{?[]\\", random.Next(7)), round % 2 == 0);
            Assert.Equal(
                Enumerable.Range(0, values.Length)
                    .Where(index => GlobPattern.IsMatch(Encoding.ASCII.GetBytes(pattern), Encoding.ASCII.GetBytes(values[index]), ignoresCase)),
                _node.Do("ARGREP", "k", "-", "+", "GLOB", pattern, ignoresCase ? "NOCASE" : "OR").Items.Select(index => (int)index.Integer));
        }
    }

    private string Grep(int count, string kind, string pattern) => _node.Ask(
    [
        "ARGREP", "k", "-", "+", "NOCASE",
        .. Enumerable.Range(0, count).SelectMany(index => new[] { kind, pattern.Replace("#", $"{index}", StringComparison.Ordinal) }),
    ]);
}
