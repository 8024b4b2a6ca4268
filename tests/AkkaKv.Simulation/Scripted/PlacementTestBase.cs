using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Changes a placement rule on two shards. A paused master confirms nothing, which holds a change in the wanted stage.</summary>
public abstract class PlacementTestBase(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private protected const string Prefix = "bull:";

    private protected static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = "always" };
    private protected static readonly int Slot = KeySlot.Of("bull:"u8);

    /// <summary>The shard to which the rule gives the keys, and the other one.</summary>
    private protected static readonly string Home = Slot < KeySlot.Count / 2 ? "shard1" : "shard2", Away = Home == "shard1" ? "shard2" : "shard1";

    private protected static readonly string[] Keys = [.. Enumerable.Range(0, 10).Select(number => $"{Prefix}{number}")];

    /// <summary>A key that the rule takes away from its shard, and a hash tag of that shard.</summary>
    private protected static readonly string Stranger = Keys.First(IsAway), AwayTag = IsAway("a") ? "{a}" : "{b}";

    private protected static bool IsAway(string key) => KeySlot.Of(Encoding.ASCII.GetBytes(key)) < KeySlot.Count / 2 == (Away == "shard1");

    /// <summary>Returns the refusal, which is empty if the change was made.</summary>
    private protected string Change(string verb)
    {
        Assert.Equal("OK", Ask(MasterOf(Home), "CLUSTER", "PLACEMENT", verb, Prefix));
        return AwaitOutcome();
    }

    private protected string AwaitOutcome()
    {
        AwaitState("settled", "");
        World.Run(200);
        return ReadState(MasterOf(Home)).Field("refusal");
    }

    private protected RespValue ReadState(SimulatedHost node) => Call(node, "CLUSTER", "PLACEMENT", "LIST");

    private protected void AwaitState(string stage, string readyShards) => Await(
        $"the stage {stage}", () => ReadState(MasterOf(Home)) is var state && (state.Field("stage"), state.Field("empty_shards")) == (stage, readyShards));

    private protected void Unpause(string shard) => Assert.Equal("OK", Ask(MasterOf(shard), "CLIENT", "UNPAUSE"));

    private protected void BeginMove(string from, string to, int? slot = null) => Assert.Equal(
        "OK", Ask(MasterOf(from), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{slot ?? Slot}", $"{slot ?? Slot}", "NODE", Ask(MasterOf(to), "CLUSTER", "MYID")));

    private protected void AwaitMove(string from)
    {
        Await("the move", () => Call(MasterOf(from), "CLUSTER", "GETSLOTMIGRATIONS")[0].Field("state") == "success");
        World.Run(1_000);
    }

    /// <summary>Checks that every node has the rule, that the nodes of one shard count so many keys in its slot, and that no key is hidden.</summary>
    private protected void AssertAllAt(string shard, int count) => Assert.All(World.DataHosts, node =>
    {
        var master = MasterOf(shard);
        var expected = node == master || Info(node, "replication", "master_host") == master.Address ? count : 0;
        Await($"the keys at {node}", () => Ask(node, "CLUSTER", "COUNTKEYSINSLOT", $"{Slot}") == $"{expected}", 5_000);
        Assert.Equal(($"{Slot}", "0"), (Ask(node, "CLUSTER", "KEYSLOT", Stranger), Info(node, "cluster", "cluster_foreign_keys")));
    });

    /// <summary>Sends a pipeline through the router. The result gives its replies, or null while it waits.</summary>
    private protected Func<string?> Begin(string pipeline)
    {
        string? shown = null;
        Connect(Router).Send(Parse(pipeline), PatienceMs, (replies, _) => shown = Show(replies));
        World.Run(50);
        return () => shown;
    }
}
