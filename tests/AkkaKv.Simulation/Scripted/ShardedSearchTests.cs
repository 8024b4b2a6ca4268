using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads.Search;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Searches through a router while slots move and masters fail.</summary>
public sealed class ShardedSearchTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const int SearchesMin = 20;
    private const int DocumentCount = 60;

    /// <summary>The simulated cost of one clock read, in nanoseconds. It is so high that every step of a search query uses up a whole time slice.</summary>
    private const long SlowClockReadingNs = 500_000;

    private static readonly string[] Create = ["FT.CREATE", "idx", "SCHEMA", "position", "NUMERIC"];
    private static readonly string[] Count = ["FT.SEARCH", "idx", "*", "LIMIT", "0", "0"];

    [Fact]
    public void Searches_equal_a_scan_through_moves_a_failover_and_a_restart()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = "always", Workload = new() { Kinds = [], HasSearch = true } });
        World.Workload.Start();
        AwaitSearches();

        var (first, second) = (MasterOf("shard1"), MasterOf("shard2"));
        first.Hardware.ClockReadingNs = second.Hardware.ClockReadingNs = SlowClockReadingNs;
        for (var round = 0; round < 3; round++)
        {
            Move(first, second, "0", "4000");
            Move(second, first, "0", "4000");
        }

        first.Hardware.ClockReadingNs = second.Hardware.ClockReadingNs = World.Options.ClockReadingNs;
        Kill(first);
        AwaitSearches();
        Restart(first);
        AwaitOrder();

        SimulatedHost[] nodes = [.. World.DataHosts];
        Kill(nodes);
        Restart(nodes);
        AwaitOrder();
        AwaitSearches();

        var isVerified = false;
        World.Workload.Verify(() => isVerified = true);
        Await("the final check", () => isVerified);
    }

    [Fact]
    public void A_query_that_outlasts_a_move_and_the_removal_of_its_keys_counts_every_document()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        Fill();

        // Documents that stay at the source make its query longer, but not the move.
        const int staying = 300;
        Assert.All(Enumerable.Range(0, staying), number => Assert.Equal("1", Ask(Router, "HSET", $"{{bar}}{number}", "position", "1")));
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        source.Hardware.ClockReadingNs = SlowClockReadingNs;
        RespValue? reply = null;

        Connect(Router).Call(["FT.SEARCH", "idx", $"@position:[0 +inf]{DocumentSearchWorkload.Ballast(4_000)}", "LIMIT", "0", "0", "DIALECT", "2"], PatienceMs,
            answer => reply = answer);
        Move(source, target, "0", "4000");

        Assert.Null(reply);
        Await("the reply", () => reply is not null);
        Assert.Equal($"{DocumentCount + staying}", reply!.Items is [var total] ? total.Text : reply.Text);
    }

    [Fact]
    public void An_index_that_is_created_while_a_shard_has_no_slots_arrives_with_them()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        var (first, second) = (MasterOf("shard1"), MasterOf("shard2"));
        AwaitReply("OK", Router, "FT.CREATE", "dropped", "SCHEMA", "n", "NUMERIC");
        Move(first, second, "0", "8191");
        AwaitReply("OK", Router, "FT.DROPINDEX", "dropped");
        Fill();

        Move(second, first, "0", "8191");

        Assert.Equal(DocumentCount, Call(Router, Count)[0].Integer);
        Assert.Equal(["idx"], Call(first, "FT._LIST").Items.Select(name => name.Text));
    }

    [Fact]
    public void A_search_fails_while_a_whole_shard_is_down_and_is_complete_afterwards()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = "always" });
        Fill();
        SimulatedHost[] shard = [Node(4), Node(5), Node(6)];

        Kill(shard);
        Assert.StartsWith("TRYAGAIN", Ask(Router, Count));
        Restart(shard);
        AwaitOrder();

        Assert.Equal(DocumentCount, Call(Router, Count)[0].Integer);
    }

    private void Fill()
    {
        AwaitReply("OK", Router, Create);
        for (var number = 0; number < DocumentCount; number++)
        {
            Assert.Equal("1", Ask(Router, "HSET", $"doc{number}", "position", $"{number}"));
        }
    }

    private void Move(SimulatedHost source, SimulatedHost target, string firstSlot, string lastSlot)
    {
        AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", firstSlot, lastSlot, "NODE", Ask(target, "CLUSTER", "MYID"));

        // Use the key "hello", which is in hash slot 866, to detect that the slot move has finished.
        Await(
            "the end of the move", () => Ask(source, "EXISTS", "hello").StartsWith("MOVED", StringComparison.Ordinal) && Ask(target, "EXISTS", "hello") == "0");
    }

    private void AwaitSearches()
    {
        var before = World.Workload.ComparedSearches;
        Await("searches that succeed", () => World.Workload.ComparedSearches >= before + SearchesMin);
    }
}
