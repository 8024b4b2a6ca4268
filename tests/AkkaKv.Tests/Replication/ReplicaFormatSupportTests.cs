using System.Text;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

public sealed class ReplicaFormatSupportTests
{
    private const string Known = "-ERR wrong number of arguments";
    private const string Unknown = "-ERR unknown command";

    [Theory]
    [InlineData("psync2", ReceiverFormatSupport.Redis70, ReceiverFormatSupport.Redis74)]
    [InlineData("rdb-channel-repl", ReceiverFormatSupport.Redis74, ReceiverFormatSupport.Redis88)]
    public void A_Redis_that_cannot_be_probed_is_by_default_assumed_to_be_the_oldest_version_with_its_handshake(
        string ability, ReceiverFormatSupport oldest, ReceiverFormatSupport newest)
    {
        var handshake = new ReplicaHandshake();
        handshake.Apply("capa"u8, Encoding.ASCII.GetBytes(ability));
        Assert.Equal(oldest, ReplicaCapabilityProbe.Guess(handshake, assumeNewest: false));
        Assert.Equal(newest, ReplicaCapabilityProbe.Guess(handshake, assumeNewest: true));
    }

    [Theory]
    [InlineData("stream-state", ReceiverFormatSupport.CurrentWithoutModules)]
    [InlineData("stream-state module-types", ReceiverFormatSupport.CurrentWithoutSearch)]
    [InlineData("stream-state module-types search-indexes", ReceiverFormatSupport.CurrentWithoutTimeSeries)]
    [InlineData("stream-state module-types search-indexes time-series", ReceiverFormatSupport.Current)]
    [InlineData("stream-state observer", ReceiverFormatSupport.Current)]
    public void An_AkkaKv_replica_gets_module_types_only_if_it_announces_support_for_them(string abilities, ReceiverFormatSupport expected)
    {
        var handshake = new ReplicaHandshake();
        foreach (var ability in abilities.Split(' '))
        {
            handshake.Apply("capa"u8, Encoding.ASCII.GetBytes(ability));
        }

        Assert.Equal(expected, ReplicaCapabilityProbe.Of(handshake));
    }

    [Theory]
    [InlineData(Known, Known, Known, ReceiverFormatSupport.Redis88WithModules)]
    [InlineData(Unknown, "-NOAUTH Authentication required.", "-READONLY You can't write", ReceiverFormatSupport.Redis80WithModules)]
    [InlineData(Known, Known, Unknown, ReceiverFormatSupport.Redis88)]
    [InlineData(Known, Unknown, Known, ReceiverFormatSupport.Redis88)]
    public void A_Redis_gets_module_types_only_if_it_has_every_module(string streamState, string json, string bloom, ReceiverFormatSupport expected) =>
        Assert.Equal(expected, Probed(Known, streamState, Unknown, "-ERR", Known, Unknown, json, bloom));

    [Theory]
    [InlineData(Known, ReceiverFormatSupport.Redis88WithTimeSeries)]
    [InlineData(Unknown, ReceiverFormatSupport.Redis80WithModules)]
    public void A_Redis_gets_time_series_only_from_version_8_8(string streamState, ReceiverFormatSupport expected) =>
        Assert.Equal(expected, Probed(Known, streamState, Unknown, "-ERR", Known, Known, Known, Known));

    [Theory]
    [InlineData(Unknown, Known, Unknown, ReceiverFormatSupport.Redis80)]
    [InlineData(Unknown, Unknown, Unknown, ReceiverFormatSupport.Redis74)]
    [InlineData(Unknown, Unknown, Known, ReceiverFormatSupport.Redis74WithModules)]
    [InlineData(Known, Unknown, Unknown, ReceiverFormatSupport.Redis74)]
    public void A_Redis_gets_vector_sets_only_if_it_knows_their_commands(string streamState, string vectors, string modules, ReceiverFormatSupport expected) =>
        Assert.Equal(expected, Probed(Known, streamState, Unknown, "-ERR", vectors, Unknown, modules, modules));

    [Theory]
    [InlineData("local s = server s.register_function('f', f)", true)]
    [InlineData("local server = server", true)]
    [InlineData("redis.register_function('f', function() return server.call('ping') end)", true)]
    [InlineData("local server = redis server.register_function('f', f)", false)]
    [InlineData("local s = redis or server", false)]
    [InlineData("local t = { server = 'server' } t.server = function(server) return server end -- server", false)]
    [InlineData("server(", false)]
    public void A_library_needs_Valkey_only_if_it_uses_the_global_server(string code, bool needsValkey) =>
        Assert.Equal(needsValkey, IncompatibleKey.OfLibraries([Encoding.ASCII.GetBytes("#!lua name=server\n" + code)]) is not null);

    private static ReceiverFormatSupport? Probed(params string[] replies) => ReplicaCapabilityProbe.OfReplies([.. replies.Select(Encoding.ASCII.GetBytes)]);
}
