using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests sentinels whose configuration names the master by host name, while the nodes themselves report IP addresses.</summary>
public class MasterHostNameTests
{
    private readonly SentinelGroupSimulation _world = new();

    public MasterHostNameTests()
    {
        _world.AddInstance(7001, 0);
        _world.AddInstance(7002, 7001);
        _world.AddInstance(7003, 7001);
        foreach (var id in new[] { "s1", "s2", "s3" })
        {
            _world.AddSentinel(
                id,
                new MasterSettings { Name = "mymaster", Address = new HostPort("db1", 7001), Quorum = 2, DownAfterMs = 1000 },
                DeclaredVoters.Of("s1", "s2", "s3"));
        }

        _world.Run(3_000);
    }

    [Fact]
    public void A_former_master_is_watched_once_after_it_came_back_under_its_address()
    {
        FailOverTo(7002);
        _world.Run(15_000);
        Assert.All(_world.Sentinels, sentinel => Assert.Equal(2, sentinel.Summary!.Replicas));
        Assert.All(
            _world.Sentinels, sentinel => Assert.Equal(["127.0.0.1:7001", "127.0.0.1:7003"], sentinel.Disk!.Replicas.Select(replica => $"{replica}").Order()));
    }

    [Fact]
    public void A_master_that_was_known_by_two_names_is_not_made_to_follow_itself()
    {
        FailOverTo(7002);
        FailOverTo(7001);
        FailOverTo(7003);
        FailOverTo(7001);
        _world.Run(15_000);
        Assert.Equal([0, 7001, 7001], _world.Instances.Select(instance => instance.MasterPort));
        Assert.All(_world.Sentinels, sentinel => Assert.Equal(2, sentinel.Summary!.Replicas));
    }

    [Fact]
    public void Clients_get_addresses_and_nodes_get_the_name_where_names_are_not_announced()
    {
        foreach (var sentinel in _world.Sentinels)
        {
            sentinel.Feed(new SentinelIdentityChanged(new SentinelIdentity(sentinel.Id, new HostPort("127.0.0.1", 26000)) { ReportsIpAddresses = true }));
            sentinel.Feed(new HostNameResolved("db1", "10.0.0.1"));
            Assert.Equal(new HostPort("10.0.0.1", 7001), sentinel.Summary!.Address);
        }

        FailOverTo(7002);
        _world.Run(1_000);
        Assert.Equal(3, _world.Trace.Count(line => line.EndsWith("+switch-master mymaster 10.0.0.1 7001 127.0.0.1 7002", StringComparison.Ordinal)));
        Assert.All(_world.Sentinels, sentinel => Assert.Equal("db1", sentinel.Announcements[0].Address.Host));
    }

    [Fact]
    public void Two_nodes_on_one_host_are_never_taken_for_one()
    {
        _world.Run(30_000);
        Assert.DoesNotContain(_world.Trace, line => line.Contains(" -slave ", StringComparison.Ordinal));
    }

    private void FailOverTo(int port)
    {
        foreach (var instance in _world.Instances)
        {
            instance.Priority = instance.Port == port ? 1 : 100;
        }

        _world.Run(11_000);
        _world.Sentinel("s1").Feed(new FailoverRequested());
        for (var step = 0; step < 3_000; step++)
        {
            _world.Run(1);
            Assert.All(_world.Instances, instance => Assert.NotEqual(instance.Port, instance.MasterPort));
        }

        Assert.Equal(0, _world.Instance(port)!.MasterPort);
    }
}
