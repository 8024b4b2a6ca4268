using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Router.Harness;

/// <summary>A real command engine behind the router, whose role and speed the test controls.</summary>
internal sealed class TestMaster : IDisposable
{
    private readonly List<MasterLink> _links = [];
    private readonly Dictionary<string, Action> _before = [];

    public TestMaster(string shard, int number, bool hasSlots, bool trustsRouter)
    {
        (Shard, Epoch, Address) = (shard, number, new ShardNode("10.0.0.1", 7000 + number));
        Node = new TestNode(new ServerSettings { ClusterSecret = new(trustsRouter ? RouterSimulation.Secret : "") });
        Node.Server.Facts = Node.Server.Facts with { RunId = $"run-{number}" };
        Node.Engine.Cluster = hasSlots ? new ClusterState(shard, Address) : null;
    }

    public string Shard { get; }

    public long Epoch { get; }

    public ShardNode Address { get; }

    public TestNode Node { get; }

    /// <summary>The client requests that this test master has received. The router's own control commands are not included.</summary>
    public List<string> Requests { get; } = [];

    /// <summary>The router's own commands that this test master has received, without CLIENT ROUTED.</summary>
    public List<string> RouterRequests { get; } = [];

    /// <summary>While set, the master reads no requests.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>While set, the master executes requests, but its replies do not arrive.</summary>
    public bool HoldsReplies { get; set; }

    /// <summary>Called after each request of the router that the catalog would take to the other shards.</summary>
    public Action<TestMaster, OwnedRequestArguments>? OnIndexChange { get; init; }

    public bool IsDead { get; private set; }

    /// <summary>Runs a command on a direct connection.</summary>
    public string Ask(string line) => CompactReplyFormatter.Of(Node.Do(line.Split(' ')));

    /// <summary>Registers an action to run once, just before the test master executes the given request.</summary>
    public void Before(string request, Action action) => _before[request] = action;

    public void Demote()
    {
        Node.Replication.IsReplica = true;
        Node.Engine.Events.RoleChanged(Node.NowMs);
    }

    /// <summary>Closes all of the master's connections, after delivering only the first bytes of the replies that each was holding back.</summary>
    public void DropConnections(int afterBytes = 0)
    {
        _links.ForEach(link => link.Drop(afterBytes));
        _links.Clear();
    }

    /// <summary>
    /// Freezes the fake master, and closes only the connections that have requests in flight. This mimics a killed process, whose sockets do not all close at
    /// once.
    /// </summary>
    public void BeginToDie()
    {
        IsFrozen = true;
        _links.FindAll(link => link.OwesReplies).ForEach(link => link.Drop(afterBytes: 0));
    }

    public void ReplaceReplies(string replies) => _links.ForEach(link => link.ReplaceReplies(replies));

    public void Kill(int afterBytes = 0)
    {
        IsDead = true;
        DropConnections(afterBytes);
    }

    public void Accept(FakeSocket socket, bool isChannel) => _links.Add(new MasterLink(this, socket, isChannel));

    public void OnRequest(string request)
    {
        if (request.StartsWith("CLIENT ROUTED ", StringComparison.Ordinal))
        {
            RouterRequests.Add(request["CLIENT ROUTED ".Length..]);
        }
        else
        {
            Requests.Add(request);
        }

        if (_before.Remove(request, out var action))
        {
            action();
        }
    }

    /// <summary>Lets the master read, execute and answer requests; false if there was nothing to do.</summary>
    public bool Work()
    {
        var hasWorked = false;
        foreach (var link in _links)
        {
            hasWorked |= link.Work();
        }

        _links.RemoveAll(link => link.HasEnded);
        return hasWorked;
    }

    public void Dispose() => Node.Dispose();
}
