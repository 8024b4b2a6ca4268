using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>CLIENT ROUTED OPEN, with which a router names its client on a channel of a proved link.</summary>
public sealed class ChannelOpeningTests : IDisposable
{
    private const string Open = "CLIENT ROUTED OPEN 7000 10.0.0.7:40000 10.0.0.9:6379 0 HOME - 0 NONE";

    private readonly TestNode _node = new(new ServerSettings { ClusterSecret = new("secret of the test") });

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_channel_is_trusted_but_is_neither_logged_in_nor_a_member()
    {
        _node.Do("CONFIG", "SET", "requirepass", "pw");
        var channel = ConnectChannel();

        Assert.StartsWith("[", channel.Line(Open), StringComparison.Ordinal);

        Assert.Equal((7000, "10.0.0.7:40000", false), (channel.Session.Id, channel.Session.Router?.Address, channel.Session.IsMember));
        Assert.StartsWith("(error) \rN-NOAUTH", channel.Line("GET k"), StringComparison.Ordinal);
        Assert.StartsWith("(error)", channel.Line("CLIENT ROUTED LINK"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_socket_cannot_do_without_the_proof()
    {
        var stranger = _node.Connect();

        Assert.StartsWith("(error)", stranger.Line(Open), StringComparison.Ordinal);
        Assert.Null(stranger.Session.Router);
    }

    [Fact]
    public void A_channel_is_opened_only_once()
    {
        var channel = ConnectChannel();
        channel.Line(Open);

        Assert.StartsWith("(error)", channel.Line("CLIENT ROUTED OPEN 7001 a b 0 HOME - 0 NONE"), StringComparison.Ordinal);
        Assert.Equal(7000, channel.Session.Id);
    }

    [Theory]
    [InlineData("0 a b 0 HOME - 0 NONE")]
    [InlineData("-1 a b 0 HOME - 0 NONE")]
    [InlineData("seven a b 0 HOME - 0 NONE")]
    [InlineData("7001 a b soon HOME - 0 NONE")]
    [InlineData("7001 a b 0")]
    [InlineData("7001 a b 0 HOME - 0 NONE 3 SELECT 1")]
    [InlineData("7001 a b 0 HOME - 0 NONE 0")]
    [InlineData("7000 a b 0 HOME - 0 NONE")]
    public void A_malformed_request_or_an_id_in_use_ends_the_channel(string arguments)
    {
        ConnectChannel().Line(Open);
        var channel = ConnectChannel();

        Assert.StartsWith("(error)", channel.Line($"CLIENT ROUTED OPEN {arguments}"), StringComparison.Ordinal);

        Assert.Equal((true, false), (channel.Session.IsClosing, channel.Session.IsMember));
        Assert.Null(channel.Session.Router);
    }

    [Fact]
    public void One_request_restores_the_user_and_all_settings()
    {
        _node.Do("ACL", "SETUSER", "reader", "on", ">pw", "~*", "+get");
        var channel = ConnectChannel();

        channel.Line("CLIENT ROUTED OPEN 7000 a b 0 EXTRA reader 5 PASSWORD 2 SELECT 3 3 CLIENT SETNAME worker 2 HELLO 3");

        var session = channel.Session;
        Assert.Equal(("reader", 3, 3, false), (session.User, session.DatabaseIndex, session.Reply.RespVersion, session.IsClosing));
    }

    [Theory]
    [InlineData("nobody 0 PASSWORD")]
    [InlineData("default 0 NOPASS 2 SELECT 99")]
    [InlineData("default 0 NOPASS 3 SET k v")]
    public void A_state_that_is_refused_in_part_ends_the_channel(string state)
    {
        var channel = ConnectChannel();

        Assert.StartsWith("(error)", channel.Line($"CLIENT ROUTED OPEN 7000 a b 0 HOME {state}"), StringComparison.Ordinal);
        Assert.True(channel.Session.IsClosing);
    }

    private TestClient ConnectChannel()
    {
        var channel = _node.Connect();
        channel.Session.IsUnopenedChannel = true;
        return channel;
    }
}
