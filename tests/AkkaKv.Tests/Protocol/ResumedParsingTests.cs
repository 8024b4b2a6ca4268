using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Protocol;

public sealed class ResumedParsingTests
{
    private static readonly int[] Lengths = [0, 3, 100, 5_000, 20_000];

    [Fact]
    public void Requests_are_the_same_however_they_are_cut_and_whenever_the_client_logs_in()
    {
        var (random, refusals) = (new Random(1), 0);
        for (var round = 0; round < 1_000; round++)
        {
            var sent = Enumerable.Range(0, random.Next(1, 4)).Select(_ => DrawRequest(random)).ToList();
            var (bytes, parsed) = (Encoding.ASCII.GetBytes(string.Concat(sent)), new List<string>());
            var (parser, batch) = (new RequestParser { Unauthenticated = true }, new RequestBatch());
            for (var (start, end) = (0, 0); end < bytes.Length || parser.Unauthenticated || start < end; batch.Clear())
            {
                var wasAllThere = end == bytes.Length && !parser.Unauthenticated;
                end = Math.Min(bytes.Length, end + random.Next(1, 1 << random.Next(1, 16)));
                var status = parser.Parse(bytes, start, end, batch, out start);
                Assert.True(status == ParseStatus.Error ? parser is { Unauthenticated: true, IsErrorOfUnauthenticated: true } : !wasAllThere || start == end,
                    $"round {round}");
                refusals += status == ParseStatus.Error ? 1 : 0;
                parser.Unauthenticated &= random.Next(8) > 0;
                parsed.AddRange(Enumerable.Range(0, batch.Count)
                    .Select(index => Encode([.. Enumerable.Range(0, batch[index].Count).Select(i => Encoding.ASCII.GetString(batch[index][i]))])));
            }

            Assert.Equal(sent, parsed);
        }

        Assert.True(refusals > 100);
    }

    private static string DrawRequest(Random random) =>
        Encode([.. Enumerable.Range(0, random.Next(1, 13)).Select(index => new string((char)('a' + index), Lengths[random.Next(Lengths.Length)]))]);

    private static string Encode(string[] words) => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}";
}
