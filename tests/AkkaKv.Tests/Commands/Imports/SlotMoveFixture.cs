using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>Slot maps and shared steps for tests that move the slot of {hello} from shard a to shard b. {bar} stays with a, {foo} with b.</summary>
internal static class SlotMoveFixture
{
    public static readonly SlotMove Move = new("m1", "a", "b", [new SlotRange(800, 900)]);
    public static readonly SlotMap First = SlotMap.Even(["a", "b"]);
    public static readonly SlotMap Begun = First.Begin(Move)!;
    public static readonly SlotMap Completed = Begun.Complete("m1")!;

    /// <summary>Creates a node of a shard that has received these slot maps.</summary>
    public static TestNode NodeOf(string shard, params SlotMap[] maps)
    {
        var node = new TestNode();
        node.Engine.Cluster = new ClusterState(shard, AddressOf(shard));
        node.Learn(maps);
        return node;
    }

    public static void Learn(this TestNode node, params SlotMap[] maps)
    {
        foreach (SlotMap map in maps)
        {
            node.Engine.Slots.Learn(
                ClusterView.Unknown.With(map).With([.. map.Shards.Select(shard => new Shard(shard, 0, AddressOf(shard), []))]), node.NowMs);
        }
    }

    /// <summary>Starts a slot import at a node, and returns the source's connection to it.</summary>
    public static TestClient StartImport(this TestNode node, string moveId = "m1")
    {
        TestClient source = node.Connect();
        Assert.Equal("OK", source.Line($"CLUSTER IMPORTSLOTS START {moveId}"));
        return source;
    }

    /// <summary>Makes the node a replica, and returns its master's connection.</summary>
    public static TestClient Follow(this TestNode node)
    {
        node.Replication.IsReplica = true;
        node.Engine.Events.RoleChanged(node.NowMs);
        TestClient master = node.Connect();
        master.Session.Kind = SessionKind.Master;
        return master;
    }

    public static void Promote(this TestNode node)
    {
        node.Replication.IsReplica = false;
        node.Engine.Events.RoleChanged(node.NowMs);
    }

    /// <summary>Advances the node's clock by four seconds, so that its background work can finish.</summary>
    public static void Settle(this TestNode node)
    {
        for (int i = 0; i < 40; i++)
        {
            node.Advance(100);
        }
    }

    /// <summary>A client that listens to all keyspace events.</summary>
    public static TestClient Listen(this TestNode node)
    {
        node.Line("CONFIG SET notify-keyspace-events EAn");
        TestClient listener = node.Connect();
        listener.DoMany("PSUBSCRIBE", "__keyevent@*");
        return listener;
    }

    /// <summary>Executes the commands that a slot move has produced; none may fail.</summary>
    public static void Send(this TestNode node, TestClient connection, OutputBuffer commands)
    {
        byte[] bytes = commands.ToArray();
        var batch = new RequestBatch();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        for (int i = 0; i < batch.Count; i++)
        {
            node.Engine.Execute(connection.Session, batch[i], node.NowMs);
        }

        Assert.DoesNotContain(connection.ReceivedText(), reply => reply.StartsWith("(error)", StringComparison.Ordinal));
    }

    private static ShardNode AddressOf(string shard) => new("10.0.0.1", 7000 + shard[0]);
}
