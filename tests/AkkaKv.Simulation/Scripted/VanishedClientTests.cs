using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests that, as in Redis, the requests that a client sent before it disconnected are still executed.</summary>
public sealed class VanishedClientTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void Requests_that_wait_behind_an_unanswered_one_are_executed()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, DownAfterMs = 10_000 });
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "SET", "hello", "in the first shard"));
        Pause(Node(1));

        // The router holds PUBLISH back until the earlier commands of the pipeline have been answered.
        string[][] pipeline = [["EVAL", "return redis.call('DEL', KEYS[1])", "1", "hello"], ["PUBLISH", "news", "deleted"],
            ["SET", "key", "in the second shard"]];
        client.Send(pipeline, 10_000, (replies, _) => Assert.All(replies, Assert.Null));
        World.Run(100);
        client.Close();
        World.Run(100);
        Resume(Node(1));
        World.Run(2_000);

        Assert.Equal("1", Ask(Router, "EXISTS", "key"));
    }
}
