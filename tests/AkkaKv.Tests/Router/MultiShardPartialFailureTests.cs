using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>
/// Tests a command that the router splits among shards, when one shard does not execute its share. The key b is on the first shard, a on the last.
/// </summary>
public sealed class MultiShardPartialFailureTests() : RouterTestBase(shards: 3)
{
    [Theory]
    [InlineData("MSET a 1 b 2", 0)]
    [InlineData("MSET a 1 b 2", 2)]
    [InlineData("DEL a b", 2)]
    public void A_write_that_one_shard_has_executed_is_not_reported_as_refused(string request, int refusing)
    {
        RefuseWrites(refusing);

        Assert.Equal("-UNKNOWNOUTCOME", Client.Ask(request));
    }

    [Fact]
    public void A_refusal_is_passed_on_when_nothing_has_changed()
    {
        RefuseWrites(0);
        RefuseWrites(2);

        Assert.Equal("-NOREPLICAS", Client.Ask("MSET a 1 b 2"));
    }

    [Fact]
    public void Only_the_refused_part_goes_to_the_next_master()
    {
        World[2].Ask("SET a 1");
        World.Master.Demote();
        Client.Send("DEL a b");

        Assert.Equal(["DEL b"], World.Replace().Requests);
        Assert.Equal("1", Client.Read());
    }

    [Fact]
    public void No_part_is_sent_while_one_shard_is_down()
    {
        World[2].Kill();
        Client.Send("MSET a 1 b 2|GET b");

        Assert.Equal("-TRYAGAIN|nil", Client.ReadAfter(ParkedTooLongMs));
    }

    [Fact]
    public void No_part_is_sent_if_the_user_lacks_one_key()
    {
        World.Configure("ACL SETUSER some on >pw +@all ~b");

        Assert.Equal("OK|-NOPERM|nil", Client.Ask("AUTH some pw|MSET a 1 b 2|GET b"));
    }

    [Fact]
    public void A_key_without_a_value_keeps_all_others_from_being_written() => Assert.Equal("-ERR|0", Client.Ask("MSET a 1 b 2 c|DBSIZE"));

    private void RefuseWrites(int shard) => World[shard].Ask("CONFIG SET min-replicas-to-write 1");
}
