namespace AkkaKv.Tests.Router.Harness;

/// <summary>A test with a router and one client.</summary>
/// <param name="shards">How many shards there are.</param>
public abstract class RouterTestBase(int shards) : IDisposable
{
    /// <summary>A duration in milliseconds that exceeds the router's limit on how long a request may wait for a master.</summary>
    protected const long ParkedTooLongMs = 5_200;

    private RouterSimulation? _world;
    private RouterClient? _client;

    /// <summary>The simulated router and its masters. A test may assign a custom simulation before it first reads this property.</summary>
    private protected RouterSimulation World
    {
        get => _world ??= new RouterSimulation(shards);
        set => _world = value;
    }

    private protected RouterClient Client => _client ??= World.Connect();

    public void Dispose()
    {
        _world?.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Sends a pipeline of requests that the first shard's master executes, but whose replies it holds back.</summary>
    protected void SendUnanswered(string pipeline)
    {
        // Only a client's first transaction waits for the reply to its MULTI.
        Client.Ask("MULTI|EXEC");
        Client.Ask("GET b");
        Client.Ask("DEL b");
        World.Master.HoldsReplies = true;
        Client.Send(pipeline);
    }
}
