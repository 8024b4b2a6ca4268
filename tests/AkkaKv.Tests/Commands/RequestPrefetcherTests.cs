using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Prefetching for pipelined requests must not change their results.</summary>
public sealed class RequestPrefetcherTests : IDisposable
{
    private const int Elements = 4_000;

    private readonly TestNode _plain = new();
    private readonly TestNode _looking = new();

    public void Dispose()
    {
        _plain.Dispose();
        _looking.Dispose();
    }

    /// <summary>Sample pipelines of blank-separated requests; # is replaced by the number of the request.</summary>
    public static TheoryData<string[]> Pipelines => new()
    {
        { ["SPOP set"] },
        { ["SRANDMEMBER set"] },
        { ["SADD set new:#"] },
        { ["SREM set e:#", "SISMEMBER set e:#"] },
        { ["HSET hash f:# changed"] },
        { ["HGET hash f:#"] },
        { ["HDEL hash f:#", "HDEL hash f:#", "GET hash"] },
        { ["ZADD zset # e:#"] },
        { ["ZPOPMIN zset", "ZPOPMIN zset", "ZPOPMAX zset", "ZPOPMAX zset"] },
        { ["ZREM zset e:#", "PING", "ZSCORE zset e:1"] },
        { ["SPOP hash", "SPOP hash", "ZPOPMIN set", "ZPOPMIN set", "HGET zset a", "HGET zset b"] },
        { ["SADD", "SADD", "SADD set", "SADD set", "ZADD zset", "ZADD zset", "SPOP none", "SPOP none"] },
    };

    [Theory]
    [MemberData(nameof(Pipelines))]
    public void Prefetching_does_not_change_the_replies(string[] requests)
    {
        var plain = Run(_plain, requests, looksAhead: false);
        Assert.Equal(plain, Run(_looking, requests, looksAhead: true));
        Assert.Equal(_plain.Propagated, _looking.Propagated);
    }

    [Fact]
    public void A_command_with_a_prefetch_hint_has_its_key_first()
    {
        foreach (CommandRow row in CommandTable.Default.Rows.Where(row => row.Touches != TouchedElements.Unknown))
        {
            Assert.Equal(new KeyStartAtPosition(1), row.Keys.Single().Begin);
        }
    }

    private static string Run(TestNode node, string[] requests, bool looksAhead)
    {
        var numbers = Enumerable.Range(0, Elements);
        node.Do(["SADD", "set", .. numbers.Select(i => $"e:{i}")]);
        node.Do(["HSET", "hash", .. numbers.SelectMany(i => (string[])[$"f:{i}", "value"])]);
        node.Do(["ZADD", "zset", .. numbers.SelectMany(i => (string[])[$"{i % 100}", $"e:{i}"])]);
        node.Replication.DropPropagated();

        var output = new OutputBuffer();
        for (int i = 0; i < 200; i++)
        {
            // Each request is repeated several times in a row, as in real pipelines.
            string[] words = requests[i / 10 % requests.Length].Replace("#", $"{i * 7}", StringComparison.Ordinal).Split(' ');
            RequestWriter.WriteHeader(output, words.Length);
            foreach (string word in words)
            {
                RequestWriter.WriteArgument(output, Encoding.ASCII.GetBytes(word));
            }
        }

        byte[] bytes = output.ToArray();
        var batch = new RequestBatch();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        int lookAheadAt = 0;
        for (int i = 0; i < batch.Count; i++)
        {
            if (looksAhead && i == lookAheadAt)
            {
                lookAheadAt = node.Engine.LookAhead(node.Client.Session, batch, i);
                Assert.InRange(lookAheadAt, i + 1, batch.Count);
            }

            node.Engine.Execute(node.Client.Session, batch[i], node.NowMs);
        }

        return string.Join('\n', node.Client.ReceivedText());
    }
}
