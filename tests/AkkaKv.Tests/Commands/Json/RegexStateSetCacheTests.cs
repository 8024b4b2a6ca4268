using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Modules.Json.Paths.Patterns;

namespace AkkaKv.Tests.Commands.Json;

public sealed class RegexStateSetCacheTests
{
    private const long Steps = 1L << 40;

    private readonly JsonPathStepBudget _budget = new();
    private readonly JsonPathRegexMatcher _matcher;

    public RegexStateSetCacheTests()
    {
        _matcher = new JsonPathRegexMatcher(_budget);
        _budget.BeginWithoutDocument(Steps);
    }

    [Theory]
    [InlineData("(a{1,100}){1,50}b", 'a')]
    [InlineData(@"(\pL{1,100}){1,50}b", 'é')]
    public void A_character_takes_half_a_step_once_its_transition_is_known(string pattern, char character) =>
        Assert.Equal(50_000, StepsOf(pattern, new string(character, 101_000)) - StepsOf(pattern, new string(character, 1_000)));

    [Fact]
    public void The_steps_of_a_command_do_not_depend_on_the_one_before()
    {
        string text = new Random(1).GetString("ab", 20_000);

        Assert.Equal(StepsOf("a[ab]{8}c", text), StepsOf("a[ab]{8}c", text));
    }

    [Fact]
    public void A_full_cache_takes_no_more_memory_and_still_finds_the_pattern()
    {
        RegexAutomatonState[] states = Compile("a[ab]{20}c");
        string text = new Random(2).GetString("ab", 200_000);
        (byte[] without, byte[] with) = (Encoding.UTF8.GetBytes($"{text}b{text[..20]}c"), Encoding.UTF8.GetBytes($"{text}a{text[..20]}c"));

        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.False(_matcher.IsMatch(1, states, without));
        Assert.True(_matcher.IsMatch(1, states, with));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 * 1024 * 1024);
    }

    [Fact]
    public void Patterns_that_share_the_cache_match_what_another_engine_matches()
    {
        string[] pieces = ["a", "b+", "é?", ".", "[^a]*", "(a|bé){1,3}", @"\b", @"\B", @"\A", @"\z", "(?m:^)", "(?m:$)", @"\s", "|"];
        var random = new Random(3);
        for (int number = 0; number < 400; number++)
        {
            string pattern = string.Concat(random.GetItems(pieces, random.Next(1, 6)));
            (RegexAutomatonState[] states, var expected) = (Compile(pattern), new Regex(pattern));
            for (int round = 0; round < 40; round++)
            {
                string text = random.GetString("aabé \n", random.Next(10));
                Assert.True(expected.IsMatch(text) == _matcher.IsMatch(number, states, Encoding.UTF8.GetBytes(text)), $"{pattern} on '{text}'");
            }
        }
    }

    private static RegexAutomatonState[] Compile(string pattern) => new JsonPathRegexCompiler(pattern, JsonPathLimits.PatternStatesMax).Compile()!;

    private long StepsOf(string pattern, string text)
    {
        _matcher.Reset();
        _budget.BeginWithoutDocument(Steps);
        Assert.False(_matcher.IsMatch(1, Compile(pattern), Encoding.UTF8.GetBytes(text)));
        return Steps - _budget.StepsLeft;
    }
}
