using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

public sealed class PersistedSettingOverrideTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void An_overruled_value_stays_dropped_when_the_configuration_is_changed_back()
    {
        Start(new() { NodesPerShard = 1, Sentinels = 1, Routers = 0, HasQuorum = false });
        Assert.Equal("first", RestartInZone("first"));
        Assert.Equal("OK", Ask(Node(1), "CONFIG", "SET", "availability-zone", "kept", "maxclients", "77"));
        Assert.Equal("OK", Ask(Node(1), "CONFIG", "REWRITE"));
        Assert.Equal("kept", RestartInZone("first"));

        Assert.Equal("second", RestartInZone("second"));

        Assert.Equal("first", RestartInZone("first"));
        Assert.Equal("77", Call(Node(1), "CONFIG", "GET", "maxclients")[1].Text);
    }

    private string RestartInZone(string zone)
    {
        Kill(Node(1));
        Node(1).Zone = zone;
        Restart(Node(1));
        AwaitReply("PONG", Node(1), "PING");
        return Call(Node(1), "CONFIG", "GET", "availability-zone")[1].Text;
    }
}
