using System.Net;
using AkkaKv.DataNode.Gateway;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Node;

public sealed class ProtectedModeTests
{
    [Theory]
    [InlineData("10.0.0.5", false)]
    [InlineData("10.0.0.5 127.0.0.1 -::1", false)]
    [InlineData("0.0.0.0", true)]
    [InlineData("*", true)]
    [InlineData("* -::*", true)]
    [InlineData("10.0.0.5 -::*", true)]
    public void A_remote_client_is_refused_on_a_wildcard_address(string hosts, bool refused)
    {
        Assert.Equal(refused, ProtectedMode.Refuses(hosts, IPAddress.Parse("10.0.0.9")));
        Assert.False(ProtectedMode.Refuses(hosts, IPAddress.Loopback));
        Assert.False(ProtectedMode.Refuses(hosts, IPAddress.Loopback.MapToIPv6()));
    }

    [Theory]
    [InlineData("CONFIG SET requirepass secret")]
    [InlineData("ACL SETUSER default >secret")]
    public void The_gateway_knows_at_once_whether_the_default_user_needs_a_password(string command)
    {
        using var node = new TestNode();
        node.Line("ACL SETUSER other on >secret");
        Assert.True(node.Settings.DefaultUserNeedsNoPassword);
        node.Line(command);
        Assert.False(node.Settings.DefaultUserNeedsNoPassword);
        node.Line("ACL SETUSER default nopass");
        Assert.True(node.Settings.DefaultUserNeedsNoPassword);
    }
}
