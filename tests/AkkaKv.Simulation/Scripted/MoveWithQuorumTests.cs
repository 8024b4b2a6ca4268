using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests that slots move only if the source and target masters are both confirmed by their quorums and serving clients.</summary>
public sealed class MoveWithQuorumTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_master_that_has_lost_its_data_neither_gives_nor_takes_slots()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null, DownAfterMs = 10_000 });
        var (first, second) = (Node(1), Node(4));
        AwaitReply("OK", first, "SET", "hello", "1");
        var (firstId, secondId) = (Ask(first, "CLUSTER", "MYID"), Ask(second, "CLUSTER", "MYID"));
        Kill(first, Node(2));
        Restart(first);
        AwaitLog(first, "confirm this node as the master");
        AwaitReply("cluster_slots_assigned:16384", first, "CLUSTER", "INFO");

        // Move hash slot 16383, which has no keys. The only write that the target shard then receives is the test write that the source sends by itself.
        Assert.Equal("OK", Ask(second, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "16383", "16383", "NODE", firstId));

        // Retry until the master refuses the slot move: while it is still waiting for its quorum, it accepts a move and only delays it.
        AwaitReply("does not serve", first, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", secondId);
        Assert.Contains("does not serve", Ask(first, "CLUSTER", "LEAVE", "ON"));
        Assert.DoesNotContain(Call(first, "CLUSTER", "GETSLOTMIGRATIONS").Items, move => Field(move, "state") == "success");
        Await("the target's refusal",
            () => Field(Call(second, "CLUSTER", "GETSLOTMIGRATIONS")[0], "message").Contains("the target says", StringComparison.Ordinal));
        Assert.Equal("connecting", Field(Call(second, "CLUSTER", "GETSLOTMIGRATIONS")[0], "state"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_move_fails_when_too_many_writes_wait_for_a_slow_target()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null, MaxMemoryBytes = 256 << 20 });
        var (source, target, value) = (Node(1), Node(4), new string('v', 1 << 20));
        AwaitReply("OK", source, "SET", "hello", "1");
        World.Fabric.Opened += client => client.ExtraDelayUs = client.Host == source.Address && client.Peer.Host == target.Address ? 700_000 : 0;
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(target, "CLUSTER", "MYID")));
        Await("the end of the copy", () => Field(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0], "state") == "replicating");

        for (var megabytes = 0; megabytes < 72; megabytes++)
        {
            Assert.Equal("OK", Ask(source, "SET", "hello", value));
        }

        Assert.Contains("exceed the buffer", Field(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0], "message"));
    }

    [Fact]
    public void Jobs_taken_from_a_moving_queue_are_sent_without_the_backlog()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null, MaxMemoryBytes = 256 << 20 });
        var (source, target) = (Node(1), Node(4));
        string[] jobs = [.. Enumerable.Range(0, 200).Select(number => $"{number}".PadRight(10_000))];
        AwaitReply("200", source, ["RPUSH", "hello", .. jobs]);
        World.Fabric.Opened += client => client.ExtraDelayUs = client.Host == source.Address && client.Peer.Host == target.Address ? 700_000 : 0;
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(target, "CLUSTER", "MYID")));
        Await("the end of the copy", () => Field(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0], "state") == "replicating");

        // If each job sent the backlog again, these would exceed the move's buffer of 64 MB.
        var worker = Connect(Router);
        Assert.All(jobs[..50], job => Assert.Equal(job, Ask(worker, "LMOVE", "hello", "{b}active", "LEFT", "RIGHT")));

        Assert.Equal("replicating", Field(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0], "state"));
        AwaitReply("150", target, "LLEN", "hello");
        Assert.Equal(jobs[50..], Call(target, "LRANGE", "hello", "0", "-1").Items.Select(item => item.Text));
    }

    [Fact]
    public void A_value_larger_than_maxmemory_clients_of_the_target_can_be_moved()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        var (source, target) = (Node(1), Node(4));
        AwaitReply("OK", source, "SET", "hello", new string('v', 4 << 20));
        AwaitReply("OK", target, "CONFIG", "SET", "maxmemory-clients", "1mb");
        World.Fabric.Opened += client => client.ExtraDelayUs = client.Host == source.Address && client.Peer.Host == target.Address ? 50_000 : 0;

        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(target, "CLUSTER", "MYID")));

        AwaitReply($"{4 << 20}", target, "STRLEN", "hello");
        Assert.Equal("0", Info(target, "stats", "evicted_clients"));
    }

    [Fact]
    public void A_move_that_waits_for_a_silent_target_does_not_get_busier_with_every_write()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        var (source, target) = (Node(1), Node(4));
        AwaitReply("OK", source, "SET", "hello", "1");
        World.Fabric.Opened += client => client.ExtraDelayUs = client.Host == source.Address && client.Peer.Host == target.Address ? 700_000 : 0;
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(target, "CLUSTER", "MYID")));
        Await("the end of the copy", () => Field(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0], "state") == "replicating");
        MoveBlockingMisconfigurations.Block(World, [source], [target, Node(5), Node(6)], SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped);
        var eventsBefore = EventsOfOneSecond();

        for (var count = 2; count < 100; count++)
        {
            Assert.Equal($"{count}", Ask(source, "INCR", "hello"));
        }

        Assert.InRange(EventsOfOneSecond(), 0, 2 * eventsBefore);
        Assert.Equal("replicating", Field(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0], "state"));
    }

    [Fact]
    public void A_move_whose_link_breaks_goes_on_through_a_replica_of_the_target()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        AwaitFeatureLevel();
        var (source, target) = (Node(1), Node(4));
        AwaitReply("OK", source, "SET", "hello", "1");
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(target, "CLUSTER", "MYID")));
        Await("the end of the copy", () => Field(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0], "state") == "replicating");

        MoveBlockingMisconfigurations.Block(World, [source], [target], SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped);
        Assert.Equal("2", Ask(source, "INCR", "hello"));

        Await("the key at the target", () => Ask(target, "GET", "hello") == "2", timeoutMs: 6_000);
    }

    private long EventsOfOneSecond()
    {
        var before = World.Queue.Count;
        World.Run(1_000);
        return World.Queue.Count - before;
    }

    private static string Field(RespValue pairs, string name) => pairs.Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == name)?[^1].Text ?? "";
}
