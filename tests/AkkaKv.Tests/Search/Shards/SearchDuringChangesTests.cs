using AkkaKv.Engine.Cluster;

namespace AkkaKv.Tests.Search.Shards;

/// <summary>Tests search queries that run while the hash slot of the key "hello" moves from the first shard to the second, or while a master fails.</summary>
public sealed class SearchDuringChangesTests : ShardedSearchTestBase
{
    public SearchDuringChangesTests() => Fill();

    [Fact]
    public void A_document_that_two_shards_have_is_found_once_before_and_after_its_slot_moves()
    {
        Replay(World[1], "HSET hello n 4");
        Assert.Equal(AllFound, Client.Ask(Search));

        World.Move("hello", to: 1);

        Assert.Equal(AllFound, Client.Ask(Search));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_search_waits_while_only_one_of_the_two_masters_knows_of_a_move(int informed)
    {
        Replay(World[1], "HSET hello n 4");
        World.BeginMove("hello", to: 1);
        World.CompleteMoveAtRouter();
        World.Tell(informed);
        Client.Send(Search);
        Assert.Equal("", Client.ReadAfter(300));

        World.TellMasters();

        Assert.Equal(AllFound, Client.ReadAfter(300));
    }

    [Fact]
    public void A_search_fails_when_the_masters_disagree_about_a_slot_for_too_long()
    {
        World.BeginMove("hello", to: 1);
        World.CompleteMoveAtRouter();
        World.Tell(0);

        Assert.StartsWith("TRYAGAIN The shards have not searched every slot exactly once", TextAfter(2 * ParkedTooLongMs, Search));
    }

    [Fact]
    public void A_master_returns_no_results_until_the_slot_move_of_its_predecessor_is_decided()
    {
        Replay(World[1], "HSET hello n 0");
        World.BeginMove("hello", to: 1);
        World.TellMasters();
        Client.Send(Search);
        World.CompleteMove();

        Assert.Equal("[4 hello a b c]", Client.ReadAfter(100));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_shard_aborts_its_part_of_a_search_when_a_slot_moves_away_between_slices(bool returns)
    {
        var slow = World.Master.Node;
        slow.Server.NanosecondsPerLook = 1_000_000;
        Replay(World.Master, "SWAPDB 0 1");
        Replay(World.Master, "SWAPDB 0 1");
        Client.Send(Search);
        Assert.Equal("", Client.Read());

        Replay(World[1], "HSET hello n 4");
        World.Move("hello", to: 1);
        Replay(World.Master, "DEL hello");
        if (returns)
        {
            World.Move("hello", to: 0);
        }

        slow.Server.NanosecondsPerLook = 0;
        slow.Advance(1);
        if (returns)
        {
            Replay(World.Master, "HSET hello n 4");
        }

        Assert.Equal(AllFound, Client.ReadAfter(100));
    }

    [Fact]
    public void A_search_fails_while_a_shard_is_down()
    {
        World[2].Kill();

        Assert.StartsWith("TRYAGAIN No master", TextAfter(ParkedTooLongMs, Search));
    }

    [Fact]
    public void A_part_that_is_lost_with_its_master_is_requested_from_the_next_master()
    {
        World[2].HoldsReplies = true;
        Client.Send($"{Search}|PING");
        World[2].Kill();
        World.Replace(2, prepare: master =>
        {
            Replay(master, Create);
            Replay(master, "HSET a n 1");
        });

        Assert.Equal($"{AllFound}|PONG", Client.Read());
    }

    [Theory]
    [InlineData(Search)]
    [InlineData("FT._LIST")]
    [InlineData("FT.INFO idx")]
    public void A_master_that_has_come_back_without_its_shard_does_not_make_the_index_look_incomplete(string request)
    {
        Replay(World[1], "FT.DROPINDEX idx");
        World[1].Node.Engine.Cluster = new ClusterState("", World[1].Address);
        World.Tell(1);

        Assert.StartsWith("TRYAGAIN", TextAfter(2 * ParkedTooLongMs, request));
    }

    [Fact]
    public void A_shard_without_the_index_is_named()
    {
        Replay(World[1], "FT.DROPINDEX idx");

        Assert.StartsWith("ERR Shard 'shard1' lacks this index", TextAfter(2_000, Search));
    }

    [Fact]
    public void Shards_with_different_definitions_are_named()
    {
        Replay(World[2], "FT.ALTER idx SCHEMA ADD t TAG");

        Assert.StartsWith("ERR Shards 'shard0' and 'shard2' define this index differently", TextAfter(2_000, Search));
    }

    [Fact]
    public void A_search_waits_for_a_change_of_the_index_that_is_on_its_way()
    {
        Replay(World.Master, "FT.ALTER idx SCHEMA ADD t TAG");
        Client.Send(Search);
        Replay(World[1], "FT.ALTER idx SCHEMA ADD t TAG");
        Replay(World[2], "FT.ALTER idx SCHEMA ADD t TAG");

        Assert.Equal(AllFound, Client.ReadAfter(100));
    }
}
