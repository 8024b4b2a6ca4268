namespace AkkaKv.Tests.Search.Shards;

public sealed class ShardedIndexDefinitionTests : ShardedSearchTestBase
{
    [Theory]
    [InlineData("FT.CREATE other SCHEMA t TAG", 0, "Index already exists")]
    [InlineData("FT.CREATE other SCHEMA t TAG", 2, "Index already exists")]
    [InlineData("FT.ALTER idx SCHEMA ADD t TAG u TEXT", 0, "Duplicate field")]
    [InlineData("FT.ALIASADD second idx", 1, "Alias already exists")]
    [InlineData("FT.ALIASDEL first", 0, "Alias does not exist")]
    [InlineData("FT.DROPINDEX idx", 0, "Unknown Index name")]
    public void Repeating_a_partly_applied_change_completes_it_and_repeating_it_again_is_an_error(string change, int changed, string error)
    {
        Client.Ask($"{Create}|FT.ALIASADD first idx");
        Replay(World[changed], change);

        Assert.Equal("OK", Client.Ask(change));

        Assert.Equal(DefinitionsOf(changed), DefinitionsOf((changed + 1) % 3));
        Assert.Equal(DefinitionsOf(changed), DefinitionsOf((changed + 2) % 3));
        Assert.StartsWith(error, TextAfter(0, change));
    }

    [Fact]
    public void Another_index_of_the_same_name_at_the_first_shard_leaves_the_others_unchanged()
    {
        Replay(World.Master, "FT.CREATE idx SCHEMA t TAG");

        Assert.Equal("Index already exists", TextAfter(0, Create));
        Assert.Equal("[idx][][]", IndexesOfEachShard());
    }

    [Fact]
    public void No_shard_is_changed_while_one_is_down()
    {
        World[2].Kill();
        World.Pass(100);

        Assert.StartsWith("TRYAGAIN", TextAfter(ParkedTooLongMs, Create));
        Assert.Equal("[][][]", IndexesOfEachShard());
    }

    [Fact]
    public void A_shard_that_refuses_is_reported_and_catches_up_when_the_command_is_repeated()
    {
        World[2].Ask("CONFIG SET min-replicas-to-write 1");
        Assert.StartsWith("UNKNOWNOUTCOME The command may have taken effect at some shards only; repeat it", TextAfter(0, Create));
        Assert.Equal("[]", Client.Ask("FT._LIST"));
        Assert.StartsWith("Unknown index name", TextAfter(0, "FT.INFO idx"));
        World[2].Ask("CONFIG SET min-replicas-to-write 0");

        Assert.Equal("OK|[idx]", Client.Ask($"{Create}|FT._LIST"));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void A_failover_in_the_middle_is_not_noticed(int failing, bool isReplicated)
    {
        Client.Ask("FT._LIST");
        World[failing].HoldsReplies = true;
        Client.Send(Create);
        World[failing].Kill();
        World.Replace(failing, prepare: master => Replay(master, isReplicated ? Create : "PING"));

        Assert.Equal("OK", Client.ReadAfter(100));
        Assert.Equal("[idx][idx][idx]", IndexesOfEachShard());
    }

    [Fact]
    public void A_change_is_acknowledged_only_when_the_owner_of_every_slot_has_made_it()
    {
        World.BeginMove("hello", to: 1);
        World.CompleteMoveAtRouter();
        World.Tell(0);
        Client.Send(Create);
        Assert.Equal("", Client.ReadAfter(100));

        World.TellMasters();

        Assert.Equal("OK", Client.ReadAfter(200));
    }

    [Fact]
    public void Dropping_an_index_with_its_documents_deletes_those_of_all_shards()
    {
        Fill();

        Assert.Equal("OK|0", Client.Ask("FT.DROPINDEX idx DD|DBSIZE"));
    }
}
