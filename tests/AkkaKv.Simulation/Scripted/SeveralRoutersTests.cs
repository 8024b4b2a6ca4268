using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests that commands such as CLIENT LIST and CLIENT KILL reach the clients of another router, as if all clients were connected to one server.
/// </summary>
public sealed class SeveralRoutersTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    /// <summary>Two keys that hash to different shards in a cluster of two shards.</summary>
    private static readonly string[] Keys = ["hello", "foo"];

    private SimulatedHost OtherRouter => World.Hosts.Last(host => host.HasRouter);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Clients_of_one_router_are_listed_and_killed_at_the_other(int shards)
    {
        StartTwoRouters(shards);
        var (victim, bystander) = (Connect(Router), Connect(Router));
        var id = Ask(victim, "CLIENT", "ID");
        Assert.Equal("OK", Ask(victim, "CLIENT", "SETNAME", "victim"));
        Assert.Equal("0", Ask(victim, ["EXISTS", .. Keys]));
        Assert.Equal("0", Ask(bystander, ["EXISTS", .. Keys]));

        var listed = Assert.Single(Ask(OtherRouter, "CLIENT", "LIST").Split('\n'), line => line.Contains(" name=victim ", StringComparison.Ordinal));
        Assert.StartsWith($"id={id} ", listed, StringComparison.Ordinal);
        Assert.Equal("1", Ask(OtherRouter, "CLIENT", "KILL", "ID", id));

        // The victim's router reconnects to learn why the connection has ended.
        for (var count = 0; count < 20; count++)
        {
            Assert.DoesNotMatch($" name=victim |(?m)^id={id} ", Ask(bystander, "CLIENT", "LIST"));
        }

        Await("the end of the connection", () => victim.WasClosedByServer, timeoutMs: 1_000);
        Assert.True(bystander.IsOpen);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_subscriber_of_one_router_hears_each_message_of_the_other_once(int shards)
    {
        StartTwoRouters(shards);
        var (subscriber, publisher) = (Connect(Router), Connect(OtherRouter));
        var heard = Listen(subscriber);
        foreach (var channel in Keys)
        {
            Assert.NotEqual(NoAnswer, Ask(subscriber, "SUBSCRIBE", channel));
            Assert.NotEqual(NoAnswer, Ask(subscriber, "SSUBSCRIBE", channel));
        }

        foreach (var channel in Keys)
        {
            Assert.Equal("1", Ask(publisher, "PUBLISH", channel, "news"));
            Assert.Equal("1", Ask(publisher, "SPUBLISH", channel, "news"));
        }

        World.Run(1_000);
        Assert.Equal(["message foo", "message hello", "smessage foo", "smessage hello"],
            heard.Select(message => $"{message[0].Text} {message[1].Text}").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Invalidations_are_redirected_to_a_client_of_the_other_router(int shards)
    {
        StartTwoRouters(shards);
        var (reader, listener) = (Connect(Router), Connect(OtherRouter));
        var heard = Listen(listener);
        var id = Ask(listener, "CLIENT", "ID");
        Assert.NotEqual(NoAnswer, Ask(listener, "SUBSCRIBE", "__redis__:invalidate"));
        Assert.Equal("OK", Ask(reader, "CLIENT", "TRACKING", "ON", "REDIRECT", id));

        foreach (var key in Keys)
        {
            Assert.NotEqual(NoAnswer, Ask(reader, "GET", key));
            Assert.Equal("OK", Ask(OtherRouter, "SET", key, "changed"));
            World.Run(100);
        }

        Assert.Equal(Keys, heard.Select(message => message[2][0].Text));
    }

    private static List<RespValue> Listen(SimulatedRespClient link)
    {
        List<RespValue> heard = [];
        link.Pushed += heard.Add;
        return heard;
    }

    private void StartTwoRouters(int shards) =>
        Start(new() { Layout = shards == 1 ? DataNodeLayout.OneMaster : DataNodeLayout.DeclaredShards, Shards = shards, Routers = 2 });
}
