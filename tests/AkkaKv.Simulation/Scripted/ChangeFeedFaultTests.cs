using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;
using AkkaKv.Simulation.Workloads.Scenarios;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A consumer group gets each change and expiry once and in order, while masters are killed and slots move, the stream's among them.</summary>
public sealed class ChangeFeedFaultTests : CatalogTestBase
{
    private const string Stream = "changes";
    private const int Writers = 4;
    private const int PipelineLength = 8;

    private readonly ITestOutputHelper _output;
    private readonly FedCounters _counters = new(count: 200);
    private readonly SimulationRandom _random = new(1);

    /// <summary>The events that are still due for each key with an expiry.</summary>
    private readonly Dictionary<string, Queue<string>> _sessions = [];
    private long _received;
    private long _expiries;
    private int _activeWriters;
    private long _pauseMs;
    private bool _isStopping;

    public ChangeFeedFaultTests(ITestOutputHelper output)
        : base(output) => _output = output;

    [Fact]
    [Trait("Suite", "Core")]
    public void Changes_and_expiries_arrive_once_through_a_few_kills_and_moves() => Run(changes: 4_000, faults: 4);

    [Fact]
    [Trait("Suite", "Long")]
    public void A_hundred_thousand_changes_and_expiries_arrive_once_through_twenty_kills_and_twenty_moves() => Run(changes: 100_000, faults: 20);

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(0)]
    [InlineData(1)]
    public void A_feed_stays_exact_under_random_faults(ulong number)
    {
        var outcome = ClusterSimulationRun.Run(FeedWorlds.FirstSeed + number, TraceLevel.None);
        Assert.True(outcome.Violation is null, outcome.Describe());
    }

    private void Run(int changes, int faults)
    {
        StartWithCatalog(TwoShards with { Shards = 3 });
        Order(Router, $"FEED ADD {Stream} PREFIX fed: VALUES 100", $"XGROUP CREATE {Stream} readers 0 MKSTREAM");
        Read(Connect(Router));
        for (_activeWriters = 0; _activeWriters < Writers; _activeWriters++)
        {
            Write(Connect(Router));
        }

        for (var fault = 1; fault <= faults; fault++)
        {
            // The writers are fast when a fault begins, and slow while the cluster recovers.
            _pauseMs = 4;
            Await("further changes", () => _received >= (long)changes * fault / faults);
            MoveSlots(fault % 2 == 0 ? KeySlot.Of("changes"u8) : (int)_random.Between(0, KeySlot.Count - 1));
            var master = MasterOf($"shard{1 + (fault % 3)}");
            Kill(master);
            _pauseMs = 200;
            World.Run(_random.Between(100, 4_000));
            Restart(master);
            AwaitOrder();
        }

        _isStopping = true;
        Await("the last entries", () => _activeWriters == 0 && _sessions.Count == 0);
        World.Run(2_000);
        Assert.All(_counters.Keys, key => _counters.CheckFinal(key, Call(Router, "GET", key)));
        Assert.Equal(_received, Call(Router, "XLEN", Stream).Integer);
        Assert.All(World.DataHosts, node => Assert.Equal("0", Info(node, "feeds", "feed_waiting_entries")));
        _output.WriteLine($"{_received} entries, of which {_expiries} are expiries");
    }

    /// <summary>Moves the slots around one to the next shard, as far as its shard has them.</summary>
    private void MoveSlots(int slot)
    {
        var range = Call(MasterOf("shard1"), "CLUSTER", "SLOTS").Items.Single(one => one[0].Integer <= slot && slot <= one[1].Integer);
        SimulatedHost[] masters = [MasterOf("shard1"), MasterOf("shard2"), MasterOf("shard3")];
        var owner = Array.FindIndex(masters, master => Ask(master, "CLUSTER", "MYID") == range[2][2].Text);
        var (first, last) = (Math.Max(range[0].Integer, slot - 700), Math.Min(range[1].Integer, slot + 700));
        Order(masters[owner], $"CLUSTER MIGRATESLOTS SLOTSRANGE {first} {last} NODE {Ask(masters[(owner + 1) % 3], "CLUSTER", "MYID")}");
        Await("the move", () => Call(masters[owner], "CLUSTER", "GETSLOTMIGRATIONS").Items.All(move => move.Field("state") == "success"));
    }

    private void Write(SimulatedRespClient client)
    {
        if (_isStopping)
        {
            _activeWriters--;
            return;
        }

        var session = $"fed:session:{_expiries + _sessions.Count}";
        _sessions.Add(session, new(["set", "expire", "expired"]));
        string[][] pipeline =
        [
            ["SET", session, $"value of {session}", "PX", $"{_random.Between(1, 500)}"],
            .. Enumerable.Range(0, PipelineLength).SelectMany(_ => _counters.DrawWrite(_random, shareOfPairs: 0.05).Commands),
        ];
        client.Send(pipeline, PatienceMs, (replies, _) =>
        {
            Assert.All(replies, reply => Assert.True(reply is { IsError: false }, $"A writer gets {reply}"));
            World.Queue.AfterMs(_pauseMs, () => Write(client));
        });
    }

    private void Read(SimulatedRespClient client) =>
        client.Call(["XREADGROUP", "GROUP", "readers", "one", "BLOCK", "0", "NOACK", "STREAMS", Stream, ">"], 10 * PatienceMs, reply =>
        {
            Assert.True(reply is { IsError: false }, $"The reader gets {reply}");
            foreach (var entry in reply[0][1].Items)
            {
                Take(entry[1]);
            }

            World.Queue.AfterMs(5, () => Read(client));
        });

    private void Take(RespValue fields)
    {
        var key = fields.Field("key");
        Assert.Equal($"{++_received}", fields.Field("seq"));
        if (key.StartsWith(FedCounters.Prefix, StringComparison.Ordinal))
        {
            _counters.Take(fields);
            return;
        }

        Assert.True(_sessions.TryGetValue(key, out var due), $"No entry is due for {fields}");
        Assert.Equal((due.Dequeue(), $"value of {key}"), (fields.Field("event"), fields.Field("value")));
        if (due.Count == 0)
        {
            _sessions.Remove(key);
            _expiries++;
        }
    }
}
