using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;

namespace AkkaKv.Tests.Commands;

/// <summary>CLUSTER SLOT-STATS. The key hello is in slot 866.</summary>
public sealed class SlotStatsTests : IDisposable
{
    private const string SetHello = "*3\r\n$3\r\nSET\r\n$5\r\nhello\r\n$1\r\n1\r\n";

    private readonly TestNode _node = SlotMoveFixture.NodeOf("a", SlotMoveFixture.First);

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("no", "no", "key-count")]
    [InlineData("mem no cpu", "cpu mem", "key-count memory-bytes cpu-usec")]
    [InlineData("net cpu mem", "yes", "key-count memory-bytes cpu-usec network-bytes-in network-bytes-out")]
    public void The_setting_chooses_the_metrics(string value, string shown, string metrics)
    {
        Enable(value);

        Assert.Equal(shown, _node.Do("CONFIG", "GET", "cluster-slot-stats-enabled")[1].Text);
        Assert.Equal(metrics, string.Join(' ', Stats().Keys));
    }

    [Fact]
    public void Traffic_is_counted_once_in_transactions_and_scripts_until_it_is_reset()
    {
        Enable("net");
        Array.ForEach(["SET hello 1", "MULTI", "SET hello 1", "EXEC"], line => _node.Line(line));
        Assert.Equal(2 * SetHello.Length, Stats()["network-bytes-in"]);
        Assert.Equal(2 * "+OK\r\n".Length, Stats()["network-bytes-out"]);

        _node.Line("CONFIG RESETSTAT");
        _node.Do("EVAL", "redis.call('GET', KEYS[1]) return 1", "1", "hello");

        Assert.Equal(":1\r\n".Length, Stats()["network-bytes-out"]);
    }

    [Fact]
    public void The_statistics_of_a_slot_that_moves_back_start_at_zero()
    {
        Enable("net");
        _node.Line("GET hello");
        _node.Learn(SlotMoveFixture.Begun, SlotMoveFixture.Completed);
        Assert.Empty(_node.Do("CLUSTER", "SLOT-STATS", "SLOTSRANGE", "866", "866").Items);

        _node.Learn(SlotMoveFixture.Completed.With(SlotMoveFixture.Move.Slots, "a"));

        Assert.Equal(0, Stats()["network-bytes-in"]);
    }

    [Fact]
    public void The_memory_of_many_keys_is_measured_between_requests()
    {
        Enable("mem");
        _node.Line("SET hello 1");
        long one = Stats()["memory-bytes"];
        _node.Do(["MSET", .. Enumerable.Range(0, 10_001).SelectMany(number => (string[])[$"{{hello}}{number}", "1"])]);
        TestClient asking = _node.Connect();

        Assert.Empty(asking.DoMany("CLUSTER", "SLOT-STATS", "ORDERBY", "memory-bytes", "LIMIT", "1"));
        Assert.Equal("\"1\"", _node.Line("GET hello"));
        _node.Advance(100);

        Assert.Contains("866", Assert.Single(asking.ReceivedText()));
        Assert.InRange(Stats()["memory-bytes"], 10_000 * one, 30_000 * one);
    }

    private void Enable(string metrics) => Assert.Equal("OK", _node.Ask("CONFIG", "SET", "cluster-slot-stats-enabled", metrics));

    private Dictionary<string, long> Stats()
    {
        RespValue metrics = _node.Do("CLUSTER", "SLOT-STATS", "SLOTSRANGE", "866", "866")[0][1];
        return metrics.Items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Integer);
    }
}
