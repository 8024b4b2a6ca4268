using System.Text;
using AkkaKv.Commands;
using AkkaKv.Commands.Search;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Search.Definitions;

/// <summary>Tests search index definitions that come from a master, a restore or the source of a slot move.</summary>
public sealed class ReplicatedIndexDefinitionTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void The_stream_of_Redis_8_defines_indexes_and_aliases()
    {
        Follow(
            "_FT._CREATEIFNX a SCHEMA f TAG", "_FT._CREATEIFNX b SCHEMA f TAG", "_FT._CREATEIFNX c SCHEMA f TAG", "_FT._ALTERIFNX a SCHEMA ADD n NUMERIC",
            "_FT._ALIASADDIFNX x b",
            "_FT.ALIASUPDATE x a", "_FT._ALIASADDIFNX y a", "_FT._ALIASDELIFX y", "_FT._DROPINDEXIFX b _FORCEKEEPDOCS", "FT._DROPIFX c _FORCEKEEPDOCS");

        Assert.Equal(Describe(Make("FT.CREATE a SCHEMA f TAG n NUMERIC", "FT.ALIASADD x a")), Describe(Of(_node)));
        Assert.Empty(_node.Server.Warnings);
        Assert.StartsWith("ERR unknown command", _node.Do("_FT._CREATEIFNX", "d", "SCHEMA", "f", "TAG").Text);
    }

    [Fact]
    public void An_unsupported_definition_is_logged_by_name_and_the_rest_of_its_transaction_is_executed()
    {
        TestClient master = Follow(
            "MULTI", "SET before 1", "_FT._CREATEIFNX tamil LANGUAGE tamil SCHEMA name TEXT", "_FT.NEWER words 1", "FT.LATER hints a",
            "FT.LATER hints b", "SET after 1", "EXEC");

        Assert.Equal(2, _node.Store[0].Count);
        Assert.Equal(0, master.Session.Reply.ErrorCount);
        Assert.Equal(_node.Server.Warnings, _node.Engine.LostWrites.Lines);
        Assert.Collection(
            _node.Server.Warnings,
            line => Assert.Contains("\"words\"", line),
            line => Assert.Contains("\"hints\"", line),
            line => Assert.Matches("\"tamil\".*LANGUAGE", line));
    }

    [Fact]
    public void A_definition_of_our_own_master_that_is_refused_counts_as_a_failure()
    {
        Follow("FT.CREATE tamil LANGUAGE tamil SCHEMA name TEXT");
        Assert.True(_node.Engine.LostWrites.BlocksHandover);
        Assert.Contains("\"tamil\"", Assert.Single(_node.Server.Warnings));
    }

    [Fact]
    public void A_definition_set_tracks_random_changes_and_restores_them_on_another_server_and_its_replica()
    {
        using TestNode target = new(), replica = new();
        var (random, followed) = (new Random(1), IndexDefinitionSet.Empty);
        for (int step = 0; step < 600; step++)
        {
            _node.Line(Draw());
            followed = _node.Propagated.Aggregate(followed, (set, line) => set.After(Words(line).View));
            Assert.Equal(Describe(Of(_node)), Describe(followed));
            target.Line(Draw());
            if (step % 5 == 0)
            {
                Assert.Equal("OK", Restore(target.Client, followed));
                Assert.Equal(Describe(followed), Describe(Of(target)));
            }

            Assert.All(target.Propagated, line => Assert.False(replica.Do(line.Split(' ')).IsError, line));
            Assert.Equal(Describe(Of(target)), Describe(Of(replica)));
        }

        Assert.Empty(followed.SkipErrors);

        string Draw()
        {
            var (one, other) = (random.Next(6), random.Next(6));
            string[] lines =
                [$"FT.CREATE {one} PREFIX 1 p SCHEMA f{other % 2} TAG", $"FT.ALTER {one} SCHEMA ADD f{other} NUMERIC", $"FT.DROPINDEX {one}",
                    $"FT.ALIASUPDATE {one} {other}", $"FT.ALIASDEL {one}", $"FT.SYNUPDATE {one} g{other % 2} w{other}",
                $"FT.DICTADD {one % 2} w{other}", $"FT.DICTDEL {one % 2} w{other} w{one}"];
            return lines[random.Next(lines.Length)];
        }
    }

    [Fact]
    public void A_restore_leaves_identical_indexes_untouched_and_keeps_other_indexes_only_on_request()
    {
        _node.Line("FT.CREATE same SCHEMA f TAG");
        _node.Line("FT.CREATE own SCHEMA f TAG");
        SearchIndexCatalogEntry? same = _node.Engine.Indexes.Find("same");
        _node.Replication.DropPropagated();

        Assert.Equal("OK", Restore(_node.Client, Make("FT.CREATE same SCHEMA f TAG"), keepsOthers: true));
        Assert.Empty(_node.Propagated);
        Assert.Equal("OK", Restore(_node.Client, Make("FT.CREATE same SCHEMA f TAG")));
        Assert.Equal(["FT.DROPINDEX own"], _node.Propagated);
        Assert.Same(same, _node.Engine.Indexes.Find("same"));
    }

    [Theory]
    [InlineData("*1\r\n$9\r\nFT.CREATE\r\n", "FLUSH")]
    [InlineData("*2\r\n$9\r\nFT.CREATE\r\n$1\r\n", "FLUSH")]
    [InlineData("*2\r\n$9\r\nFT.CREATE\r\n$1\r\ni\r\n", "FLUSH")]
    [InlineData("*2\r\n$8\r\nFLUSHALL\r\n$4\r\nSYNC\r\n", "FLUSH")]
    [InlineData("", "APPEND")]
    public void A_restore_with_wrong_arguments_changes_nothing(string payload, string policy)
    {
        _node.Line("FT.CREATE own SCHEMA f TAG");
        Assert.True(_node.Do("FT._RESTORE", payload, policy).IsError);
        Assert.Single(_node.Engine.Indexes.All);
    }

    [Fact]
    public void A_restore_cannot_drop_indexes_on_keys_that_the_user_may_not_read()
    {
        _node.Line("FT.CREATE own SCHEMA f TAG");
        _node.Line("ACL SETUSER u on nopass ~u:* +@all");
        TestClient client = _node.Connect();
        client.Line("AUTH u any");
        Assert.Contains("NOPERM", Restore(client, IndexDefinitionSet.Empty));
    }

    [Theory]
    [InlineData("idle", "[]", "[brought]")]
    [InlineData("b", "[own]", "[own]")]
    public void The_target_of_a_move_takes_the_definitions_of_the_source_only_while_it_has_no_slots(string shard, string atStart, string atEnd)
    {
        SlotMap map = SlotMap.Even(["a", "b", "idle"]).With([new SlotRange(10_000, KeySlot.Count - 1)], "b")
            .Begin(new SlotMove("m1", "a", shard, [new SlotRange(0, 9)]))!;
        _node.Line("FT.CREATE own SCHEMA f TAG");
        _node.Engine.Cluster = new ClusterState(shard, new ShardNode("10.0.0.1", 7001));
        _node.Engine.Slots.Learn(ClusterView.Unknown.With(map), _node.NowMs);
        TestClient source = _node.Connect();

        Assert.Equal("OK", source.Line("CLUSTER IMPORTSLOTS START m1"));
        Assert.Equal(atStart, Names());
        Assert.Equal("OK", Restore(source, Make("FT.CREATE brought SCHEMA f TAG")));
        Assert.Equal(atEnd, Names());

        string Names() => $"[{string.Join(' ', _node.Engine.Indexes.All.Select(entry => entry.Definition.Name))}]";
    }

    private static OwnedRequestArguments Words(string line) => new([.. line.Split(' ').Select(Encoding.Latin1.GetBytes)]);

    private static IndexDefinitionSet Make(params string[] lines) => lines.Aggregate(IndexDefinitionSet.Empty, (set, line) => set.After(Words(line).View));

    private static IndexDefinitionSet Of(TestNode node) => IndexDefinitionSet.Of(node.Engine.Indexes.GetDefinitionRequests());

    private static string Describe(IndexDefinitionSet set) => Encoding.Latin1.GetString(set.ToCommand(keepsOthers: false).View[1]);

    private static string Restore(TestClient client, IndexDefinitionSet set, bool keepsOthers = false) =>
        client.Ask("FT._RESTORE", Describe(set), keepsOthers ? "REPLACE" : "FLUSH");

    private TestClient Follow(params string[] lines)
    {
        TestClient master = _node.Connect();
        master.Session.Kind = SessionKind.Master;
        Array.ForEach(lines, line => master.DoMany(line.Split(' ')));
        return master;
    }
}
