using AkkaKv.Router;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>A pipeline reaches its master without waiting for replies, up to a bound in bytes.</summary>
public sealed class DeepPipelineTests() : RouterTestBase(shards: 1)
{
    [Theory]
    [InlineData(1, "SET b VALUE", 8_000, 200)]
    [InlineData(3, "SET b VALUE", 8_000, 200)]
    [InlineData(1, "SET b VALUE", 1, 5_000)]
    [InlineData(3, "EVAL return(1) 1 b", 0, 1_000)]
    [InlineData(3, "MULTI|INCR b|EXEC", 0, 1_000)]
    public void The_whole_pipeline_is_sent_before_its_first_reply(int shards, string requests, int valueBytes, int times)
    {
        World = new RouterSimulation(shards);
        Client.SendsArrays = true;
        var half = Repeat(requests.Replace("VALUE", new string('x', valueBytes), StringComparison.Ordinal), times / 2);
        SendUnanswered(half);
        Client.Send(half);

        var count = times * requests.Split('|').Length;
        Assert.Equal(count, World.Loop.Clients.Single().Routes.InFlight);
        World.Master.HoldsReplies = false;
        Assert.Equal(count, Client.ReadValues().Count(reply => !reply.IsError));
    }

    [Fact]
    public void A_pipeline_to_another_shard_than_its_home_keeps_its_order()
    {
        World = new RouterSimulation(shards: 3);
        World[2].Before("INCRBY a 1", () => World[2].HoldsReplies = true);
        Client.Send($"{Repeat("INCR a", 300)}|{Repeat("INCRBY a 1", 700)}");
        Assert.Equal("1000", World[2].Ask("GET a"));

        World[2].HoldsReplies = false;
        Assert.Equal(string.Join('|', Enumerable.Range(1, 1_000)), Client.Read());
    }

    [Fact]
    public void A_push_message_is_not_taken_for_a_reply_of_a_group()
    {
        var (id, reader) = (Client.Ask("CLIENT ID"), World.Connect());
        Client.Ask("HELLO 3");
        reader.Ask($"CLIENT TRACKING ON REDIRECT {id}|GET k");
        Client.SendsArrays = true;
        Client.Send(Repeat("INCR k", 320));

        Assert.Equal(321, Client.ReadValues().Count);
    }

    [Fact]
    public void Clients_slow_down_before_they_reach_the_memory_limit()
    {
        World = new RouterSimulation(limits: new RouterLimits { TotalBytesMax = 2 * 1024 * 1024 });
        var (other, request) = (World.Connect(), $"SET b {new string('x', 60_000)}");
        World.Master.HoldsReplies = true;
        for (var i = 0; i < 25; i++)
        {
            Client.Send(request);
            other.Send(request);
        }

        Assert.False(Client.IsClosed || other.IsClosed);
        Assert.NotEmpty(Client.Socket.ToRouter);
    }

    private static string Repeat(string requests, int times) => string.Join('|', Enumerable.Repeat(requests, times));
}
