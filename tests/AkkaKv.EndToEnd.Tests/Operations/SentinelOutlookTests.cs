using Akka.Actor;
using Akka.Configuration;
using AkkaKv.Actors.Composition;
using AkkaKv.Cluster;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Operations;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>
/// Tests Hyperion serialization in the real akkakv executable, which cannot generate code at run time. The test acts as the node that serves the status page.
/// </summary>
public sealed class SentinelOutlookTests
{
    private const string Secret = "not-a-secret";

    [Fact]
    public async Task A_sentinel_replies_with_Hyperion_only_to_a_node_with_the_same_record_version()
    {
        var (clusterPort, sentinelPort) = (FreePorts.One(), FreePorts.One());
        using var node = await DataNode.StartAsync(
            "akkakv.roles=[data,sentinel]", "akkakv.name=alone", "akkakv.cluster.name=outlook", $"akkakv.cluster.port={clusterPort}",
            $"akkakv.cluster.secret={Secret}",
            $"akkakv.cluster.seeds=[\"127.0.0.1:{clusterPort}\"]", $"akkakv.sentinel.port={sentinelPort}", "akkakv.sentinel.voters=[alone]",
            "akkakv.sentinel.masters.other.host=127.0.0.1",
            $"akkakv.sentinel.masters.other.port={FreePorts.One()}", "akkakv.sentinel.masters.other.quorum=1");
        using var system = ActorSystem.Create("outlook", ConfigurationFactory.ParseString($$"""
            akka.actor.provider = remote
            akka.remote.secure-cookie = "{{Secret}}"
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """).WithFallback(ActorSystemConfiguration.Defaults));
        var sentinel = system.ActorSelection($"akka.tcp://outlook@127.0.0.1:{clusterPort}/user/node");
        Task<object> AskAsync(int version) => sentinel.Ask(new SentinelViewRequest { OutlookVersion = version }, TimeSpan.FromSeconds(10));

        // Retry until the sentinel's answer is serialized with Hyperion. The sentinel answers in JSON until its self-test of the Hyperion serializer has
        // passed.
        var outlook = await Eventually.ResultAsync("an answer by Hyperion", async () => await AskAsync(SentinelOutlook.Version) as SentinelOutlook);

        Assert.Contains(outlook.Masters, master => master is { Name: "other", Nodes: [{ IsMaster: true }] });
        Assert.Contains("\"other\"", Assert.IsType<SentinelViewResponse>(await AskAsync(0)).Json, StringComparison.Ordinal);
        Assert.IsType<SentinelViewResponse>(await AskAsync(SentinelOutlook.Version + 1));
    }
}
