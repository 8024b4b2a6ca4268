using AkkaKv.Definitions.Parameters;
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
}
