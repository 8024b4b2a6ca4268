using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>What clients wait for when the replicas are far away or do not answer.</summary>
public sealed class DistantReplicaTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pipeline_takes_one_round_trip_for_each_hop(bool isRouted)
    {
        const int roundTripMs = 100;
        Start(new() { DownAfterMs = 10_000 });
        var (client, doneAtMs) = (Connect(isRouted ? Router : Master), 0L);
        Assert.Equal("OK", Ask(client, "SET", "key", "value"));
        World.Fabric.Weather = new NetworkConditions(roundTripMs * 500, roundTripMs * 500, 0, 0, 0, WindowBytes: 4 << 20);

        var sentAtMs = World.Queue.NowMs;
        client.Send([.. Enumerable.Range(0, 200).Select(key => (string[])["SET", $"k{key}", new string('x', 8_000)])], PatienceMs,
            (replies, _) => doneAtMs = replies.All(reply => reply?.Text == "OK") ? World.Queue.NowMs : 0);
        Await("the replies", () => doneAtMs > 0);

        Assert.Equal(isRouted ? 3 : 2, (doneAtMs - sentAtMs) / roundTripMs);
    }

    [Fact]
    public void A_write_across_shards_waits_for_three_majorities()
    {
        // The other round trips lead to the router, to the coordinator, and twice to the other shard.
        const int roundTripMs = 20, otherRoundTrips = 4;
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, DownAfterMs = 10_000 });
        AwaitFeatureLevel();
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "MSET", "{a}k", "1", "{b}k", "1"));
        World.Fabric.Weather = new NetworkConditions(roundTripMs * 500, roundTripMs * 500, 0, 0, 0, WindowBytes: 4 << 20);

        var sentAtMs = World.Queue.NowMs;
        Assert.Equal("OK", Ask(client, "MSET", "{a}k", "2", "{b}k", "2"));

        Assert.Equal(otherRoundTrips + 3, (World.Queue.NowMs - sentAtMs) / roundTripMs);
    }

    [Fact]
    public void A_deletion_that_no_replica_has_is_never_shown_while_other_keys_are_read_at_once()
    {
        Start(new() { DownAfterMs = 10_000, DataTuning = ["replication.quorum.reply-timeout=1s"] });
        var master = Master;
        Assert.Equal("OK", Ask(master, "MSET", "deleted", "1", "other", "2"));
        Pause(Replicas);
        Assert.StartsWith("UNKNOWNOUTCOME", Ask(master, "DEL", "deleted"));

        Assert.All([master, Router], host => Assert.Equal("2", Ask(host, "GET", "other")));
        Assert.All([master, Router], host => Assert.StartsWith("TRYAGAIN", Ask(host, "GET", "deleted")));
    }
}
