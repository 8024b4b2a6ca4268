using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>CLIENT ROUTED OPEN, with which a router names its client on a channel of a proved link.</summary>
public sealed class ChannelOpeningTests : IDisposable
{
    private const string Open = "CLIENT ROUTED OPEN 7000 10.0.0.7:40000 10.0.0.9:6379 0";

    private readonly TestNode _node = new(new ServerSettings { ClusterSecret = new("secret of the test") });

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_channel_is_trusted_but_is_neither_logged_in_nor_a_member()
    {
        _node.Do("CONFIG", "SET", "requirepass", "pw");
        var channel = ConnectChannel();

        Assert.StartsWith("[", channel.Line(Open), StringComparison.Ordinal);

        Assert.Equal((7000, "10.0.0.7:40000", false), (channel.Session.Id, channel.Session.Router?.Address, channel.Session.IsMember));
        Assert.StartsWith("(error) NOAUTH", channel.Line("GET k"), StringComparison.Ordinal);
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

        Assert.StartsWith("(error)", channel.Line("CLIENT ROUTED OPEN 7001 a b 0"), StringComparison.Ordinal);
        Assert.Equal(7000, channel.Session.Id);
    }

    [Theory]
    [InlineData("0 a b 0")]
    [InlineData("-1 a b 0")]
    [InlineData("seven a b 0")]
    [InlineData("7001 a b soon")]
    [InlineData("7000 a b 0")]
    public void A_malformed_request_or_an_id_in_use_ends_the_channel(string arguments)
    {
        ConnectChannel().Line(Open);
        var channel = ConnectChannel();

        Assert.StartsWith("(error)", channel.Line($"CLIENT ROUTED OPEN {arguments}"), StringComparison.Ordinal);

        Assert.Equal((true, false), (channel.Session.IsClosing, channel.Session.IsMember));
        Assert.Null(channel.Session.Router);
    }

    private TestClient ConnectChannel()
    {
        var channel = _node.Connect();
        channel.Session.IsUnopenedChannel = true;
        return channel;
    }
}
