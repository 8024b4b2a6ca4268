using System.Text;
using AkkaKv.Commands.Handlers.Strings;

namespace AkkaKv.Tests.Commands.Strings;

public class LongestCommonSubsequenceTests
{
    [Fact]
    public void The_example_of_the_manual_gives_its_text_and_runs()
    {
        byte[] first = "ohmytext"u8.ToArray();
        byte[] second = "mynewtext"u8.ToArray();
        LongestCommonSubsequence lcs = new(first, second);

        Assert.Equal(6, lcs.Length);
        Assert.Equal("mytext", Encoding.ASCII.GetString(lcs.Text(first, second)));
        Assert.Equal([new LcsMatchRange(4, 7, 5, 8), new LcsMatchRange(2, 3, 0, 1)], lcs.Runs(first, second, 0));
        Assert.Equal([new LcsMatchRange(4, 7, 5, 8)], lcs.Runs(first, second, 4));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("abc", "")]
    [InlineData("", "abc")]
    [InlineData("abc", "xyz")]
    public void Strings_with_nothing_in_common_have_an_empty_subsequence(string first, string second)
    {
        byte[] a = Encoding.ASCII.GetBytes(first);
        byte[] b = Encoding.ASCII.GetBytes(second);
        LongestCommonSubsequence lcs = new(a, b);
        Assert.Equal(0, lcs.Length);
        Assert.Empty(lcs.Text(a, b));
        Assert.Empty(lcs.Runs(a, b, 0));
    }

    [Fact]
    public void The_concatenated_runs_equal_the_subsequence()
    {
        Random random = new(41);
        for (int round = 0; round < 200; round++)
        {
            byte[] a = RandomText(random);
            byte[] b = RandomText(random);
            LongestCommonSubsequence lcs = new(a, b);
            List<LcsMatchRange> runs = lcs.Runs(a, b, 0);
            byte[] joined = runs.AsEnumerable().Reverse().SelectMany(run => a[run.FirstStart..(run.FirstEnd + 1)]).ToArray();
            Assert.Equal(lcs.Text(a, b), joined);
            Assert.All(runs, run => Assert.Equal(a[run.FirstStart..(run.FirstEnd + 1)], b[run.SecondStart..(run.SecondEnd + 1)]));
        }
    }

    [Fact]
    public void The_matches_are_those_of_a_plain_table_of_lengths()
    {
        Random random = new(42);
        int[] lengths = [1, 2, 63, 64, 65, 127, 128, 129, 301];
        for (int round = 0; round < 400; round++)
        {
            int letters = random.Next(1, round % 2 == 0 ? 5 : 257);
            byte[] Draw() => [.. Enumerable.Range(0, lengths[random.Next(lengths.Length)]).Select(_ => (byte)random.Next(letters))];
            (byte[] a, byte[] b) = (Draw(), Draw());
            List<(int, int)> expected = PlainMatches(a, b);
            LongestCommonSubsequence lcs = new(a, b);
            Assert.Equal(expected.Count, lcs.Length);
            Assert.Equal(expected, lcs.Runs(a, b, 0).SelectMany(run => Enumerable.Range(0, run.Length).Select(i => (run.FirstEnd - i, run.SecondEnd - i))));
        }
    }

    private static List<(int, int)> PlainMatches(byte[] a, byte[] b)
    {
        int[,] table = new int[a.Length + 1, b.Length + 1];
        for (int i = 1; i <= a.Length; i++)
        {
            for (int j = 1; j <= b.Length; j++)
            {
                table[i, j] = a[i - 1] == b[j - 1] ? table[i - 1, j - 1] + 1 : Math.Max(table[i - 1, j], table[i, j - 1]);
            }
        }

        List<(int, int)> matches = [];
        for (int i = a.Length, j = b.Length; i > 0 && j > 0;)
        {
            if (a[i - 1] == b[j - 1])
            {
                matches.Add((--i, --j));
            }
            else
            {
                (i, j) = table[i - 1, j] > table[i, j - 1] ? (i - 1, j) : (i, j - 1);
            }
        }

        return matches;
    }

    private static byte[] RandomText(Random random)
    {
        byte[] text = new byte[random.Next(30)];
        for (int i = 0; i < text.Length; i++)
        {
            text[i] = (byte)('a' + random.Next(3));
        }

        return text;
    }
}
