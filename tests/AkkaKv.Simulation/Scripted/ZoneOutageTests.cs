using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests outages of a zone in a cluster that spans three zones.</summary>
public sealed class ZoneOutageTests(ITestOutputHelper output) : ZoneTestBase(output)
{
    [Fact]
    public void Every_shard_takes_writes_and_loses_none_while_any_one_zone_is_down()
    {
        StartInZones("aabbcc", shards: 2);
        Assert.Equal("abc abc", CurrentLayout);

        foreach (var zone in (string[])["a", "b", "c"])
        {
            SimulatedHost[] lost = [.. World.Hosts.Where(host => host.IsWanted && host.Zone == zone)];
            Assert.Equal(3, lost.Length);
            Assert.All(Keys, key => Assert.Equal("OK", Ask(Router, "SET", key, zone)));

            Kill(lost);

            Assert.All(Keys, key => AwaitReply("OK", Router, "SET", $"{{{key}}}{zone}", "written"));
            Assert.All(Keys, key => Assert.Equal(zone, Ask(Router, "GET", key)));
            Restart(lost);
            AwaitOrder();
            Assert.All(Keys, key => Assert.Equal("written", Ask(Router, "GET", $"{{{key}}}{zone}")));
        }

        Assert.Empty(Repairs);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_zone_that_returns_after_its_node_was_replaced_gets_a_member_again()
    {
        StartInZones("abc", shards: 1);
        Add("a");

        UnderWrites(() =>
        {
            Kill(Node(3));
            AwaitLayout("aab");
            Restart(Node(3));
            AwaitLayout("abc");
        });
    }

    [Fact]
    public void Info_and_hello_show_the_zone_and_a_router_passes_on_that_of_its_master()
    {
        Start(new() { Zones = "cab" });

        foreach (var (host, zone) in ((SimulatedHost, string)[])[(Node(3), "b"), (Sentinel, "a"), (Router, "c")])
        {
            Assert.Equal(zone, Info(host, "server", "availability_zone"));
            Assert.Equal(["availability_zone", zone], Call(host, "HELLO", "2").Items.TakeLast(2).Select(item => item.Text));
        }
    }
}
