using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests how sentinels handle a master, in a shard with a quorum, that answers PING but cannot serve clients or must not remain master.</summary>
public class UnfitMasterDetectorTests
{
    private static readonly string[] Members = ["127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"];

    private readonly SentinelGroupSimulation _world = new();

    public UnfitMasterDetectorTests()
    {
        foreach (var port in (int[])[7001, 7002, 7003])
        {
            Set(_world.AddInstance(port, port == 7001 ? 0 : 7001), epoch: 2, offset: 100, isWhole: true);
        }

        foreach (var id in (string[])["s1", "s2", "s3"])
        {
            _world.AddSentinel(id, new MasterSettings { Name = "mymaster", Address = Node(7001).Address, Quorum = 2, DownAfterMs = 1000 },
                DeclaredVoters.Of("s1", "s2", "s3"));
        }

        _world.Run(3_000);
        foreach (var sentinel in _world.Sentinels)
        {
            sentinel.Feed(new LeaseMessageArrived(
                new LeaseRequest("mymaster", Node(7001).RunId, 1, _world.Now, Node(7001).Address, IsDirect: true) { Epoch = 2, Establishes = true }));
        }

        _world.Run(100);
    }

    private int Master => _world.Sentinel("s1").Monitor!.CurrentAddress.Port;

    [Fact]
    public void A_master_that_is_cut_off_from_its_replicas_is_replaced_by_the_most_up_to_date_replica()
    {
        (Node(7001).Offset, Node(7003).Offset) = (900, 200);
        Node(7001).Quorum = Node(7001).Quorum! with { IsCutOff = true };
        Run(6_000);
        Assert.Equal(7003, Master);
        Assert.Contains(_world.Trace, line => line.Contains("does not hear from a majority", StringComparison.Ordinal));
    }

    [Fact]
    public void A_master_that_is_cut_off_stays_while_the_others_could_not_serve_without_it()
    {
        Set(Node(7003), epoch: 0, offset: 0, isWhole: false);
        Node(7001).Quorum = Node(7001).Quorum! with { IsCutOff = true };
        Run(60_000);
        Assert.DoesNotContain(_world.Trace, line => line.Contains("+sdown", StringComparison.Ordinal));
    }

    [Fact]
    public void Masters_do_not_take_turns_quickly_while_no_data_node_reaches_another()
    {
        foreach (var node in _world.Instances)
        {
            node.Quorum = node.Quorum! with { IsCutOff = true };
        }

        Run(120_000);
        Assert.InRange(_world.Sentinel("s1").Monitor!.ConfigEpoch, 1, 3);
    }

    [Fact]
    public void A_successor_that_has_established_its_quorum_is_replaced_as_quickly_as_the_first_master()
    {
        foreach (var epoch in (long[])[3, 4])
        {
            var former = Master;
            Node(former).Quorum = Node(former).Quorum! with { IsCutOff = true };
            Run(6_000);
            Assert.NotEqual(former, Master);
            foreach (var node in _world.Instances)
            {
                Set(node, epoch, offset: 100, isWhole: true);
            }

            Run(3_000);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_without_a_lease_is_replaced_only_if_its_replicas_reach_the_cluster_port(bool replicasReachIt)
    {
        Node(7001).HasLostLease = true;
        Run(15_000, tells: node => replicasReachIt && node.Port != 7001);
        Assert.Equal(replicasReachIt, Master != 7001);
    }

    [Fact]
    public void A_lease_from_before_the_sentinels_restart_does_not_shorten_the_masters_time_to_get_a_new_one()
    {
        foreach (var sentinel in _world.Sentinels)
        {
            sentinel.Crash();
            sentinel.Start();
        }

        Run(1_000);
        Node(7001).HasLostLease = true;
        Run(15_000, tells: node => node.Port != 7001);
        Assert.Equal(7001, Master);
        Run(20_000, tells: node => node.Port != 7001);
        Assert.NotEqual(7001, Master);
    }

    [Fact]
    public void After_an_accepted_loss_the_most_up_to_date_node_is_promoted_as_the_dry_run_predicted()
    {
        LoseTwoDisks();
        Assert.Equal(
            [
                "127.0.0.1:7001: epoch 0, offset 0, has no data of this shard",
                "127.0.0.1:7002: epoch 0, offset 0, has no data of this shard",
                "127.0.0.1:7003: epoch 2, offset 100, has lost no writes",
                "Will lead: 127.0.0.1:7003.",
                "May be lost: every acknowledged write after epoch 2, offset 100. Nodes whose keys are overwritten keep their old files in the "
                    + "directory 'kept'.",
            ],
            Ask("ACCEPT-DATA-LOSS", "mymaster", "DRYRUN").Items.Select(line => line.Text));
        Assert.Contains("ACCEPT-DATA-LOSS mymaster DRYRUN", Ask("CKQUORUM", "mymaster").Text, StringComparison.Ordinal);
        Run(5_000);
        Assert.Equal(7001, Master);

        Assert.Equal("OK", Ask("ACCEPT-DATA-LOSS", "mymaster").Text);
        Assert.Contains(_world.Trace, line => line.Contains("Will lead: 127.0.0.1:7003.", StringComparison.Ordinal));
        Run(2_000);
        Assert.Equal(7003, Master);
        Assert.All(_world.Sentinels, sentinel => Assert.Equal(EpochGeneration.Length, sentinel.Disk!.MasterEpoch.Number));
    }

    [Fact]
    public void The_preview_distinguishes_a_silent_node_from_a_master_that_restarted_as_a_replica()
    {
        LoseTwoDisks();
        Node(7001).MasterPort = 7003;
        Node(7003).IsFrozen = true;
        Run(30_000, tells: node => !node.IsFrozen);
        var lines = Ask("ACCEPT-DATA-LOSS", "mymaster", "DRYRUN").Items;
        Assert.Equal("127.0.0.1:7001: epoch 0, offset 0, has no data of this shard", lines[0].Text);
        Assert.Equal("127.0.0.1:7003: unreachable, last seen at epoch 2, offset 100", lines[2].Text);
    }

    [Fact]
    public void After_an_accepted_loss_no_node_is_promoted_while_a_member_is_loading_its_files()
    {
        LoseTwoDisks();
        Set(Node(7002), epoch: 0, offset: 0, isWhole: false);
        Node(7002).Quorum = Node(7002).Quorum! with { IsLoading = true };
        Run(1_000);
        Ask("ACCEPT-DATA-LOSS", "mymaster");
        Run(5_000);
        Assert.Equal(7001, Master);

        Set(Node(7002), epoch: 2, offset: 150, isWhole: false);
        Run(15_000);
        Assert.Equal(7002, Master);
    }

    private static void Set(FakeMonitoredDataNode node, long epoch, long offset, bool isWhole) =>
        (node.Quorum, node.Offset) = (new QuorumReport(node.Address.ToString(), epoch, isWhole, Members), offset);

    private FakeMonitoredDataNode Node(int port) => _world.Instance(port)!;

    private void LoseTwoDisks()
    {
        Set(Node(7001), epoch: 0, offset: 0, isWhole: false);
        Set(Node(7002), epoch: 0, offset: 0, isWhole: false);
        Run(1_000);
    }

    private RespValue Ask(params string[] words) => new FakeSentinelDirectory(_world, "s1").Send($"SENTINEL {string.Join(' ', words)}");

    private void Run(long durationMs, Func<FakeMonitoredDataNode, bool>? tells = null)
    {
        for (var end = _world.Now + durationMs; _world.Now < end; _world.Run(500))
        {
            foreach (var node in _world.Instances.Where(tells ?? (_ => true)))
            {
                _world.Tell(node);
            }
        }
    }
}
