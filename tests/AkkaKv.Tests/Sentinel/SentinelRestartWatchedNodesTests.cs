using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>
/// Tests which nodes a sentinel watches after a restart if no failover has ever happened, so that the master in its configuration still applies.
/// </summary>
public class SentinelRestartWatchedNodesTests
{
    private static readonly HostPort Second = new("127.0.0.1", 7002);
    private static readonly HostPort Third = new("127.0.0.1", 7003);

    [Fact]
    public void A_master_discovered_instead_of_the_declared_one_is_not_forgotten()
    {
        var probe = new MonitorTestDriver(restored: Remembered(master: Third, MonitorTestDriver.Master, Second)).Feed(MonitorTimerElapsed.Instance);

        Assert.Equal(MonitorTestDriver.Master, probe.Monitor.CurrentAddress);
        Assert.Equal([MonitorTestDriver.Master, Second, Third], Watched(probe));
    }

    [Fact]
    public void The_nodes_of_the_former_cluster_are_no_longer_watched_once_another_cluster_is_declared()
    {
        var probe = new MonitorTestDriver(restored: Remembered(master: Third, Second)).Feed(MonitorTimerElapsed.Instance);

        Assert.Equal([MonitorTestDriver.Master], Watched(probe));
    }

    private static IEnumerable<HostPort> Watched(MonitorTestDriver probe) =>
        probe.Effects.OfType<OpenLink>().Select(link => link.Address).OrderBy(address => address.Port);

    private static PersistedMasterState Remembered(HostPort master, params HostPort[] replicas) =>
        new("mymaster", master, ConfigEpoch: 0, CurrentEpoch: 0, "", 0, replicas, [], null);
}
