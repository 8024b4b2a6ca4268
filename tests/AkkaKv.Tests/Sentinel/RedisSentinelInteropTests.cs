using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Redis Sentinels among the voters: how they are discovered, queried, trusted and notified.</summary>
public class RedisSentinelInteropTests
{
    private const string Foreign = "ffffffffffffffffffffffffffffffffffffffff";
    private const string Greeting = $"127.0.0.1,26002,{Foreign},0,mymaster,127.0.0.1,7001,0";
    private static readonly DeclaredVoters Mixed = DeclaredVoters.Of(["s1"], [Foreign]);

    [Theory]
    [InlineData(Greeting)]
    [InlineData("db1,1,a,7,m,db2,65535,9223372036854775807")]
    public void A_hello_is_read_and_written(string payload) => Assert.Equal(payload, RedisSentinelHello.Parse(payload)?.ToString());

    [Theory]
    [InlineData("")]
    [InlineData("a")]
    [InlineData("127.0.0.1,26002,id,0,m,127.0.0.1,7001")]
    [InlineData("127.0.0.1,26002,id,0,m,127.0.0.1,7001,0,1")]
    [InlineData("127.0.0.1,0,id,0,m,127.0.0.1,7001,0")]
    [InlineData("127.0.0.1,26002,id,-1,m,127.0.0.1,7001,0")]
    [InlineData("127.0.0.1,26002,id,0,m,127.0.0.1,70010,0")]
    [InlineData("127.0.0.1,26002,,0,m,127.0.0.1,7001,0")]
    public void An_invalid_hello_is_ignored(string payload) => Assert.Null(RedisSentinelHello.Parse(payload));

    [Fact]
    public void Without_a_redis_sentinel_among_the_voters_hellos_are_neither_published_nor_subscribed_to()
    {
        var probe = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2")).Connect().Pass(3000);
        Assert.DoesNotContain(probe.Effects.OfType<SendCommand>(), send => send.Arguments[0] is "PUBLISH" or "SUBSCRIBE");
    }

    [Fact]
    public void Hellos_are_published_on_the_instances_every_two_seconds_and_subscribed_to()
    {
        var world = new RedisSentinelTestDriver(Mixed);
        world.Settle().Pass(4_100);
        var greetings = world.Sent("PUBLISH").ToList();
        Assert.All(greetings, send => Assert.Equal(["PUBLISH", "__sentinel__:hello", "127.0.0.1,26001,s1,0,mymaster,127.0.0.1,7001,0"], send.Arguments));
        Assert.InRange(greetings.Count, 3, 4);
        Assert.Equal(["SUBSCRIBE", "__sentinel__:hello"], world.Sent("SUBSCRIBE").First().Arguments);
    }

    [Fact]
    public void A_declared_sentinel_is_discovered_by_its_hello_and_an_undeclared_one_is_only_logged()
    {
        var world = new RedisSentinelTestDriver(Mixed).Settle();
        world.Feed(new RedisHelloArrived(Greeting));
        Assert.Contains($"+sentinel sentinel {Foreign} 127.0.0.1 26002 @ mymaster 127.0.0.1 7001", world.Events);
        Assert.Contains(world.Effects.OfType<OpenLink>(), open => open.Address.Port == 26002);
        world.Feed(new RedisHelloArrived(Greeting.Replace(Foreign, new string('e', 40), StringComparison.Ordinal)));
        Assert.DoesNotContain(world.Effects.OfType<OpenLink>(), open => open.Address.Port != 26002 && open.Address.Port != 7001);
        Assert.Contains(world.Effects.OfType<WriteLog>(), line => line.Line.Contains("is not in akkakv.sentinel.voters", StringComparison.Ordinal));
    }

    [Fact]
    public void The_opinion_of_a_redis_sentinel_counts_for_the_quorum_and_its_vote_for_the_majority()
    {
        var world = new RedisSentinelTestDriver(Mixed, quorum: 2).Settle();
        world.Feed(new RedisHelloArrived(Greeting));
        world.OpenLinkTo(26002);
        world.MasterFallsSilent();
        Assert.Contains("+sdown master mymaster 127.0.0.1 7001", world.Events);
        var question = world.Sent("SENTINEL").Last();
        Assert.Equal(["SENTINEL", "is-master-down-by-addr", "127.0.0.1", "7001", "0", "*"], question.Arguments);

        world.Feed(new MasterDownReplyArrived(question.Link, true, "", 0));
        Assert.Contains("+odown master mymaster 127.0.0.1 7001 #quorum 2/2", world.Events);
        world.Pass(100);
        Assert.Contains("+try-failover master mymaster 127.0.0.1 7001", world.Events);
        var request = world.Sent("SENTINEL").Last();
        Assert.Equal(["SENTINEL", "is-master-down-by-addr", "127.0.0.1", "7001", "1", "s1"], request.Arguments);
        Assert.DoesNotContain("+elected-leader master mymaster 127.0.0.1 7001", world.Events);

        world.Feed(new MasterDownReplyArrived(request.Link, true, "s1", 1));
        Assert.Contains("+elected-leader master mymaster 127.0.0.1 7001", world.Events);
    }

    [Fact]
    public void A_candidate_persists_its_own_vote_before_it_requests_votes()
    {
        var world = new RedisSentinelTestDriver(Mixed, quorum: 1).Settle();
        world.Feed(new RedisHelloArrived(Greeting));
        world.OpenLinkTo(26002);
        world.MasterFallsSilent();
        world.Pass(100);
        var vote = world.Effects.FindIndex(effect => effect is PersistMasterState { State.Leader: "s1" });
        var question = world.Effects.FindIndex(effect => effect is SendCommand { Tag: SentCommandPurpose.Opinion } send && send.Arguments[5] == "s1");
        Assert.InRange(vote, 0, question);
    }

    [Fact]
    public void A_sentinel_that_voted_for_a_redis_sentinel_gives_it_time_to_promote()
    {
        var world = new RedisSentinelTestDriver(Mixed, quorum: 1).Settle();
        world.Feed(new RedisHelloArrived(Greeting));
        world.OpenLinkTo(26002);
        var vote = world.Monitor.Vote(world.Now, Foreign, 1, new SentinelOutbox());
        Assert.Equal((Foreign, 1L), vote);
        world.MasterFallsSilent();
        world.Pass(5_000);
        Assert.Contains("+odown master mymaster 127.0.0.1 7001 #quorum 1/1", world.Events);
        Assert.DoesNotContain("+try-failover master mymaster 127.0.0.1 7001", world.Events);
        world.Pass(6_000);
        Assert.Contains("+try-failover master mymaster 127.0.0.1 7001", world.Events);
    }

    [Fact]
    public void A_newer_configuration_in_the_hello_of_a_redis_sentinel_is_adopted()
    {
        var world = new RedisSentinelTestDriver(Mixed).Settle();
        world.Feed(new RedisHelloArrived(Greeting));
        world.Feed(new RedisHelloArrived($"127.0.0.1,26002,{Foreign},3,mymaster,127.0.0.1,7002,3"));
        Assert.Contains($"+config-update-from sentinel {Foreign} 127.0.0.1 26002 @ mymaster 127.0.0.1 7001", world.Events);
        Assert.Contains("+switch-master mymaster 127.0.0.1 7001 127.0.0.1 7002", world.Events);
        Assert.Equal(3, world.Monitor.ConfigEpoch);
    }

    [Fact]
    public void A_sentinel_logs_in_to_a_redis_sentinel_with_its_own_password()
    {
        var world = new RedisSentinelTestDriver(Mixed).Settle();
        world.Feed(new SentinelIdentityChanged(new SentinelIdentity("s1", new HostPort("127.0.0.1", 26001)) { Credentials = new("", new("sesame")) }));
        world.Feed(new RedisHelloArrived(Greeting));
        world.OpenLinkTo(26002);
        Assert.Equal(["AUTH", "sesame"], world.Sent("AUTH").Single().Arguments);
    }
}
