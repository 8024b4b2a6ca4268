using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests the <c>enable-debug-command</c> setting.</summary>
public sealed class DebugPermissionTests
{
    private const string Refusal = "(error) ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\"";

    [Theory]
    [InlineData(ProtectedFeatureAccess.Yes, "10.0.0.9:5", true)]
    [InlineData(ProtectedFeatureAccess.No, "127.0.0.1:5", false)]
    [InlineData(ProtectedFeatureAccess.Local, "127.0.0.1:5", true)]
    [InlineData(ProtectedFeatureAccess.Local, "[::1]:5", true)]
    [InlineData(ProtectedFeatureAccess.Local, "[::ffff:127.0.0.1]:5", true)]
    [InlineData(ProtectedFeatureAccess.Local, "10.0.0.9:5", false)]
    public void DEBUG_is_allowed_only_for_the_clients_that_the_setting_permits(ProtectedFeatureAccess setting, string address, bool allowed)
    {
        using var node = new TestNode(new ServerSettings { DebugCommand = setting });
        var client = new TestClient(node, address);
        string reply = client.Line("DEBUG SLEEP 0");
        Assert.True(allowed ? reply == "OK" : reply.StartsWith(Refusal, StringComparison.Ordinal), reply);
        Assert.Equal($"[\"enable-debug-command\", \"{setting.ToString().ToLowerInvariant()}\"]", client.Line("CONFIG GET enable-debug-command"));
        Assert.EndsWith("can't set immutable config", client.Line("CONFIG SET enable-debug-command yes"));
    }

    [Theory]
    [InlineData("127.0.0.1:5", "127.0.0.1:6", true)]
    [InlineData("127.0.0.1:5", "10.0.0.9:6", false)]
    [InlineData("10.0.0.9:5", "127.0.0.1:6", false)]
    public void A_routers_client_is_local_only_if_it_and_its_router_are(string routerAddress, string clientAddress, bool allowed)
    {
        using var node = new TestNode(new ServerSettings { DebugCommand = ProtectedFeatureAccess.Local });
        var client = new TestClient(node, routerAddress);
        client.Session.Router = new RouterConnectionState(clientAddress, "127.0.0.1:7000") { Role = RouterConnectionRole.Extra };
        Assert.StartsWith(allowed ? "OK" : Refusal, client.Line("DEBUG SLEEP 0"), StringComparison.Ordinal);
    }
}
