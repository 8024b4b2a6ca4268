using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>The clients of one link do not affect each other.</summary>
public sealed class ClientIsolationTests() : RouterTestBase(shards: 1)
{
    [Fact]
    public void Each_client_has_its_own_user_and_database()
    {
        World.Configure("ACL SETUSER reader on >pw ~* +@read");
        var (reader, other) = (World.Connect(), World.Connect());
        reader.Ask("AUTH reader pw");
        other.Ask("SELECT 1");

        for (var round = 1; round <= 3; round++)
        {
            Assert.Equal(($"{round}", "-NOPERM", $"{-round}"), (Client.Ask("INCR k"), reader.Ask("INCR k"), other.Ask("DECR k")));
        }
    }

    [Fact]
    public void Replies_to_a_disconnected_client_are_discarded()
    {
        var other = World.Connect();
        SendUnanswered("INCRBY mine 7");
        other.Send("INCR yours");
        World.Loop.Clients.MaxBy(client => client.Id)!.Abort();
        World.Master.HoldsReplies = false;

        Assert.Equal("1", other.Read());
    }

    [Fact]
    public void A_blocked_client_does_not_delay_others()
    {
        Client.Send("LPOP q|BLPOP q 0|GET k");

        Assert.Equal("OK|1", World.Connect().Ask("SET k 1|RPUSH q job"));
        Assert.Equal("nil|[q job]|1", Client.Read());
    }

    [Fact]
    public void Paused_writes_do_not_block_reads_of_other_clients_and_run_once()
    {
        var reader = World.Connect();
        reader.Ask("GET k");
        Client.Ask("INCR k");
        World.Master.Ask("CLIENT PAUSE 60000 WRITE");

        Assert.Equal("", Client.Ask("INCR k|GET k"));
        Assert.Equal("1", reader.Ask("GET k"));
        World.Master.Ask("CLIENT UNPAUSE");
        Assert.Equal("2|2", Client.ReadAfter(100));
    }

    [Fact]
    public void A_script_follows_a_plain_write_without_waiting_for_its_reply()
    {
        SendUnanswered("SET k 1");
        Client.Send("EVAL \"return redis.call('INCR', 'k')\" 0|GET k");
        Assert.Equal("2", World.Master.Ask("GET k"));

        World.Master.HoldsReplies = false;
        Assert.Equal("OK|2|2", Client.Read());
    }

    [Fact]
    public void Connections_end_with_their_clients()
    {
        World.Connect().Ask("QUIT");
        var idle = World.OpenSockets;

        Assert.Equal("OK|1|OK", Client.Ask("SET k 1|GET k|QUIT"));

        Assert.Equal((idle, 0), (World.OpenSockets, World.Loop.ClientCount));
    }
}
