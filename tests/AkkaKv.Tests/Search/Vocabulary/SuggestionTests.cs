using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Search.Vocabulary;

public sealed class SuggestionTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_dump_of_the_real_module_is_restored()
    {
        byte[] dump = Convert.FromHexString(
            "0781b6b89eb72a5ed001020405047465610004000000000000f03f050100050774656163757000040000000000001440050100050854656120706f740004000000000000f03f"
            + "0503703100050554c3bc720004000000000000f03f050100000e00a36dbc9dd991474c");
        Assert.True(DumpPayload.TryLoad(dump, _node.Store[0], "s"u8));
        Assert.Equal("[teacup nil tea nil Tea pot p1]", Ask("FT.SUGGET s te WITHPAYLOADS"));
    }

    [Fact]
    public void Random_changes_give_the_completions_of_a_plain_list()
    {
        var (random, scores) = (new Random(1), new Dictionary<string, int>());
        for (int step = 0; step < 4_000; step++)
        {
            string text = Draw(random.Next(1, 7));
            if (random.Next(step < 3_000 ? 5 : 1) == 0)
            {
                Assert.Equal(scores.Remove(text) ? "1" : "0", Ask($"FT.SUGDEL s {text}"));
            }
            else
            {
                scores[text] = scores.GetValueOrDefault(text) + (step % 9);
                Assert.Equal($"{scores.Count}", Ask($"FT.SUGADD s {text} {step % 9} INCR PAYLOAD {new string('p', 1 + (step % 97 == 0 ? 5_000 : 0))}"));
            }

            if (step % 20 == 0)
            {
                string prefix = Draw(random.Next(1, 4)).ToLowerInvariant();
                IEnumerable<string> best = scores.Where(one => one.Key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
                    .OrderByDescending(one => (float)((one.Key == prefix ? int.MaxValue : one.Value) / Math.Sqrt(1 + one.Key.Length - prefix.Length)))
                    .ThenBy(one => one.Key.ToLowerInvariant(), StringComparer.Ordinal).ThenBy(one => one.Key, StringComparer.Ordinal).Select(one => one.Key);
                Assert.Equal($"[{string.Join(' ', best.Take(5))}]", Ask($"FT.SUGGET s {prefix}"));

                // A text that differs from a long prefix only in its first letter must survive the skipping of hopeless ones.
                prefix = Draw(6).ToLowerInvariant();
                Assert.Empty(scores.Keys.Where(one => one[1..].Equals(prefix[1..], StringComparison.OrdinalIgnoreCase))
                    .Except(_node.Do("FT.SUGGET", "s", prefix, "FUZZY", "MAX", "9999").Items.Select(item => item.Text)));
            }
        }

        string Draw(int length) => random.GetString("abcB", length);
    }

    [Fact]
    public void The_last_deletion_removes_the_key_and_a_change_keeps_the_payload()
    {
        Ask("FT.SUGADD s word 1 PAYLOAD p");
        Ask("FT.SUGADD s word 50");
        Ask("FT.SUGADD s work 1");
        Assert.Equal("[word p]", Ask("FT.SUGGET s wo TRIM WITHPAYLOADS"));
        Assert.Equal("2", Ask($"FT.SUGADD s {new string('x', 256)} 1"));
        Assert.Equal(["1", "1", "0"], [Ask("FT.SUGDEL s word"), Ask("FT.SUGDEL s work"), Ask("EXISTS s")]);
    }

    [Theory]
    [InlineData("FT.SUGADD s word many", "ERR invalid score")]
    [InlineData("FT.SUGADD s word -inf INCR", "ERR invalid score")]
    [InlineData("FT.SUGADD s word 1 MORE", "Unknown argument `MORE`")]
    [InlineData("FT.SUGADD s word 1 PAYLOAD", "Invalid payload")]
    [InlineData("FT.SUGGET s w MAX 0", "MAX: ")]
    [InlineData("FT.SUGGET s w MORE", "Unrecognized argument: MORE")]
    [InlineData("FT.SUGLEN text", "WRONGTYPE")]
    public void Bad_input_is_refused(string line, string error)
    {
        Ask("SET text 1");
        Ask("FT.SUGADD s word inf");
        Assert.StartsWith(error, Ask(line));
    }

    [Fact]
    public void Only_this_release_is_sent_suggestions()
    {
        Ask("FT.SUGADD s word 1");
        PostRedis70ValueFeature feature = ReceiverFormatCapabilities.FeatureOf(_node.Store[0].Find("s"u8));
        Assert.Equal([ReceiverFormatSupport.Current], Enum.GetValues<ReceiverFormatSupport>().Where(receiver => receiver.Supports(feature)));
    }

    private string Ask(string line) => NodeAndShards.Show(_node.Do(line.Split(' ')));
}
