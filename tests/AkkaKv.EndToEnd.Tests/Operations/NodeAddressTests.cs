using System.Collections;
using System.Text.Json;
using AkkaKv.Configuration;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;
using AkkaKv.Server.Operations;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>Node addresses are shown to operators in the form in which they must be typed, with IPv6 in brackets.</summary>
public sealed class NodeAddressTests
{
    private static readonly NodeReport Replica = new()
    {
        Data = new DataNodeReport(
            "loading:0\r\nrole:slave\r\ntcp_port:7002\r\nmaster_host:fd00::1\r\nmaster_port:7001\r\nmaster_link_status:down\r\n"
            + "slave0:ip=fd00::3,port=7003,state=online,offset=5,lag=0\r\n",
            SlowLogLength: 0, LastSlowId: -1, LastSlowMicroseconds: 0),
    };

    [Fact]
    public void The_page_has_addresses_of_IPv6_in_brackets_as_the_sentinels_say_them()
    {
        var settings = ConfigurationLoader.Load(SystemDisk.Instance, [], ["akkakv.gateway.host=fd00::2"], new Hashtable()).Settings!;
        using JsonDocument page = JsonDocument.Parse(TopologyDocument.Write(settings, Replica, []));
        Assert.Equal(
            ["[fd00::1]:7001", "[fd00::2]:7002", "[fd00::3]:7003"],
            page.RootElement.GetProperty("replication").EnumerateArray().Select(node => node.GetProperty("address").GetString()));
    }

    [Fact]
    public void An_unready_replica_names_its_IPv6_master_in_brackets() =>
        Assert.Equal("has no link to its master [fd00::1]:7001", NodeHealth.Problem(Replica));
}
