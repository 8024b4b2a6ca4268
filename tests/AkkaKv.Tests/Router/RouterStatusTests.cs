using AkkaKv.Definitions;
using AkkaKv.Engine.State;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Tests which clients may read the cluster status from a router, and how the state of the masters affects the router's readiness.</summary>
public sealed class RouterStatusTests() : RouterTestBase(shards: 1), IClusterStatusSource
{
    private const string Ask = "INFO akkakv_status";

    string IClusterStatusSource.Describe(bool isRedacted) => isRedacted ? "redacted" : "whole";

    [Fact]
    public void The_status_requires_the_INFO_permission()
    {
        World = new RouterSimulation(status: this);
        World.Configure("ACL SETUSER app on >pw +get");
        World.Configure("CONFIG SET requirepass pw");

        Assert.Equal("-NOAUTH|OK|-NOPERM|OK|whole", Client.Ask($"{Ask}|AUTH app pw|{Ask}|AUTH pw|{Ask}"));
    }

    [Theory]
    [InlineData("ACL SETUSER default nopass", "whole")]
    [InlineData("CONFIG SET requirepass pw", "redacted")]
    [InlineData("ACL SETUSER default -info", "redacted")]
    public void Without_a_master_the_status_is_redacted_unless_no_login_was_needed(string setUp, string status)
    {
        World = new RouterSimulation(status: this);
        World.Configure(setUp);
        World.Connect().Ask("PING");
        World.Master.Kill();
        Client.Send(Ask);

        Assert.Equal(status, Client.ReadAfter(1_100));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_router_is_not_ready_while_all_its_masters_refuse_everything(int shardCount, bool isReady)
    {
        World = new RouterSimulation(shardCount);
        World.Master.Node.Engine.Shard.Refusal = QuorumAccessState.OffsetsUnknown;
        Assert.Equal(isReady, Probe());

        World.Master.Node.Engine.Shard.Refusal = null;
        Assert.True(Probe());
    }

    private bool Probe()
    {
        World.Pass(1_000);
        World.Loop.Begin();
        World.Loop.SurveyMasters();
        World.Settle();
        var report = new RouterReport("", new HostPort("a", 1), 0, 0, 1, 0, 0) { IsReady = World.Loop.IsReady, Survey = World.Loop.SurveyMasters() };
        return NodeHealth.RouterProblem(report, isStopping: false) is null;
    }
}
