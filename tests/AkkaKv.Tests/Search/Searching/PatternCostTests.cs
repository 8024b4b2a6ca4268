using System.Text;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Text;

namespace AkkaKv.Tests.Search.Searching;

public sealed class PatternCostTests
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyz";

    [Fact]
    public void The_automaton_of_a_fuzzy_word_selects_what_a_plain_comparison_selects()
    {
        byte[][] pieces = [[(byte)'a'], [(byte)'b'], [.. "é"u8], [.. "è"u8], [0xC3], [0xA9]];
        var random = new Random(1);
        for (int round = 0; round < 20_000; round++)
        {
            string start = round % 10 == 0 ? new string('a', 57) : "";
            string word = start + random.GetString("abéè", random.Next(1, 7));
            var pattern = new TermPattern(TermPatternKind.Fuzzy, Encoding.UTF8.GetBytes(word), 1 + (round % 3));
            byte[] term = [.. Encoding.UTF8.GetBytes(start), .. random.GetItems(pieces, random.Next(8)).SelectMany(piece => piece)];
            FuzzyWordAutomaton automaton = FuzzyWordAutomaton.Of(pattern)!;

            Assert.Equal(TermMatcher.Matches(pattern, term), automaton.Matches(term, isStem: false, out _));
            Assert.Equal(TermMatcher.MatchesStem(pattern, term), automaton.Matches(term, isStem: true, out _));
        }
    }

    [Theory]
    [InlineData(Letters, 1, 2_500)]
    [InlineData("abéè", 1, 500)]
    [InlineData("abéè", 2, 4_000)]
    public void A_fuzzy_word_skips_the_words_whose_beginning_is_too_far_from_it(string letters, int edits, int visitsMax)
    {
        using StepwiseQueryFixture index = IndexOf(letters, out string[] words);
        TermIndex terms = index.Index.Inverted.Terms;
        foreach (string word in words[..10])
        {
            var pattern = new TermPattern(TermPatternKind.Fuzzy, Encoding.UTF8.GetBytes(word), edits);
            List<string> found = [];
            int visits = 0;

            StepwiseQueryFixture.Finish(new TermExpansion(TermKind.Word, 0, pattern).Run(terms, new QueryYieldCounter(), (term, isSelected) =>
            {
                visits++;
                if (isSelected)
                {
                    found.Add(Encoding.UTF8.GetString(terms.NameOf(term)[IndexTermEncoding.HeadLength..]));
                }

                return true;
            }));

            Assert.Equal(words.Where(other => TermMatcher.Matches(pattern, Encoding.UTF8.GetBytes(other))).Order(StringComparer.Ordinal), found);
            Assert.InRange(visits, 1, visitsMax);
        }
    }

    [Fact]
    public void Many_fuzzy_words_yield_to_other_requests_as_they_are_expanded()
    {
        using StepwiseQueryFixture index = IndexOf(Letters, out string[] words);
        int yields = 0;

        index.Answer(index.Parse(string.Join('|', words[..30].Select(word => $"%%%{word}%%%")), "NOCONTENT"), _ => yields++);

        Assert.InRange(yields, 1_000, 10_000);
    }

    [Fact]
    public void A_pattern_finds_a_word_that_is_added_to_a_candidate_after_its_expansion()
    {
        using StepwiseQueryFixture index = IndexOf(Letters, out string[] words);
        string query = $"%{words[0]}% | *nothing*";

        // The write comes while the second pattern is expanded.
        Assert.Equal(1, index.Answer(index.Parse(query, "NOCONTENT"), step =>
        {
            if (step == 20)
            {
                index.Write("HSET", "0", "t", words[0] + "x");
            }
        })[0].Integer);
    }

    [Fact]
    public void The_expansions_of_all_patterns_of_a_query_are_limited_together()
    {
        using StepwiseQueryFixture index = IndexOf(Letters, out _);
        string query = string.Join('|', Enumerable.Repeat("w'*'", 300));

        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(200, index.Answer(index.Parse(query, "LIMIT", "0", "0"))[0].Integer);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 24 * 1024 * 1024);
    }

    private static StepwiseQueryFixture IndexOf(string letters, out string[] words)
    {
        var random = new Random(2);
        var index = new StepwiseQueryFixture("SCHEMA t TEXT NOSTEM");
        words = [.. Enumerable.Range(0, 20_000).Select(_ => random.GetString(letters, 8)).Distinct()];
        foreach ((int key, string[] chunk) in words.Chunk(100).Index())
        {
            index.Write("HSET", $"{key}", "t", Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(string.Join(' ', chunk))));
        }

        return index;
    }
}
