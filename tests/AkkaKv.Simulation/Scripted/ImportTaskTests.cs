using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Moves;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests CLUSTER MIGRATION IMPORT, which starts a slot move from the target shard. The key <c>hello</c> is in hash slot 866, which the first shard owns.
/// </summary>
public sealed class ImportTaskTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly ClusterOptions TwoNodes = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, NodesPerShard = 1, HasQuorum = false };

    [Fact]
    public void An_import_brings_the_keys_and_has_one_id_at_both_masters()
    {
        var (source, target) = StartWithKey(TwoNodes);

        var id = Ask(target, "CLUSTER", "MIGRATION", "IMPORT", "866", "900", "5", "5", "800", "865");
        Assert.Equal("ERR overlapping import exists for slot range: 5-6", Ask(target, "CLUSTER", "MIGRATION", "IMPORT", "5", "6"));
        Assert.Equal("ERR another ASM task is already in progress", Ask(target, "CLUSTER", "MIGRATION", "IMPORT", "7", "7"));

        AwaitState("completed", id, target, source);
        Assert.Equal("1", Ask(target, "GET", "hello"));
        Assert.Equal(["import", "migrate", "5-5 800-900"], [Status(target, id, "operation"), Status(source, id, "operation"), Status(source, id, "slots")]);
        Assert.Equal(0, Call(target, "CLUSTER", "MIGRATION", "CANCEL", "ALL").Integer);
    }

    [Fact]
    public void Either_master_can_cancel_an_import()
    {
        var (source, target) = StartWithKey(TwoNodes);
        foreach (var cancelling in (SimulatedHost[])[target, source])
        {
            var id = Import(target);
            Await("the source's move", () => Status(source, id, "state") != "");
            World.MoveChecker.NoteCancellation(source, slot: null);

            Assert.Equal(1, Call(cancelling, "CLUSTER", "MIGRATION", "CANCEL", "ID", id).Integer);

            AwaitState("canceled", id, target, source);
            Assert.Equal("1", Ask(source, "GET", "hello"));
        }
    }

    [Fact]
    public void An_import_waits_behind_another_move_and_fails_if_the_source_refuses()
    {
        var (source, target) = StartWithKey(TwoNodes);
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "1", "2", "NODE", Ask(target, "CLUSTER", "MYID")));

        var refused = Ask(target, "CLUSTER", "MIGRATION", "IMPORT", "2", "3");
        AwaitState("failed", refused, target);
        Assert.Contains("moving already", Status(target, refused, "last_error"));

        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "4", "4", "NODE", Ask(target, "CLUSTER", "MYID")));
        AwaitState("completed", Import(target), target, source);
    }

    [Fact]
    public void An_import_fails_when_the_source_dies_and_can_be_requested_again()
    {
        var (source, target) = StartWithKey(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var id = Import(target);
        AwaitLog(source, "begin to move");

        Kill(source);

        AwaitState("failed", id, target);
        AwaitReply("1", Router, "GET", "hello");
        AwaitState("completed", Import(target), target);
        Assert.Equal("1", Ask(target, "GET", "hello"));
    }

    [Fact]
    public void A_scan_through_the_router_finds_a_key_whose_slot_has_moved_to_an_already_scanned_shard()
    {
        var (first, _) = StartWithKey(TwoNodes);
        AwaitReply("OK", Router, "SET", "foo", "1");
        var passed = Call(Router, "CLUSTERSCAN", Call(Router, "CLUSTERSCAN", "0")[0].Text, "COUNT", "1000");
        Assert.Equal("hello", Assert.Single(passed[1].Items).Text);

        AwaitState("completed", Ask(first, "CLUSTER", "MIGRATION", "IMPORT", "12182", "12182"), first);

        var found = new List<string>();
        for (var reply = passed; reply[0].Text != "0"; found.AddRange(reply[1].Items.Select(key => key.Text)))
        {
            reply = Call(Router, "CLUSTERSCAN", reply[0].Text);
        }

        Assert.Equal(["foo"], found);
    }

    private (SimulatedHost Source, SimulatedHost Target) StartWithKey(ClusterOptions options)
    {
        Start(options);
        AwaitReply("OK", Node(1), "SET", "hello", "1");
        return (Node(1), Node(1 + options.NodesPerShard));
    }

    private string Import(SimulatedHost target) => Ask(target, "CLUSTER", "MIGRATION", "IMPORT", "866", "866");

    private string Status(SimulatedHost node, string id, string field) =>
        Call(node, "CLUSTER", "MIGRATION", "STATUS", "ID", id).Items is [var task] ? SlotMoveMonitor.Field(task, field).Text : "";

    private void AwaitState(string state, string id, params SimulatedHost[] nodes) =>
        Await($"the state {state} of {id}", () => nodes.All(node => Status(node, id, "state") == state));
}
