using AkkaKv.Persistence;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Tests.Router.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.TimeSeries;

/// <summary>Time series on several shards. The keys a, b and c are on one shard each.</summary>
public sealed class ShardedSeriesTests() : RouterTestBase(shards: 3)
{
    [Theory]
    [InlineData("TS.MADD c 2 30 none 1 1 a 2 10 b 2 20", "[2 -ERR 2 2]")]
    [InlineData("TS.QUERYINDEX kind=heat", "[a b c]")]
    [InlineData("TS.MGET SELECTED_LABELS room FILTER kind=heat room!=shed", "[[a [[room hall]] [1 1]] [c [[room hall]] [1 4]]]")]
    [InlineData("TS.MREVRANGE - + FILTER kind=heat GROUPBY room REDUCE avg", "[[room=hall [] [[1 2.5]]] [room=shed [] [[1 2]]]]")]
    [InlineData("TS.MRANGE - + AGGREGATION min,count 5 FILTER room=shed", "[[b [] [[0 2 1]]]]")]
    [InlineData("TS.MRANGE - + FILTER kind", "-ERR")]
    [InlineData("TS.CREATERULE a b AGGREGATION sum 5", "-CROSSSLOT")]
    [InlineData("SELECT 1|TS.QUERYINDEX kind=heat", "OK|[]")]
    public void A_router_covers_all_shards(string requests, string replies)
    {
        Client.Ask("TS.ADD a 1 1 LABELS kind heat room hall|TS.ADD b 1 2 LABELS kind heat room shed|TS.ADD c 1 4 LABELS kind heat room hall");
        Assert.Equal(replies, Client.Ask(requests));
    }

    [Fact]
    public void A_node_with_some_slots_refuses_a_label_query() => Assert.Contains("concerns all shards", World[0].Node.Line("TS.QUERYINDEX kind=heat"));

    [Theory]
    [InlineData("x")]
    [InlineData("@@@@")]
    public void A_malformed_partial_result_is_refused(string part)
    {
        var client = World[0].Node.Connect();
        client.Line("CLIENT ROUTED 1");
        Assert.Contains("malformed", client.Line($"TS.QUERYINDEX a=b @@shard MERGE labels 1 {part} TS.QUERYINDEX a=b"));
        Assert.Contains("malformed", client.Line($"TS.QUERYINDEX a=b @@shard MERGE labels 9 {part}"));
    }

    [Fact]
    public void The_keys_of_a_rule_cannot_get_different_slots()
    {
        using var node = NodeOf("a", First);
        node.Line("CLIENT ROUTED 1");
        Array.ForEach(["TS.CREATE hello", "TS.CREATE bar", "TS.CREATE {hello}:sum"], line => node.Line(line));

        Assert.Contains("common hash tag", node.Line("TS.CREATERULE hello bar AGGREGATION sum 10"));
        Assert.Equal("OK", node.Line("TS.CREATERULE hello {hello}:sum AGGREGATION sum 10"));
        Assert.Contains("common hash tag", node.Line("RENAME {hello}:sum {bar}:sum"));
        Assert.Equal("OK", node.Line("RENAME {hello}:sum {hello}:total"));
    }

    [Fact]
    public void A_rule_stays_right_while_its_slot_moves()
    {
        using var source = NodeOf("a", First);
        using var target = NodeOf("b", First, Begun);
        Array.ForEach(
            [
                "CLIENT ROUTED 1", "TS.CREATE hello LABELS a b", "TS.CREATE {hello}:sum", "TS.CREATERULE hello {hello}:sum AGGREGATION sum 10",
                "TS.ADD hello 1 1",
            ],
            line => source.Line(line));
        var connection = target.StartImport();
        using (var snapshot = source.Store.TryBeginSnapshot(inParts: true)!)
        {
            var dump = new SnapshotCommandDump(snapshot, _ => true, source.NowMs, SystemClock.Instance, SystemBackgroundWorkRunner.Instance);
            while (!dump.IsComplete)
            {
                target.Send(connection, dump.WritePiece());
            }
        }

        source.Engine.Propagation.ForgetSelectedDatabase();
        var stream = source.Replication.Moving = source.Engine.CreateSlotMoveStream(Move);

        // The MSET names a key that stays, so the transaction's keys are sent as values and not as commands.
        Array.ForEach(
            ["TS.MADD hello 2 2 hello 10 4", "MULTI", "TS.ADD hello 20 8", "MSET bar 1 {hello}:x 1", "EXEC", "DEL bar", "TS.ADD hello 21 16"],
            line => source.Line(line));
        target.Send(connection, stream.Output);
        Assert.Equal("OK", connection.Line("CLUSTER IMPORTSLOTS END m1"));
        target.Learn(Completed);

        Assert.Equal(DataDigest.Of(source.Store), DataDigest.Of(target.Store));
        target.Line("TS.ADD hello 30 0");
        Assert.Equal("[[0 3] [10 4] [20 24]]", CompactReplyFormatter.Of(target.Do("TS.RANGE", "{hello}:sum", "-", "+")));
    }
}
