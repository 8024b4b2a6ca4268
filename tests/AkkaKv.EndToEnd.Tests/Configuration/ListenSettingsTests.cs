using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.DataNode;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Where a node listens: addresses, ports and the Unix socket.</summary>
public sealed class ListenSettingsTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("\"10.0.0.11 -::1\"", "10.0.0.11 -::1")]
    [InlineData("[\"10.0.0.11\", \"-::1\"]", "10.0.0.11 -::1")]
    [InlineData("\"10.0.0.11,-::1\"", "10.0.0.11 -::1")]
    [InlineData("10.0.0.11", "10.0.0.11")]
    public void Several_addresses_can_be_a_string_or_a_list_and_the_first_one_is_announced(string hocon, string shown)
    {
        var settings = Valid($"akkakv {{ roles = [data, sentinel, gateway], router.sentinels = [\"a:1\"], gateway.host = {hocon}, sentinel.host = {hocon}, "
            + $"router.host = {hocon} }}");
        Assert.Equal(("10.0.0.11", "10.0.0.11", "10.0.0.11"), (settings.Gateway.ReachableHost, settings.Sentinel.ReachableHost, settings.Router.ReachableHost));
        Assert.Equal("10.0.0.11-6379", settings.Name);
        Assert.Equal(shown, Shown(settings, "bind"));
    }

    [Fact]
    public void A_unix_socket_and_its_permissions_are_shown_as_Redis_shows_them()
    {
        var settings = Valid("akkakv.gateway { unix-socket = /run/akkakv.sock, unix-socket-permissions = 0770, port = 0 }");
        Assert.Equal(new UnixSocketSettings("/run/akkakv.sock", (UnixFileMode)Convert.ToInt32("770", 8)), settings.Gateway.UnixSocket);
        Assert.False(settings.Gateway.HasTcpPort);
        Assert.Equal(("/run/akkakv.sock", "770"), (Shown(settings, "unixsocket"), Shown(settings, "unixsocketperm")));

        settings = Valid("akkakv.gateway.port = 0");
        Assert.True(settings.Gateway.HasTcpPort);
        Assert.Equal(("", "0"), (Shown(settings, "unixsocket"), Shown(settings, "unixsocketperm")));
    }

    [Theory]
    [InlineData("gateway.host = \"\"", "akkakv.gateway.host: expected an address to listen on, or several, found ''")]
    [InlineData("gateway.host = \"127.0.0.1 - ::1\"", "akkakv.gateway.host: expected an address to listen on, or several, found '127.0.0.1 - ::1'")]
    [InlineData("gateway.unix-socket-permissions = 778", "akkakv.gateway.unix-socket-permissions: expected octal permissions such as 770, found '778'")]
    [InlineData("gateway.unix-socket-permissions = 7770", "akkakv.gateway.unix-socket-permissions: expected octal permissions such as 770, found '7770'")]
    [InlineData("gateway { unix-socket = a.sock, port = 0 }, cluster { port = 7021, secret = 12345678 }",
        "akkakv.gateway.port: expected a port, because akkakv.cluster.port is set")]
    [InlineData(
        "gateway.host = \"* -::*\", cluster { port = 7021, secret = 12345678 }", "akkakv.gateway.announce-host: expected the address that others connect to")]
    public void Invalid_settings_are_reported(string hocon, string expected) =>
        Assert.Contains(expected, Assert.Single(Load($"akkakv {{ {hocon} }}").Problems));

    private static string Shown(NodeSettings settings, string parameter) => ConfigTable.Find(parameter)!.Show(EngineConfiguration.Of(settings));

    private LoadedConfiguration Load(string hocon) =>
        ConfigurationLoader.Load(SystemDisk.Instance, [_directory.Write("node.conf", hocon)], [], new Hashtable());

    private NodeSettings Valid(string hocon)
    {
        var loaded = Load(hocon);
        Assert.Empty(loaded.Problems);
        return loaded.Settings!;
    }
}
