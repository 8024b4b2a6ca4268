using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>How requests are handled when their master dies or hands over.</summary>
public sealed class LostMasterTests() : RouterTestBase(shards: 1)
{
    [Theory]
    [InlineData(true, "INCR k")]
    [InlineData(false, "INCR k")]
    [InlineData(true, "PUBLISH news 1")]
    [InlineData(true, "EVAL 'return 1' 0")]
    public void A_write_that_was_not_answered_is_never_sent_again(bool isTrusted, string write)
    {
        World = new RouterSimulation(isTrusted: isTrusted);
        SendUnanswered(write);

        Assert.Empty(World.Fail().Requests);
        Assert.Equal("-UNKNOWNOUTCOME|PONG", Client.Ask("PING"));
    }

    [Fact]
    public void The_write_after_a_lost_one_is_not_sent_to_the_dying_master()
    {
        SendUnanswered("INCR lost");
        World.Master.BeginToDie();
        World.Settle();
        Assert.Equal("-UNKNOWNOUTCOME", Client.Ask("INCR next"));

        Assert.Equal(["INCR next"], World.Fail().Requests);
        Assert.Equal("1", Client.Read());
    }

    [Fact]
    public void A_read_that_was_not_answered_goes_to_the_next_master()
    {
        SendUnanswered("INCR k|GET k");

        Assert.Equal(["GET k"], World.Fail().Requests);
        Assert.Equal("-UNKNOWNOUTCOME|nil", Client.Read());
    }

    [Theory]
    [InlineData("EVAL_RO 'return 7' 0", "7")]
    [InlineData("PFCOUNT k", "-TRYAGAIN")]
    public void A_lost_request_that_changes_no_data_has_no_unknown_outcome(string request, string reply)
    {
        SendUnanswered(request);
        World.Fail();

        Assert.Equal(reply, Client.Read());
    }

    [Fact]
    public void Requests_wait_for_the_next_master()
    {
        Client.Ask("PING");
        World.Master.Kill();
        World.Settle();
        Client.Send("INCR k|INCR k");
        Assert.Equal("", Client.ReadAfter(4_000));

        World.Replace();
        Assert.Equal("1|2", Client.Read());
    }

    [Fact]
    public void A_client_that_has_just_failed_to_reach_the_dead_master_does_not_pause_before_the_next_one()
    {
        Client.Ask("PING");
        World.Master.Kill();
        World.Settle();
        Client.Send("INCR k");

        Assert.Equal(["INCR k"], World.Replace(passMs: 0).Requests);
    }

    [Fact]
    public void A_request_that_has_waited_too_long_is_not_executed_later()
    {
        World.Master.Kill();
        Client.Send("INCR k");

        Assert.Equal("-TRYAGAIN", Client.ReadAfter(ParkedTooLongMs));
        Assert.Empty(World.Replace().Requests);
    }

    [Fact]
    public void Requests_that_a_former_master_refuses_go_to_its_successor()
    {
        World.Master.Demote();
        Assert.Equal("", Client.Ask("INCR k|GET k|INCR k"));

        World.Replace();
        Assert.Equal("1|1|2", Client.Read());
    }

    [Fact]
    public void A_READONLY_error_reaches_the_client_if_it_persists_until_the_request_times_out()
    {
        World.Master.Demote();
        Client.Send("INCR k");

        Assert.Equal("-READONLY", Client.ReadAfter(ParkedTooLongMs));
    }

    [Fact]
    public void A_script_that_returns_the_code_of_a_refusal_is_not_run_again()
    {
        Client.Send("""EVAL "redis.call('INCR', 'k') return redis.error_reply('READONLY says the script')" 0|GET k""");

        Assert.Equal("-READONLY|1", Client.ReadAfter(100));
    }

    [Theory]
    [InlineData(true, "1|1")]
    [InlineData(false, "-UNKNOWNOUTCOME|1")]
    public void A_replaced_master_has_a_moment_to_answer(bool answers, string replies)
    {
        var former = World.Master;
        SendUnanswered("INCR k");
        World.Replace();
        Assert.Equal("", Client.Ask("INCR next"));

        former.HoldsReplies = !answers;
        Assert.Equal(replies, Client.ReadAfter(300));
        Assert.Equal("1", World.Master.Ask("GET next"));
    }

    [Fact]
    public void Requests_are_held_while_a_master_hands_over()
    {
        Client.Ask("PING");
        World.Loop.OnHandoverAnnounced("");
        Assert.Equal("", Client.Ask("INCR k"));

        Assert.Equal(["INCR k"], World.Replace().Requests);
    }

    [Fact]
    public void A_short_reply_that_breaks_off_does_not_reach_the_client()
    {
        World.Master.Ask("SET k 0123456789");
        SendUnanswered("GET k");
        World.Master.Kill(afterBytes: 9);
        World.Replace();

        Assert.Equal("nil", Client.Read());
        Assert.Empty(Client.Socket.FromRouter);
    }

    [Theory]
    [InlineData("PING", true)]
    [InlineData("SETRANGE k 200000 x|SETRANGE k 5 y", true)]
    [InlineData("SETRANGE k 200000 y", false)]
    public void A_long_reply_that_breaks_off_goes_on_only_if_the_next_one_begins_the_same(string atSuccessor, bool isClosed)
    {
        World.Master.Ask("SETRANGE k 200000 x");
        SendUnanswered("GET k|PING");
        World.Master.Kill(afterBytes: 100_000);
        World.Replace(prepare: successor => Array.ForEach(atSuccessor.Split('|'), command => successor.Ask(command)));

        Assert.Equal(isClosed, Client.IsClosed);
        Assert.Equal(isClosed ? 100_000 : "$200001\r\n".Length + 200_001 + "\r\n+PONG\r\n".Length, Client.Socket.FromRouter.Count);
    }

    [Fact]
    public void WAIT_does_not_vouch_for_writes_at_a_former_master()
    {
        var reader = World.Connect();
        Client.Ask("SET k 1");
        World.Fail();

        Assert.Equal("0", reader.Ask("WAIT 0 0"));
        Assert.Equal("-UNKNOWNOUTCOME|OK|0", Client.Ask("WAIT 0 0|SET k 2|WAIT 0 0"));
    }

    [Fact]
    public void WAIT_counts_the_write_before_it_in_a_pipeline()
    {
        Client.Ask("SET k 1");
        World.Master.Node.Replication.Acknowledged.Add(World.Master.Node.Replication.Offset);

        Assert.Equal("OK", Client.Ask("SET k 2|WAIT 1 0"));
    }

    [Fact]
    public void Only_clients_that_opted_in_are_notified_of_a_failover()
    {
        var other = World.Connect();
        other.Ask("HELLO 3");
        Client.Ask("HELLO 3|CLIENT MAINT_NOTIFICATIONS ON");
        World.Fail();

        Assert.Equal("[FAILING_OVER 1 5]|[FAILED_OVER 2]", Client.Read());
        Assert.Equal("", other.Read());
    }

    [Fact]
    public void A_read_that_a_master_fails_together_with_a_write_is_repeated()
    {
        SendUnanswered("INCR k|GET k");
        World.Master.ReplaceReplies("-\rU-UNKNOWNOUTCOME no majority\r\n-\rU-UNKNOWNOUTCOME no majority\r\n");
        World.Master.HoldsReplies = false;

        Assert.Equal("-UNKNOWNOUTCOME|1", Client.ReadAfter(100));
    }

    [Fact]
    public void A_read_that_loses_every_master_has_no_unknown_outcome()
    {
        SendUnanswered("GET k");
        for (var i = 0; i < 4; i++)
        {
            World.Master.Kill();
            World.Replace(prepare: master => master.Before("GET k", () => master.HoldsReplies = true));
        }

        Assert.Equal("-TRYAGAIN", Client.Read());
    }

    [Fact]
    public void A_master_that_hangs_and_is_not_replaced_has_a_minute()
    {
        SendUnanswered("INCR k|GET k");
        World.Master.IsFrozen = true;
        Assert.Equal("", Client.ReadAfter(55_000));
        Assert.Equal(("-UNKNOWNOUTCOME|-TRYAGAIN", false), (Client.ReadAfter(7_000), World.Loop.IsReady));

        World.Master.IsFrozen = World.Master.HoldsReplies = false;
        Assert.Equal(("1", true), (Client.Ask("GET k"), World.Loop.IsReady));
    }

    [Fact]
    public void A_master_that_is_reported_down_counts_as_down_only_while_it_does_not_answer()
    {
        World = new RouterSimulation(shards: 2) { AreReportedDown = true };
        World.TellRouter();
        Assert.True(World.Loop.IsReady);

        World[0].IsFrozen = World[1].IsFrozen = true;
        World.Pass(1_000);
        Assert.False(World.Loop.IsReady);

        World[0].IsFrozen = false;
        World.Settle();
        Assert.True(World.Loop.IsReady);
    }
}
