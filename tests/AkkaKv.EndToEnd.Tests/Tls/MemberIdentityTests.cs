using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>The members of <c>akkakv start</c> depend on neither the default user nor the clients' certificates.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class MemberIdentityTests
{
    [LinuxFact]
    public async Task Machines_join_and_outlive_their_master_without_the_default_user_and_client_certificates()
    {
        using var cluster = await StartedCluster.StartAsync(members: 1, new() { Settings = ["akkakv.tls.auth-clients=no"] });
        var founder = cluster.Members[0];
        Assert.Equal("OK", (await founder.CallAsync("ACL", "SETUSER", "admin", "on", ">secret", "~*", "&*", "+@all")).Text);
        cluster.User = ("admin", "secret");
        Assert.Equal("OK", (await founder.CallAsync("ACL", "SETUSER", "default", "off", "-@all")).Text);
        Assert.Equal("OK", (await founder.CallAsync("SET", "key", "kept")).Text);

        await Task.WhenAll(cluster.JoinAsync(), cluster.JoinAsync());
        await cluster.AwaitHealthyAsync();
        await (await cluster.MasterAsync()).KillAsync();

        await Eventually.TrueAsync("a write at the next master", async () => (await cluster.Running[0].CallAsync("SET", "other", "1")).Text == "OK");
        Assert.Equal("kept", (await cluster.Running[0].CallAsync("GET", "key")).Text);
    }
}
