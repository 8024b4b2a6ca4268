using AkkaKv.Backup.Recording;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Scripted;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class RecordedChainTests(ITestOutputHelper output) : BackupRecorderTestBase(output)
{
    [Fact]
    public void A_write_that_a_failover_undoes_is_never_recorded_and_the_chain_goes_on()
    {
        Start(new() { AppendFsync = null });
        var master = Master;
        DelayRequests(master, 40);
        Follow();
        AwaitReply("1", master, "INCR", "counter");

        // Wait so that the next write reaches the backup recorder after it has sent CHECKPOINT MARK, but before it gets the reply to CHECKPOINT COMMIT.
        AwaitPoint();
        World.Run(75);
        MoveBlockingMisconfigurations.Block(World, [master], Replicas, SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped);
        MoveBlockingMisconfigurations.Block(World, Replicas, [master], SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped);
        Connect(master).Call(["SET", "undone", "1"], PatienceMs, _ => { });
        World.Run(300);
        Kill(master);
        AwaitReply("2", Router, "INCR", "counter");

        Assert.Equal(2, Archive.Count(AwaitPoint(), "counter"));
        Assert.False(Archive.HasLogged("undone"));
        Assert.Single(Archive.Chains);
    }

    [Fact]
    public void A_restarted_recorder_continues_in_the_database_that_the_stream_had_selected()
    {
        Start(SingleServer);
        var client = Connect(Node(1));
        Ask(client, "SELECT", "5");
        var first = Follow();
        Ask(client, "INCR", "counter");
        AwaitPoint();
        Stop(first);

        AwaitLog(Node(1), "Snapshot requested by a backup or copy at ");
        AwaitLog(Node(1), "(it has no earlier position to continue from)");
        AwaitLog(Node(1), "snapshot to send to 1 backup or copy job");
        Ask(client, "FLUSHDB");
        Follow();

        Assert.Equal([5], Assert.Single(Assert.Single(Archive.Chains).Facts.Events).Databases);
    }

    [Fact]
    public void A_master_with_another_history_gets_a_new_chain()
    {
        Start(SingleServer);
        Follow();

        Kill(Node(1));
        Restart(Node(1));

        Assert.Equal("1", AwaitPoint().Shards[0].ChainId);
        Assert.Null(Assert.Single(Archive.Resumable).Replaces);
    }

    [Fact]
    public void A_command_larger_than_the_read_ahead_is_recorded()
    {
        Start(SingleServer with { MaxMemoryBytes = 256 << 20 });
        Follow();

        Assert.Equal("OK", Ask(Node(1), "SET", "large", new string('v', 2 * UnarchivedStreamBuffer.ReadAheadBytes)));

        Assert.Equal(1, Archive.Count(AwaitPoint(), "large"));
    }

    [Fact]
    public void A_full_writer_releases_the_master_and_the_chain_goes_on_afterwards()
    {
        Start(SingleServer);
        var follower = Follow();

        Archive.IsFull = true;
        Ask(Node(1), "INCR", "counter");
        AwaitToolLog("protect the master");
        Await("the end of the link", () => follower.Connections.Count == 1);
        Archive.IsFull = false;

        Assert.Equal(1, Archive.Count(AwaitPoint(), "counter"));
        Assert.Single(Archive.Chains);
    }

    [Fact]
    public void No_further_snapshot_is_requested_while_the_store_is_down()
    {
        Start(SingleServer);
        Archive.IsStalled = true;
        StartFollowing();

        AwaitToolLog("protect the master");
        World.Run(5_000);

        Assert.Single(Archive.Chains);
        Archive.IsStalled = false;
        AwaitPoint();
    }

    [Fact]
    public void A_link_that_falls_silent_is_replaced()
    {
        Start(SingleServer);
        var follower = Follow();

        follower.Connections[^1].Peer.Stall(10 * PatienceMs * 1_000);
        Ask(Node(1), "INCR", "counter");

        Assert.Equal(1, Archive.Count(AwaitPoint(), "counter"));
        AwaitToolLog("sends no data");
    }

    [Theory]
    [InlineData(2_000L, null)]
    [InlineData(long.MaxValue, 1_000L)]
    public void Large_or_old_chains_are_replaced_one_at_a_time_without_a_gap(long minBytes, long? afterMs)
    {
        Start(TwoMasters);
        Follow(new() { RebaseMinBytes = minBytes, RebaseAfterMs = afterMs });
        _ = (new CountingClient(World.Queue, Connect(Router), "a"), new CountingClient(World.Queue, Connect(Router), "b"));

        Await("new chains for both shards", () =>
        {
            Assert.InRange(Archive.Resumable.Count, 2, 3);
            return Archive.Resumable.All(chain => chain.Replaces is not null);
        });

        Assert.DoesNotContain(AwaitPoint().Shards, shard => shard.ChainId is "0" or "1");
        Assert.All(Archive.Points.Zip(Archive.Points.Skip(1)), pair => Assert.InRange(pair.Second.TimeMs - pair.First.TimeMs, 1, 150));
    }

    [Fact]
    public void A_password_that_is_set_through_a_router_is_not_recorded()
    {
        // Only a cluster without a catalog has settings in its replication stream.
        StartWithoutCatalog(SingleServer with { Routers = 1 });
        Follow();

        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "maxmemory-samples", "7", "requirepass", "sesame"));

        Assert.Equal(1, Archive.Count(AwaitPoint(), "requirepass"));
        Assert.False(Archive.HasLogged("sesame"));
    }
}
