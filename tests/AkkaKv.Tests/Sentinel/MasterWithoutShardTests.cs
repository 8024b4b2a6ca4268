using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>
/// Tests the sentinels when the master of a shard without quorum writes has lost its disk. The node still answers at its address, but is waiting to be assigned
/// to a shard.
/// </summary>
public sealed class MasterWithoutShardTests
{
    private readonly SentinelGroupSimulation _world = new();
    private readonly FakeMonitoredDataNode _master;

    public MasterWithoutShardTests()
    {
        _master = _world.AddInstance(7001, masterPort: 0);
        _world.AddInstance(7002, masterPort: 7001);
        foreach (var id in (string[])["s1", "s2", "s3"])
        {
            _world.AddSentinel(
                id, new MasterSettings { Name = "shard1", Address = _master.Address, Quorum = 2, DownAfterMs = 1000 }, DeclaredVoters.Of("s1", "s2", "s3"));
        }

        _world.Run(3_000);
    }

    private MasterMonitor Monitor => _world.Sentinel("s1").Monitor!;

    [Fact]
    public void A_master_without_a_shard_is_replaced_although_it_answers()
    {
        foreach (var sentinel in _world.Sentinels)
        {
            sentinel.Feed(new MasterAssignmentReported(_master.Address, IsElsewhere: true));
        }

        _world.Run(5_000);

        Assert.Equal((7002, 1L), (Monitor.CurrentAddress.Port, Monitor.ConfigEpoch));
    }

    [Fact]
    public void The_quorum_state_of_a_reassigned_master_does_not_count_in_its_former_shard()
    {
        foreach (var sentinel in _world.Sentinels)
        {
            sentinel.Feed(new MasterAssignmentReported(_master.Address, IsElsewhere: true));
        }

        var other = _world.AddInstance(7003, masterPort: 0);
        var replica = _world.Instance(7002)!;
        _master.MasterPort = other.Port;
        _master.Quorum = new QuorumReport($"{_master.Address}", 5, true, [$"{_master.Address}", $"{other.Address}"]);
        replica.Quorum = new QuorumReport($"{replica.Address}", 1, true, [$"{_master.Address}", $"{replica.Address}"]);
        _world.Run(15_000);

        Assert.Equal(replica.Address, Monitor.CurrentAddress);
    }

    [Fact]
    public void A_master_counts_as_up_again_when_it_has_returned_to_its_shard()
    {
        _world.Sentinel("s1").Feed(new MasterAssignmentReported(_master.Address, IsElsewhere: true));
        _world.Run(100);
        Assert.Equal("sdown", _world.Sentinel("s1").Summary!.Status);

        _world.Sentinel("s1").Feed(new MasterAssignmentReported(_master.Address, IsElsewhere: false));
        _world.Run(100);
        Assert.Equal("ok", _world.Sentinel("s1").Summary!.Status);
    }
}
