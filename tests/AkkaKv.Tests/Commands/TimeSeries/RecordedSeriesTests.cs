using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Commands.TimeSeries;

/// <summary>Compares replies, dumps and files with those of the real module.</summary>
public sealed class RecordedSeriesTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_node_gives_the_recorded_replies(int protocol)
    {
        _node.Line($"HELLO {protocol}");
        Assert.All(RecordedSeries.Differences(protocol, _node.Do), Assert.Fail);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_router_of_three_shards_gives_the_recorded_replies(int protocol)
    {
        using var world = new RouterSimulation(shards: 3);
        var client = world.Connect();
        client.SendsArrays = true;
        client.Ask($"HELLO {protocol}");

        // The keys that rules link get a hash tag. The others stay on all shards.
        var differences = RecordedSeries.Differences(protocol, command =>
        {
            var isKeyed = command[0] is not ("TS.MGET" or "TS.MRANGE" or "TS.MREVRANGE" or "TS.QUERYINDEX");
            client.Send(string.Join(' ', command.Select((word, index) => isKeyed ? Tagged(word, index) : word)));
            return Untagged(client.Socket.FromRouter, client);
        });

        // The recording tries to link b and empty to a's series, which a cluster refuses earlier.
        Assert.Equal(2, differences.RemoveAll(line => line.StartsWith("TS.CREATERULE", StringComparison.Ordinal) && line.Contains("got -CROSSSLOT")));
        Assert.All(differences, Assert.Fail);
        Assert.All(Enumerable.Range(0, 3), shard => Assert.NotEqual("0", world[shard].Ask("DBSIZE")));

        static string Tagged(string word, int index) => word switch
        {
            _ when word.StartsWith("a:", StringComparison.Ordinal) => "{a}" + word[1..],
            "dup" or "renamed" when index <= 2 => "{counter}" + word,
            _ => word,
        };
    }

    [Fact]
    public void The_real_file_has_the_series_that_the_commands_build()
    {
        Replay();
        using var loaded = Load();
        var keys = _node.Do("KEYS", "*").Items.Select(key => key.Text).Where(key => key != "text").ToList();

        Assert.Equal(22, keys.Count(key => loaded.Line($"TYPE {key}") == "TSDB-TYPE"));
        Assert.Equal(_node.Line("TS.QUERYINDEX kind=(heat,wind,count)"), loaded.Line("TS.QUERYINDEX kind=(heat,wind,count)"));

        // After a deletion, Redis has counted the numbers of one bucket as NaN.
        Assert.Equal(["a:countnan"], keys.Where(key => Digest(_node, key) != Digest(loaded, key)));
    }

    [Fact]
    public void The_rules_of_the_real_file_continue_their_open_buckets()
    {
        Replay();
        using var loaded = Load();
        foreach (var node in (TestNode[])[_node, loaded])
        {
            node.Line("TS.MADD a 530 -8 a 540 nan a 700 1");
        }

        Assert.All(Enum.GetValues<Aggregator>().Skip(1).Select(AggregatorNames.Of), name =>
        {
            Assert.Matches(@"^\[\[\(integer\) 50[05], ", loaded.Line($"TS.RANGE a:{name} 500 + LATEST"));
            Assert.Equal(_node.Line($"TS.RANGE a:{name} 500 + LATEST"), loaded.Line($"TS.RANGE a:{name} 500 + LATEST"));
        });
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_series_without_rules_has_the_bytes_of_the_real_dump(string key)
    {
        const int FooterSize = 10;
        Replay();
        foreach (var rule in _node.Do("TS.INFO", key)[23].Items)
        {
            _node.Line($"TS.DELETERULE {key} {rule[0].Text}");
        }

        var real = RecordedSeries.Calls(2).Single(call => call.Command.SequenceEqual(["DUMP", key])).Reply.GetProperty("hex").GetString();
        var ours = DumpPayload.Create(_node.Store[0].Find(Encoding.ASCII.GetBytes(key)), compress: false);
        Assert.Equal(real![..^(2 * FooterSize)], Convert.ToHexStringLower(ours.Span[..^FooterSize]));
    }

    /// <summary>Removes the hash tags from the one reply that has arrived, and corrects the lengths of its strings.</summary>
    private static RespValue Untagged(List<byte> received, RouterClient client)
    {
        var text = Regex.Replace(Encoding.Latin1.GetString([.. received]), @"\$\d+\r\n\{(\w+)\}(.*)\r\n", match =>
        {
            var key = (match.Groups[1].Value == "a" ? "a" : "") + match.Groups[2].Value;
            return $"${key.Length}\r\n{key}\r\n";
        });
        received.Clear();
        received.AddRange(Encoding.Latin1.GetBytes(text));
        return Assert.Single(client.ReadValues());
    }

    private static string Digest(TestNode node, string key) => DataDigest.OfValue(node.Store[0].Find(Encoding.ASCII.GetBytes(key)));

    private static TestNode Load()
    {
        var node = new TestNode();
        var reader = new RdbReader(new RdbKeyspaceLoader(node.Store));
        reader.Feed(RecordedSeries.File);
        reader.Complete();
        return node;
    }

    private void Replay() => RecordedSeries.Calls(2).ForEach(call => _node.Do(call.Command));
}
