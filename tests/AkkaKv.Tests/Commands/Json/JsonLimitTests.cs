using System.Text;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Tests.Commands.Json;

public sealed class JsonLimitTests : JsonCommandTestBase
{
    private const string TooManySteps = "ERR the path takes too many steps";

    [Fact]
    public void A_path_may_be_neither_too_long_nor_too_deep()
    {
        Given("[1]");
        string Grouped(int depth) => $"$[?{new string('(', depth)}@{new string(')', depth)}]";
        string Filtered(int depth) => $"${Repeated("[?$", depth)}{new string(']', depth)}";
        Assert.Equal("[]", Get("$." + new string('a', JsonPathLimits.LengthMax - 2)));
        Assert.EndsWith("the path is too long.", Get("$." + new string('a', JsonPathLimits.LengthMax - 1)));
        Assert.Equal("[1]", Get(Grouped(JsonPathLimits.ParenthesesMax)));
        Assert.EndsWith("parentheses are nested too deeply.", Get(Grouped(100_000)));
        Assert.Equal("[1]", Get(Filtered(JsonPathLimits.FilterNestingMax)));
        Assert.EndsWith("filters are nested too deeply.", Get(Filtered(JsonPathLimits.FilterNestingMax + 1)));
        Assert.Equal("[1]", Get($"$[?{Repeated("@==0", 30_000, "||")}||@==1]"));
    }

    [Fact]
    public void A_path_with_too_many_matches_is_refused()
    {
        Given(Nested(JsonLimits.DepthMax));
        AssertRefused("ERR the path has too many matches", "JSON.DEL", "j", "$..*..*..*..*..*");
        AssertRefused("ERR the path has too many matches", "JSON.MGET", "none", "j", "$..*..*..*..*..*");
    }

    [Theory]
    [InlineData("$..*", JsonPathFailure.None)]
    [InlineData("$..[?@==0||@==1]", JsonPathFailure.None)]
    [InlineData("$..[?$..x]", JsonPathFailure.TooManySteps)]
    [InlineData("$[?$[-1]]", JsonPathFailure.TooManySteps)]
    public void The_step_limit_grows_beyond_its_base_in_proportion_to_the_document_size(string text, JsonPathFailure failure)
    {
        Given($"[{Repeated("0", 1000, ",")}]");
        var (path, evaluator) = (new JsonPath(), new JsonPathEvaluator());
        Assert.True(path.TryParse(Encoding.UTF8.GetBytes(text)));
        evaluator.Begin(Node.Store[0].ReadJson(Node.Store[0].Find("j"u8)));
        Assert.True(evaluator.TrySpend(JsonPathLimits.StepsBase));
        Assert.Equal(failure == JsonPathFailure.None, evaluator.TrySelect(path, withLocations: true));
        Assert.Equal(failure, evaluator.Failure);
    }

    [Fact]
    public void A_large_document_allows_as_many_matches_as_it_has_values()
    {
        Given($"{new string('[', 40)}{Repeated("0", 25_000, ",")}{new string(']', 40)}");
        Assert.Equal("(integer) 25000", Ask("JSON.DEL", "j", $"${Repeated(".*", 40)}"));
        Assert.Equal(Nested(40), Document);
    }

    [Fact]
    public void A_regular_expression_does_not_backtrack_and_is_limited()
    {
        Given($"[`{new string('a', 1000)}b`,`{Repeated("\u00c3\u00a9", 10_000)}`]");
        Assert.Equal("[]", Get("$[?@=~'^(a+)+$']"));
        Assert.Equal("[]", Get("$[?@=~'(a{1,20}){20}c']"));
        Assert.Equal("[]", Get($"$[?@=~'[^\\\\w{new string('x', 2000)}]']"));
        Assert.StartsWith(TooManySteps, Get($"$[?@=~'[\\\\w{new string('x', 2000)}]{{9000}}!']"));
        Assert.Equal("ERR the regular expression is too large", Get("$[?@=~'((a|b){100}){100}']"));
        Assert.Equal("ERR the regular expression is too large", Get($"$[?@=~'{new string('a', JsonPathLimits.PatternLengthMax + 1)}']"));
    }

    [Fact]
    public void Commands_from_the_master_are_exempt_from_the_work_limits()
    {
        Given($"[`{new string('a', 10)}b`,1]");
        string[] request = ["JSON.DEL", "j", "$[?@=~'c{30000}|b']"];
        AssertRefused("ERR the regular expression is too large", request);
        ConnectMaster().DoMany(request);
        Assert.Equal("[1]", Document);
    }

    [Theory]
    [InlineData("JSON.SET")]
    [InlineData("JSON.MSET")]
    [InlineData("JSON.MERGE")]
    [InlineData("JSON.ARRAPPEND")]
    public void A_value_is_not_copied_to_more_matches_than_maxmemory_has_room_for(string command)
    {
        Given($"[{Repeated("[]", 1000, ",")}]");
        Assert.Equal("OK", Line("CONFIG SET maxmemory 4mb"));
        AssertRefused("OOM", command, "j", "$[*]", $"`{new string('a', 10_000)}`");
        Assert.DoesNotContain("(error)", Ask(command, "j", "$[*]", "`a`"), StringComparison.Ordinal);
    }

    [Fact]
    public void An_MSET_with_a_path_that_has_no_parent_sets_nothing_unless_the_master_sends_it()
    {
        Given("{`a`:1}");
        string[] request = ["JSON.MSET", "j", "$.a", "5", "j", "$.x.y", "1"];
        AssertRefused("ERR a path leads into a value that is missing", request);
        ConnectMaster().DoMany(request);
        Assert.Equal("{`a`:5}", Document);
    }

    [Fact]
    public void A_short_request_cannot_cause_a_huge_reply()
    {
        const string TooLarge = "(error) ERR the reply is too large for a document of this size";
        string often = $"$[{Repeated("0", 1000, ",")}]";
        Given($"[`{new string('x', 100_000)}`]");
        Assert.Equal(TooLarge, Ask("JSON.GET", "j", often));
        Assert.Equal(TooLarge, Ask("JSON.RESP", "j", often));
        Given(Nested(100));
        Assert.Equal(TooLarge, Ask("JSON.GET", "j", "INDENT", new string(' ', 10_000)));
    }

    [Theory]
    [InlineData("JSON.SET j $..a {0}", 2)]
    [InlineData("JSON.SET j $.b.c {0}", 2)]
    [InlineData("JSON.MERGE j $..a {0}", 2)]
    [InlineData("JSON.MSET j $.a 1 j $.b.a {0}", 2)]
    [InlineData("JSON.ARRAPPEND j $..a 1 {0}", 3)]
    [InlineData("JSON.ARRINSERT j $..a 0 {0}", 3)]
    public void A_write_that_is_too_deep_for_one_match_changes_none(string request, int level)
    {
        Given("{`a`:[],`b`:{`a`:[]}}");
        AssertRefused("ERR recursion limit exceeded", request.Replace("{0}", Nested(JsonLimits.DepthMax - level + 1), StringComparison.Ordinal).Split(' '));
        Assert.DoesNotContain("error", Line(request.Replace("{0}", Nested(JsonLimits.DepthMax - level), StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Equal("OK", Ask("JSON.SET", "copy", "$", Document));
    }

    [Theory]
    [InlineData("JSON.SET j $.*")]
    [InlineData("JSON.MERGE j $.*")]
    [InlineData("JSON.MSET j $[0] 1 j $.*")]
    [InlineData("JSON.STRAPPEND j $.*")]
    [InlineData("JSON.ARRAPPEND j $.*")]
    public void A_write_that_is_too_large_with_all_its_matches_changes_none(string request)
    {
        Given($"[{Repeated("``,[]", 6000, ",")}]");
        AssertRefused("ERR " + JsonLimits.TooLarge, [.. request.Split(' '), $"`{new string('x', 100_000)}`"]);
    }
}
