using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests that a router that gets SIGTERM still answers the requests it has already forwarded to a master, and closes each client connection between two
/// requests.
/// </summary>
public sealed class RouterStopTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const long DrainTimeoutMs = 8_000;
    private const long TimeoutMs = 60_000;

    private SimulatedHost OtherRouter => World.Hosts.Last(host => host.HasRouter);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Under_load_every_write_is_answered_or_was_not_executed(int shards)
    {
        StartTwoRouters(shards);
        Dictionary<string, long> answered = [];
        for (var client = 0; client < 12; client++)
        {
            IncrementUntilClosed(Connect(Router), $"counter{client}", depth: 1 + (client % 4 * 5), answered);
        }

        World.Run(50);

        // Pause the data nodes, so that every client has writes in flight when the router gets SIGTERM.
        SimulatedHost[] nodes = [.. World.DataHosts];
        Pause(nodes);
        World.Run(20);
        Terminate(Router);
        World.Run(100);
        Resume(nodes);
        Await("the end of the router", () => Router.Process is null, DrainTimeoutMs / 2);

        Assert.Equal(12, answered.Count);
        Assert.All(answered, counter => Assert.Equal($"{counter.Value}", Ask(OtherRouter, "GET", counter.Key)));
    }

    [Fact]
    public void An_open_transaction_is_finished_while_idle_and_new_clients_are_turned_away()
    {
        StartTwoRouters(shards: 2);
        var (busy, idle) = (Connect(Router), Connect(Router));
        Assert.Equal("PONG", Ask(idle, "PING"));
        Assert.Equal("OK", Ask(busy, "WATCH", "key"));

        Terminate(Router);
        World.Run(1_000);
        Assert.True(idle.WasClosedByServer);
        Assert.Equal(NoAnswer, Ask(Router, "PING"));
        Assert.Equal("OK", Ask(busy, "MULTI"));
        Assert.Equal("QUEUED", Ask(busy, "SET", "key", "finished"));
        Assert.NotEqual(NoAnswer, Ask(busy, "EXEC"));

        Await("the end of the router", () => Router.Process is null, DrainTimeoutMs / 2);
        Assert.True(busy.WasClosedByServer);
        Assert.Equal("finished", Ask(OtherRouter, "GET", "key"));
    }

    [Fact]
    public void A_transaction_that_is_never_finished_holds_the_router_only_for_the_timeout()
    {
        StartTwoRouters(shards: 1);
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "MULTI"));
        Assert.Equal("QUEUED", Ask(client, "SET", "key", "abandoned"));

        Terminate(Router);
        World.Run(DrainTimeoutMs - 1_000);
        Assert.True(client.IsOpen);
        Await("the end of the router", () => Router.Process is null, DrainTimeoutMs / 2);
        Assert.Equal("0", Ask(OtherRouter, "EXISTS", "key"));
    }

    [Fact]
    public void A_waiting_worker_is_disconnected_and_takes_no_later_job()
    {
        StartTwoRouters(shards: 2);
        var worker = Connect(Router);
        RespValue? answer = null;
        worker.Call(["BLPOP", "jobs", "0"], TimeoutMs, reply => answer = reply);
        World.Run(200);

        Terminate(Router);
        Await("the end of the worker's connection", () => worker.WasClosedByServer, DrainTimeoutMs / 2);
        Assert.Equal("1", Ask(OtherRouter, "RPUSH", "jobs", "first"));
        Await("the end of the router", () => Router.Process is null, DrainTimeoutMs / 2);
        Assert.Null(answer);
        Assert.Equal("1", Ask(OtherRouter, "LLEN", "jobs"));
    }

    private static void IncrementUntilClosed(SimulatedRespClient link, string key, int depth, Dictionary<string, long> answered) =>
        link.Send([.. Enumerable.Repeat<string[]>(["INCR", key], depth)], TimeoutMs, (replies, _) =>
        {
            foreach (var reply in replies.OfType<RespValue>())
            {
                Assert.Equal((answered[key] = answered.GetValueOrDefault(key) + 1).ToString(CultureInfo.InvariantCulture), reply.Text);
            }

            if (link.IsOpen)
            {
                IncrementUntilClosed(link, key, depth, answered);
            }
        });

    private void StartTwoRouters(int shards) =>
        Start(new() { Layout = shards == 1 ? DataNodeLayout.OneMaster : DataNodeLayout.DeclaredShards, Shards = shards, Routers = 2, DownAfterMs = 10_000 });
}
