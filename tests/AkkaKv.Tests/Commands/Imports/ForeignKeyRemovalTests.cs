using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>Tests that a node deletes keys in another shard's slots only when it has proof that the owning shard has those keys.</summary>
public sealed class ForeignKeyRemovalTests
{
    private static readonly SlotMove Other = new("m3", "b", "a", [new SlotRange(16000, 16000)]);
    private static readonly SlotMap Returning = Completed.Begin(new SlotMove("m2", "b", "a", Move.Slots))!;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_promoted_replica_keeps_the_keys_of_a_returning_slot(bool hasHeardOfTheMove)
    {
        using TestNode replica = NodeOf("a", First);
        TestClient master = replica.Follow();
        master.DoMany("SET", "hello", "old");
        replica.Learn(Begun, Completed);
        master.DoMany("UNLINK", "hello");
        master.DoMany("SET", "hello", "new");
        replica.Learn(hasHeardOfTheMove ? [Returning, Returning.Begin(Other)!] : []);
        replica.Promote();
        replica.Settle();

        replica.Learn(Returning.Begin(Other)!.Complete("m2")!);
        Assert.Equal("\"new\"", replica.Line("GET hello"));
    }

    [Fact]
    public void Leftovers_stay_once_their_slot_is_returning_until_the_source_starts()
    {
        using TestNode node = NodeOf("a", First);
        node.Line("SET hello 1");
        node.Learn(Begun, Completed, Returning);
        node.Settle();
        Assert.Equal(1, node.Store[0].Count);

        Assert.StartsWith("(error) TRYAGAIN", node.Connect().Line("CLUSTER IMPORTSLOTS START m2"));
        node.Settle();
        node.StartImport("m2");
        Assert.Null(node.Server.EndKeepAside);
    }

    [Fact]
    public void A_restarted_target_keeps_a_complete_import()
    {
        using TestNode target = Loaded("a", Returning, Returning.Begin(Other)!);
        target.Learn(Returning.Begin(Other)!.Complete("m2")!);
        Assert.Equal("\"1\"", target.Line("GET hello"));
        Assert.Empty(target.Server.Warnings);
    }

    [Fact]
    public void A_demoted_target_does_not_discard_the_keys_that_its_successor_imports()
    {
        using TestNode target = NodeOf("b", First, Begun);
        TestClient source = target.StartImport();
        target.Follow().DoMany("SET", "hello", "1");
        source.Disconnect();
        target.Promote();
        target.Settle();
        Assert.Equal(1, target.Store[0].Count);
    }

    [Fact]
    public void Neither_another_move_nor_a_late_start_discards_a_complete_import()
    {
        using TestNode target = NodeOf("b", First, Begun, Begun.Begin(new SlotMove("m2", "a", "b", [new SlotRange(1, 1)]))!);
        TestClient earlier = target.Connect();
        TestClient source = target.StartImport();
        source.Line("SET hello 1");
        source.Line("CLUSTER IMPORTSLOTS END m1");
        Assert.StartsWith("(error) TRYAGAIN", target.Connect().Line("CLUSTER IMPORTSLOTS START m2"));
        Assert.StartsWith("(error) ERR", earlier.Line("CLUSTER IMPORTSLOTS START m1"));
        target.Settle();
        Assert.Equal(1, target.Store[0].Count);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_promoted_replica_removes_the_leftovers_of_a_move_that_it_saw(string shard)
    {
        using TestNode replica = NodeOf(shard, First, Begun);
        replica.Follow().DoMany("SET", "hello", "1");
        replica.Learn(shard == "a" ? Completed : Begun.Cancel("m1")!);
        replica.Promote();
        replica.Settle();
        Assert.Equal(0, replica.Store[0].Count);
    }

    [Fact]
    public void Keys_of_other_slots_in_a_loaded_file_are_kept_hidden_and_reported()
    {
        using TestNode node = Loaded("a", Completed);
        Assert.Equal(1, node.Store[0].Count);
        Assert.Equal("(integer) 0", node.Line("DBSIZE"));
        Assert.Equal("[]", node.Line("KEYS *"));
        Assert.Equal("[\"0\", []]", node.Line("SCAN 0 COUNT 100"));
        Assert.DoesNotContain("db0", node.Line("INFO keyspace"), StringComparison.Ordinal);
        Assert.Contains("cluster_stray_keys:1", node.Line("INFO cluster"), StringComparison.Ordinal);
        Assert.Contains("holds 1 key of slots", Assert.Single(node.Server.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Foreign_keys_in_a_file_loaded_after_the_first_slot_maps_are_also_kept_hidden_and_reported()
    {
        using TestNode node = NodeOf("a");
        node.Server.Loading = new LoadingProgressInfo(0, 0, 0);
        node.Learn(First, Begun, Completed);
        node.Settle();
        node.Store[0].SetString("hello"u8, "1"u8, Database.NoExpiry);
        node.Server.Loading = null;
        node.Settle();
        Assert.Equal(1, node.Store[0].Count);
        Assert.Equal("(integer) 0", node.Line("DBSIZE"));
        Assert.Single(node.Server.Warnings);
    }

    [Fact]
    public void A_map_in_which_a_slot_has_moved_without_this_node_deletes_nothing()
    {
        using TestNode node = Loaded("a", First, Completed);
        Assert.Equal(1, node.Store[0].Count);
    }

    [Fact]
    public void An_older_map_deletes_no_import()
    {
        using TestNode target = NodeOf("b", First, Begun);
        target.StartImport().Line("SET hello 1");
        target.Learn(First);
        target.Settle();
        Assert.Equal(1, target.Store[0].Count);
    }

    [Fact]
    public void A_move_that_is_cancelled_before_it_starts_deletes_no_stray_key()
    {
        using TestNode node = Loaded("b", First, Begun, Begun.Cancel("m1")!);
        Assert.Equal(1, node.Store[0].Count);
    }

    [Theory]
    [InlineData("CLUSTER IMPORTSLOTS START m1", "(error) TRYAGAIN")]
    [InlineData("CLUSTER DELSTRAYKEYS", "(integer) 1")]
    public void Stray_keys_are_removed_only_after_the_files_were_kept_aside(string request, string reply)
    {
        using TestNode node = Loaded("b", request.EndsWith("m1", StringComparison.Ordinal) ? Begun : First);
        Assert.EndsWith("No space left on device", KeepAside(node, request, () => node.Server.EndKeepAside!("No space left on device")));
        Assert.Equal(1, node.Store[0].Count);

        Assert.StartsWith(reply, KeepAside(node, request, () =>
        {
            Assert.StartsWith("(error) TRYAGAIN", node.Line(request));
            Assert.Equal(1, node.Store[0].Count);
            node.Server.EndKeepAside!(null);
        }));
        Assert.Equal(["UNLINK hello"], node.Propagated);
    }

    [Fact]
    public void Stray_keys_stay_if_their_slots_may_have_changed_hands_while_the_files_were_kept_aside()
    {
        using TestNode node = Loaded("b", First);
        Assert.StartsWith("(error) TRYAGAIN", KeepAside(node, "CLUSTER DELSTRAYKEYS", () =>
        {
            node.Learn(Begun);
            node.Server.EndKeepAside!(null);
        }));
        Assert.Equal(1, node.Store[0].Count);
    }

    [Fact]
    public void Imported_keys_are_not_stray_keys()
    {
        using TestNode node = Loaded("b", Begun);
        Assert.Equal("(integer) 0", node.Line("CLUSTER DELSTRAYKEYS"));
        node.Settle();
        Assert.Equal(1, node.Store[0].Count);
    }

    /// <summary>Sends a request that waits until the files are kept aside, and returns its reply.</summary>
    private static string KeepAside(TestNode node, string request, Action meanwhile)
    {
        TestClient client = node.Connect();
        client.CanAwaitDisk = true;
        Assert.Empty(client.DoMany(request.Split(' ')));
        node.Settle();
        meanwhile();
        node.Settle();
        return Assert.Single(client.Received()).ToString();
    }

    /// <summary>Creates a master that already has the key "hello", as if loaded from its file, and then receives the given slot maps.</summary>
    private static TestNode Loaded(string shard, params SlotMap[] maps)
    {
        TestNode node = NodeOf(shard);
        node.Store[0].SetString("hello"u8, "1"u8, Database.NoExpiry);
        foreach (SlotMap map in maps)
        {
            node.Learn(map);
            node.Settle();
        }

        return node;
    }
}
