using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class ClusterFinderTests(ITestOutputHelper output) : BackupTestBase(output)
{
    private ClusterLayout? _found;
    private string _failure = "";
    private long _tookMs;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_masters_are_found_through_any_node_sentinel_or_router(bool hasShards)
    {
        Start(Options(hasShards) with { HasPassword = true });
        foreach (var host in World.Hosts.Where(host => host.Process is not null))
        {
            var layout = Run((loop, stop) => new ClusterFinder(loop, AccessTo(host)).FindAsync(stop));

            Assert.Equal((true, hasShards, Info(Node(1), "replication", "cluster_id")), (layout.HasCheckpoints, layout.IsSharded, layout.ClusterId));
            Assert.All(layout.Masters, master => Assert.Equal(AccessTo(MasterOf(master.Shard)).Address, master.Address));
            Assert.Equal(SlotSet.All.Count, layout.Masters.Sum(master => master.Slots.Count));
            var wrong = new ServerConnectionOptions { Address = AccessTo(host).Address, Password = "wrong" };
            Assert.Equal(
                BackupFailureKind.Denied, Assert.Throws<BackupException>(() => Run((loop, stop) => new ClusterFinder(loop, wrong).FindAsync(stop))).Failure);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_successor_of_a_frozen_master_is_found_without_waiting_for_that_master(bool hasShards)
    {
        Start(Options(hasShards));
        var shard = hasShards ? "shard1" : SimulatedClusterTopology.SingleMasterName;
        var first = MasterOf(shard);
        KeepFinding(first);

        Pause(first);
        Await("a failover", () => MasterOf(shard) != first);

        Await("the successor", () => _found!.Masters[0].Address.Host == MasterOf(shard).Address && _tookMs < 100, timeoutMs: 1_500);
        Assert.Equal(shard, _found!.Masters[0].Shard);
    }

    [Fact]
    public void Another_cluster_at_the_same_address_is_not_taken_for_ours()
    {
        Start(SingleServer);
        KeepFinding(Node(1));
        var id = _found!.ClusterId;

        Stop([.. World.Hosts]);
        foreach (var host in World.Hosts)
        {
            host.Disk.Mount().DeleteDirectory($"/data/{host.Name}", recursive: true);
        }

        Restart([.. World.Hosts]);
        AwaitClusterId();
        World.Run(2_000);

        Assert.Contains("not known to belong to this cluster", _failure);
        Assert.Equal(id, _found.ClusterId);
    }

    [Fact]
    public void A_former_master_that_has_lost_its_disk_does_not_identify_the_cluster()
    {
        Start(Options(hasShards: false) with { HasQuorum = false });
        var id = Info(Node(1), "replication", "cluster_id");
        Kill(Node(1));
        Await("a failover", () => Master != Node(1));
        Kill([.. World.SentinelHosts]);
        Node(1).Disk.Mount().DeleteDirectory(Node(1).Directory, recursive: true);
        Restart(Node(1));

        var search = Tool.Start(
            (loop, stop) => ClusterLayoutMonitor.FindFirstAsync(loop, new ClusterFinder(loop, AccessTo(Node(1))), AccessTo(Node(1)), long.MaxValue, stop));
        World.Run(500);
        Restart([.. World.SentinelHosts]);

        Assert.Equal(id, AwaitEnd(search).ClusterId);
    }

    [Fact]
    public void A_master_with_the_directory_of_another_cluster_does_not_identify_the_routers_cluster()
    {
        Start(new ClusterOptions());
        var id = Info(Node(1), "replication", "cluster_id");
        Kill([.. World.DataHosts]);
        WrongClusterDirectoryFault.ChangeId(Node(1), id, new string('f', id.Length));
        Restart(Node(1));

        var search = Tool.Start(
            (loop, stop) => ClusterLayoutMonitor.FindFirstAsync(loop, new ClusterFinder(loop, AccessTo(Router)), AccessTo(Router), long.MaxValue, stop));
        World.Run(1_000);
        Restart(Node(2), Node(3));

        Assert.Equal(id, AwaitEnd(search).ClusterId);
    }

    [Fact]
    public void The_masters_are_found_through_a_spare()
    {
        Start(Sharded(1) with { Layout = DataNodeLayout.FoundShards });
        var spare = World.Hosts.First(host => host.HasData && host.Process is null);
        spare.IsWanted = true;
        spare.Start();

        KeepFinding(spare);

        var master = Assert.Single(_found!.Masters);
        Assert.Equal(MasterOf(master.Shard).Address, master.Address.Host);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_cluster_that_is_found_while_it_starts_is_still_ours_when_it_has_its_id(bool hasShards)
    {
        Launch(Options(hasShards));
        KeepFinding(Node(1));
        AwaitClusterId();

        Await("the id", () => _found!.ClusterId == Info(Node(1), "replication", "cluster_id"));
    }

    [Fact]
    public void A_cluster_that_was_last_seen_without_an_id_is_found_after_a_restart()
    {
        Launch(new ClusterOptions { NodesPerShard = 1, Routers = 0, HasQuorum = false, AppendFsync = null });
        Kill(World.SentinelHosts.Last());
        KeepFinding(Node(1));
        Assert.Equal("", _found!.ClusterId);
        Tool.Running.Single().Pause();

        Kill(Node(1));
        Restart(Node(1), World.SentinelHosts.Last());
        AwaitClusterId();
        Tool.Running.Single().Resume();

        Await("the id", () => _found!.ClusterId == Info(Node(1), "replication", "cluster_id"));
    }

    [Fact]
    public void A_new_cluster_is_found_at_a_master_that_was_down_when_it_was_last_seen()
    {
        Launch(new ClusterOptions { NodesPerShard = 2, Routers = 0, HasQuorum = false, AppendFsync = null });
        Kill(Node(2), World.SentinelHosts.Last());
        World.Run(2_000);
        KeepFinding(Node(1));
        Tool.Running.Single().Pause();

        Kill(Node(1));
        Restart(Node(1), Node(2), World.SentinelHosts.Last());
        AwaitClusterId();
        AwaitOrder();
        AwaitReply("OK", Node(1), "FAILOVER");
        Await("the handover", () => Master == Node(2));
        Tool.Running.Single().Resume();

        Await("the new master", () => _found!.Masters[0].Address.Host == Node(2).Address);
    }

    [Theory]
    [InlineData(300, false)]
    [InlineData(PatienceMs, true)]
    public void Only_data_nodes_that_keep_closing_connections_are_said_to_need_TLS(long closingMs, bool needsTls)
    {
        Start(Options(hasShards: false));
        var (access, untilMs) = (AccessTo(Router), World.Queue.NowMs + closingMs);
        World.Fabric.Sent += (end, _) =>
        {
            if (World.Queue.NowMs < untilMs && end.Peer.Port != SimulatedClusterTopology.RouterPort && World.Hosts.All(host => host.Address != end.Host))
            {
                World.Queue.After(0, end.Reset);
            }
        };

        var failure = Record.Exception(() =>
            Run((loop, stop) => ClusterLayoutMonitor.FindFirstAsync(loop, new ClusterFinder(loop, access), access, patienceMs: 10_000, stop)));

        Assert.Contains(needsTls ? "take only TLS" : "no failure", failure?.Message ?? "no failure", StringComparison.Ordinal);
    }

    private static ClusterOptions Options(bool hasShards) => hasShards ? Sharded(2) : new ClusterOptions { AppendFsync = null };

    private void KeepFinding(SimulatedHost entry)
    {
        Tool.Start(async (loop, stop) =>
        {
            for (var finder = new ClusterFinder(loop, AccessTo(entry)); !stop.IsCancellationRequested; await loop.DelayAsync(200, stop))
            {
                try
                {
                    var beganMs = loop.NowMs;
                    (_found, _tookMs, _failure) = (await finder.FindAsync(stop), loop.NowMs - beganMs, "");
                }
                catch (BackupException e) when (e.IsTransient)
                {
                    _failure = e.Message;
                }
            }
        });
        Await("a layout", () => _found is not null);
    }
}
