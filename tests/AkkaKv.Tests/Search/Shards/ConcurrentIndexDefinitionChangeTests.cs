namespace AkkaKv.Tests.Search.Shards;

public sealed class ConcurrentIndexDefinitionChangeTests : ShardedSearchTestBase
{
    [Theory]
    [InlineData("FT.CREATE new SCHEMA t TAG", "FLUSHALL", "OK")]
    [InlineData("FT.CREATE new SCHEMA t TAG", "FLUSHDB", "OK")]
    [InlineData("FT.CREATE new SCHEMA t TAG", "FT.DROPINDEX new", "OK")]
    [InlineData("FT.CREATE new SCHEMA t TAG", "FT.CREATE new SCHEMA t TAG", "Index already exists")]
    [InlineData("FT.ALIASUPDATE name idx", "FT.ALIASUPDATE name other", "OK")]
    [InlineData("FT.ALTER idx SCHEMA ADD t TAG", "FT.ALTER idx SCHEMA ADD u TAG", "OK")]
    public void A_change_waits_until_the_earlier_one_has_reached_all_shards(string first, string second, string reply)
    {
        var other = World.Connect();
        Client.Ask($"{Create}|FT.CREATE other SCHEMA n NUMERIC");
        World.Master.HoldsReplies = true;
        Client.Send(first);
        World.Master.Requests.Clear();

        other.Send(second);
        Assert.Empty(World.Master.Requests);
        World.Master.HoldsReplies = false;

        Assert.Equal("OK", Client.Read());
        Assert.Equal(reply, other.ReadValues().Single().Text);
        Assert.Equal(DefinitionsOf(0), DefinitionsOf(1));
        Assert.Equal(DefinitionsOf(0), DefinitionsOf(2));
    }

    [Fact]
    public void A_slow_flush_holds_up_a_change_for_a_limited_time_and_another_flush_not_at_all()
    {
        var (flusher, second) = (World.Connect(), World.Connect());
        Array.ForEach([Client, flusher, second], client => client.Ask("FT._LIST"));
        World[2].HoldsReplies = true;
        flusher.Send("FLUSHALL");
        second.Send("FLUSHDB");
        Assert.Contains("FLUSHDB", World.Master.Requests);

        Assert.StartsWith("TRYAGAIN A shard has not answered an earlier command", TextAfter(ParkedTooLongMs, Create));
        World[2].HoldsReplies = false;

        Assert.Equal("OK OK [][][]", $"{flusher.Read()} {second.Read()} {IndexesOfEachShard()}");
        Assert.Equal("OK", Client.Ask(Create));
    }

    [Fact]
    public void A_change_that_fails_or_whose_client_is_closed_lets_the_next_one_run()
    {
        var other = World.Connect();
        Assert.NotEqual("OK", other.Ask("FT.DROPINDEX missing"));
        Assert.Equal("OK", Client.Ask(Create));
        World[2].HoldsReplies = true;
        other.Send("FLUSHALL");

        World.Loop.Clients.First().Abort();
        World[2].HoldsReplies = false;

        Assert.Equal("OK", Client.Ask(Create));
    }

    [Fact]
    public void A_client_that_does_not_read_its_replies_does_not_block_other_clients()
    {
        var stuck = World.Connect();
        Client.Ask("SETRANGE b 600000 x");
        stuck.Ask("FT._LIST");
        stuck.Socket.IsStalled = true;
        stuck.Send("GET b|GET b");
        stuck.Send("FT.CREATE other SCHEMA t TAG");

        Assert.Equal("OK", TextAfter(100, Create));
    }

    [Fact]
    public void Shards_that_define_an_index_differently_are_reported_with_advice_that_helps()
    {
        Replay(World[1], "FT.CREATE idx SCHEMA t TAG");

        Assert.Contains("repeating it does not help; drop the index", TextAfter(0, Create));
        Assert.StartsWith("ERR Shards 'shard0' and 'shard1' define this index differently", TextAfter(1_500, "FT.INFO idx"));
        Assert.Equal("OK|OK", Client.Ask($"FT.DROPINDEX idx|{Create}"));
        Assert.Equal("idx", Call(Client, "FT.INFO", "idx")[1].Text);
    }
}
