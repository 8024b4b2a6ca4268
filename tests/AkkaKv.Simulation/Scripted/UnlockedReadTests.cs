using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>MGET on two shards. Keys with the tag <c>{b}</c> are on the first shard, and those with <c>{a}</c> on the second.</summary>
public sealed class UnlockedReadTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Read = "MGET {b}k {a}k";

    private SimulatedHost First => Node(1);

    private SimulatedHost Second => Node(4);

    [Fact]
    public void Reads_of_unchanged_keys_take_no_locks()
    {
        var client = StartWithReader();
        var rounds = CountRounds();
        Send(Connect(Router), "SET {b}other 1 | SET {a}other 1");
        var replies = Send(client, string.Join(" | ", Enumerable.Repeat(Read + " | EXISTS {a}k {b}k", 50)));
        Assert.Equal(string.Join(' ', Enumerable.Repeat("0 0 2", 50)), replies);
        Assert.Equal(rounds, CountRounds());
    }

    /// <summary>The first shard is read before the changes, and the second after them.</summary>
    [Theory]
    [InlineData("SET {b}k 1", "SET {a}k 1", "1 1")]
    [InlineData("SET {b}k 1", "DEL {a}k", "1 ")]
    [InlineData("SET {b}k 1", "FLUSHALL", "1 ")]
    [InlineData("SET {b}k 1", "PEXPIRE {a}k 10", "1 ")]
    public void A_read_shows_one_moment(string atFirst, string thenAtSecond, string expected)
    {
        var client = StartWithReader();
        Assert.Equal(expected, SendWithLateSecondPart(client, Read, atFirst, thenAtSecond));
    }

    [Fact]
    public void The_requests_behind_a_repeated_read_keep_their_order()
    {
        var client = StartWithReader();
        var replies = SendWithLateSecondPart(client, $"{Read} | {Read} | GET {{b}}k | INCR {{b}}n | INCR {{b}}k | PING | {Read}", "SET {b}k 1", "SET {a}k 1");
        Assert.Equal("1 1 1 1 1 1 2 PONG 2 1", replies);
    }

    [Fact]
    public void A_read_outlasts_the_master_of_one_part()
    {
        var client = StartWithReader();
        Pause(Second);
        Assert.Equal("0 0 0 0 0", Send(client, $"{Read} | GET {{b}}k | {Read}", () => Kill(Second)));
    }

    [Fact]
    public void A_tracking_client_hears_of_a_change_at_each_shard()
    {
        var (client, told) = (StartWithReader(), new List<RespValue>());
        Send(client, "HELLO 3 | CLIENT TRACKING ON | GET {a}x | GET {b}x");
        client.Pushed += told.Add;
        Assert.Equal("0 0", Send(client, Read));
        Assert.Empty(told);
        Send(Connect(Router), "SET {a}k 1 | SET {b}k 1");
        Assert.Equal(["{a}k", "{b}k"], told.Select(message => message[1][0].Text).Order());
    }

    [Fact]
    public void One_selector_must_allow_all_keys()
    {
        var client = StartWithReader();
        AwaitReply("OK", Router, "ACL", "SETUSER", "app", "on", "nopass", "(~{a}* +@all)", "(~{b}* +@all)");
        Assert.Equal("OK 0 0", Send(client, "AUTH app any | GET {a}k | GET {b}k"));
        Assert.Equal(("NOPERM", "NOPERM"), (Send(client, Read), Send(client, Read)));
    }

    private SimulatedRespClient StartWithReader()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        Assert.Equal(("OK OK", "0 0"), (Send(client, "SET {b}k 0 | SET {a}k 0"), Send(client, "GET {b}k | GET {a}k")));

        // Masters note the times of changes from the first such read on.
        Assert.Equal("0 0", Send(client, Read));
        World.Run(100);
        return client;
    }

    private (string, string) CountRounds() => (Info(First, "replication", "cross_shard_rounds"), Info(Second, "replication", "cross_shard_rounds"));

    private string SendWithLateSecondPart(SimulatedRespClient client, string pipeline, string atFirst, string thenAtSecond)
    {
        Array.ForEach(LinksOf(Second), end => end.Peer.Stall(durationUs: 400_000));
        return Send(client, pipeline, () =>
        {
            Ask(First, atFirst.Split(' '));
            Ask(Second, thenAtSecond.Split(' '));
        });
    }
}
