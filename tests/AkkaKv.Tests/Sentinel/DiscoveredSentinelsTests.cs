using System.Text;
using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.State;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>
/// Tests sentinels that have no configured list of voters, so that every sentinel that sends a hello is a voter. Whole groups of such sentinels are covered by
/// the scenario tests.
/// </summary>
public class DiscoveredSentinelsTests
{
    private const string Master = "mymaster 127.0.0.1 7001";
    private static readonly string Second = new('b', 40);
    private static readonly string Third = new('c', 40);

    [Fact]
    public void Every_sentinel_that_sends_a_hello_counts_for_the_majority_until_an_operator_resets_the_list()
    {
        var world = new RedisSentinelTestDriver(voters: null).Settle();
        Assert.Equal("OK 1 usable Sentinels. Quorum and failover authorization can be reached", Quorum(world));
        world.Feed(Greeting(Second, 26002)).Feed(Greeting(Third, 26003));
        Assert.Equal("OK 3 usable Sentinels. Quorum and failover authorization can be reached", Quorum(world));
        world.Pass(5_000);
        Assert.Equal("NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the majority and authorize a failover", Quorum(world));
        world.Feed(new SentinelResetRequested());
        Assert.Equal("OK 1 usable Sentinels. Quorum and failover authorization can be reached", Quorum(world));
    }

    [Fact]
    public void A_sentinel_at_a_new_address_is_still_the_same()
    {
        var world = new RedisSentinelTestDriver(voters: null).Settle().Feed(Greeting(Second, 26002)).Feed(Greeting(Second, 26005));
        Assert.Contains($"+sentinel-address-switch master {Master} ip 127.0.0.1 port 26005 for {Second}", world.Events);
        Assert.Equal(new KnownSentinel(Second, At(26005)), Assert.Single(Remembered(world)));
    }

    [Fact]
    public void A_sentinel_with_a_new_id_replaces_the_one_at_its_address()
    {
        var world = new RedisSentinelTestDriver(voters: null).Settle().Feed(Greeting(Second, 26002)).Feed(Greeting(Third, 26002));
        Assert.Contains($"+sentinel-invalid-addr sentinel {Second} 127.0.0.1 26002 @ {Master}", world.Events);
        Assert.Equal(new KnownSentinel(Third, At(26002)), Assert.Single(Remembered(world)));
    }

    [Fact]
    public void A_sentinel_reports_a_duplicate_id_once_and_ignores_its_own_hello()
    {
        var world = new RedisSentinelTestDriver(voters: null).Settle();
        for (var i = 0; i < 2; i++)
        {
            world.Feed(Greeting("s1", 26001)).Feed(Greeting("s1", 26002));
        }

        Assert.Contains("at 127.0.0.1:26002, has the id of this one", Assert.Single(world.Effects.OfType<WriteLog>()).Line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("*")]
    [InlineData("::*")]
    public void A_sentinel_on_a_wildcard_address_announces_the_address_from_which_it_connects(string listens)
    {
        var world = new RedisSentinelTestDriver(voters: null);
        world.Feed(new SentinelIdentityChanged(new SentinelIdentity("s1", new HostPort(listens, 26001))));
        foreach (var (host, told) in new[] { ("127.0.0.1", "127.0.0.1"), ("10.0.0.21", "10.0.0.21"), ("127.0.0.1", "10.0.0.21") })
        {
            world.Feed(new LinkOpened(world.Effects.OfType<OpenLink>().First().Link) { LocalHost = host });
            Assert.StartsWith($"{told},26001,s1,", world.Sent("PUBLISH").Last().Arguments[2], StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_candidate_that_is_not_known_gets_the_vote_as_in_redis_and_only_one_does()
    {
        var world = new RedisSentinelTestDriver(voters: null).Settle();
        Assert.Equal((Second, 1L), world.Monitor.Vote(world.Now, Second, 1, new SentinelOutbox()));
        Assert.Equal((Second, 1L), world.Monitor.Vote(world.Now, Third, 1, new SentinelOutbox()));
    }

    [Fact]
    public void The_loser_of_an_election_gives_the_winner_time_to_promote()
    {
        var world = new RedisSentinelTestDriver(voters: null).Settle().Feed(Greeting(Second, 26002)).Feed(Greeting(Third, 26003));
        world.OpenLinkTo(26002).OpenLinkTo(26003);
        world.MasterFallsSilent();
        foreach (var request in world.Sent("SENTINEL").ToList())
        {
            world.Feed(request.Arguments[5] == "s1"
                ? new MasterDownReplyArrived(request.Link, true, Second, 1)
                : new MasterDownReplyArrived(request.Link, true, "", 0));
        }

        Assert.Contains($"-failover-abort-not-elected master {Master}", world.Events);
        world.Pass(9_000);
        Assert.Single(world.Events, happened => happened.StartsWith("+try-failover", StringComparison.Ordinal));
        world.Pass(2_000);
        Assert.True(world.Events.Count(happened => happened.StartsWith("+try-failover", StringComparison.Ordinal)) > 1);
    }

    [Fact]
    public void A_sentinel_without_state_votes_only_after_all_others_have_had_time_to_send_a_hello()
    {
        var probe = new MonitorTestDriver(areFound: true).Connect();
        Assert.Equal(("", 0L), probe.Monitor.Vote(probe.Now, Second, 4, new SentinelOutbox()));
        probe.Feed(Greeting(Second, 26002, epoch: 4)).Pass(2_600);
        Assert.Equal(("", 4L), probe.Monitor.Vote(probe.Now, Second, 4, new SentinelOutbox()));
        Assert.Equal((Second, 5L), probe.Monitor.Vote(probe.Now, Second, 5, new SentinelOutbox()));
    }

    private static string Quorum(RedisSentinelTestDriver world)
    {
        var output = new OutputBuffer();
        PerMasterSentinelCommands.Execute(
            world.Monitor, world.Now, new SentinelArguments("SENTINEL", "ckquorum", "mymaster"), new ReplyWriter(output), new SentinelOutbox());
        return Encoding.UTF8.GetString(output.ToArray())[1..].TrimEnd();
    }

    private static HostPort At(int port) => new("127.0.0.1", port);

    private static RedisHelloArrived Greeting(string id, int port, long epoch = 0) =>
        new($"{new RedisSentinelHello(id, At(port), epoch, "mymaster", MonitorTestDriver.Master, 0)}");

    private static IReadOnlyList<KnownSentinel> Remembered(RedisSentinelTestDriver world) => world.Effects.OfType<PersistMasterState>().Last().State.Sentinels;
}
