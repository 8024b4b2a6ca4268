using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

public sealed class FailoverCoordinatorTests
{
    private readonly FailoverCoordinator _failover = new();
    private readonly AttachedReplicaList _roster = new();
    private readonly List<FailoverEffect> _outbox = [];

    [Fact]
    public void A_replica_that_has_caught_up_takes_over_and_then_writes_resume()
    {
        Add(1, "10.0.0.1", acked: 100);
        Add(2, "10.0.0.2", acked: 120);
        Assert.Null(Request(new(null, 0, false, null)));
        Assert.Equal(["say FAILOVER requested to any replica.", "pause"], Take());
        Assert.Equal("waiting-for-sync", _failover.State.InfoName());

        Assert.Empty(Watch(0, offset: 140));
        _roster.Acknowledge(2, 140, 0);
        Assert.Equal(["say Failover target 10.0.0.2:6380 is synced, failing over.", "follow 10.0.0.2:6380"], Watch(0, offset: 140));
        Assert.Equal("failover-in-progress", _failover.State.InfoName());

        _failover.Answered(true, _outbox);
        Assert.Equal(["resume"], Take());
        Assert.Equal("no-failover", _failover.State.InfoName());
    }

    [Fact]
    public void Only_the_named_replica_takes_over()
    {
        Add(1, "10.0.0.1", acked: 100);
        Add(2, "DB-2", acked: 90);
        Assert.Null(Request(new("db-2", 6380, false, null)));
        Take();
        Assert.Empty(Watch(1_000_000_000, offset: 100));
        _roster.Remove(2);
        Assert.Empty(Watch(1_000_000_000, offset: 100));
        Add(3, "db-2", acked: 100);
        Assert.Equal("follow db-2:6380", Watch(1_000_000_000, offset: 100)[^1]);
    }

    [Fact]
    public void Pending_replies_are_sent_before_the_role_changes()
    {
        Add(1, "a", acked: 100);
        Request(new(null, 0, false, 500));
        Take();
        Assert.Empty(Watch(499, offset: 100, owesAnswers: true));
        Assert.Equal("follow a:6380", Watch(499, offset: 100)[^1]);
    }

    [Fact]
    public void On_timeout_the_failover_is_aborted_and_writes_resume()
    {
        Add(1, "a", acked: 1);
        Assert.Null(Request(new(null, 0, false, 500)));
        Take();
        Assert.Empty(Watch(499, offset: 2));
        Assert.Equal(["say FAILOVER to any replica aborted: Replica never caught up before timeout", "resume"], Watch(500, offset: 2));
    }

    [Fact]
    public void With_FORCE_the_target_takes_over_on_timeout()
    {
        Add(1, "a", acked: 1);
        Assert.Null(Request(new("a", 6380, true, 500)));
        Take();
        Assert.Equal(["say Failover to a:6380 time out exceeded, failing over.", "follow a:6380"], Watch(500, offset: 2));
    }

    [Fact]
    public void A_target_that_refuses_leaves_this_node_the_master()
    {
        Add(1, "a", acked: 1);
        Request(new(null, 0, false, null));
        Watch(0, offset: 1);
        _failover.Answered(false, _outbox);
        Assert.Equal(["say FAILOVER to a:6380 aborted: Failover target rejected psync request", "take back", "resume"], Take());
        _failover.Answered(true, _outbox);
        Assert.Empty(Take());
    }

    [Fact]
    public void ABORT_ends_a_failover_in_every_state_and_is_an_error_without_one()
    {
        Add(1, "a", acked: 1);
        Assert.Equal("ERR No failover in progress.", _failover.Abort(_outbox));
        Request(new(null, 0, false, null));
        Take();
        Assert.Null(_failover.Abort(_outbox));
        Assert.Equal(["say FAILOVER to any replica aborted: Failover manually aborted", "resume"], Take());
        Request(new(null, 0, false, null));
        Watch(0, offset: 1);
        Assert.Null(_failover.Abort(_outbox));
        Assert.Equal(["say FAILOVER to a:6380 aborted: Failover manually aborted", "take back", "resume"], Take());
    }

    [Fact]
    public void A_role_change_cancels_the_failover_and_the_new_role_stays()
    {
        Add(1, "a", acked: 1);
        Request(new(null, 0, false, null));
        Watch(0, offset: 1);
        _failover.Drop(_outbox);
        Assert.Equal("resume", Take()[^1]);
        Assert.False(_failover.IsUnderWay);
    }

    [Fact]
    public void Invalid_requests_are_refused_with_the_errors_of_redis()
    {
        Assert.Equal("ERR FAILOVER is not valid when server is a replica.", Request(new(null, 0, false, null), isReplica: true));
        Assert.Equal("ERR FAILOVER requires connected replicas.", Request(new(null, 0, false, null)));
        _roster.Add(1, "a", 6380, 0);
        Assert.Equal("ERR FAILOVER with force option requires both a timeout and target HOST and IP.", Request(new("a", 6380, true, null)));
        Assert.Equal("ERR FAILOVER with force option requires both a timeout and target HOST and IP.", Request(new(null, 0, true, 5)));
        Assert.Equal("ERR FAILOVER target HOST and PORT is not a replica.", Request(new("a", 6381, false, null)));
        Assert.Equal("ERR FAILOVER target replica is not online.", Request(new("a", 6380, false, null)));
        Assert.Empty(_outbox);
        _roster.Change(1, ReplicaState.Online, 0);
        Assert.Null(Request(new("A", 6380, false, null)));
        Assert.Equal("ERR FAILOVER already in progress.", Request(new(null, 0, false, null)));
    }

    private void Add(long number, string address, long acked)
    {
        _roster.Add(number, address, 6380, 0);
        _roster.Change(number, ReplicaState.Online, 0);
        _roster.Acknowledge(number, acked, 0);
    }

    private string? Request(FailoverRequest request, bool isReplica = false) => _failover.Request(0, request, isReplica, _roster, _outbox);

    private List<string> Watch(long now, long offset, bool owesAnswers = false)
    {
        _failover.CheckProgress(now, offset, _roster, owesAnswers, _outbox);
        return Take();
    }

    private List<string> Take()
    {
        List<string> taken = [.. _outbox.Select(effect => effect switch
        {
            FailoverEffect.PauseWrites => "pause",
            FailoverEffect.ResumeWrites => "resume",
            FailoverEffect.ResumeMasterRole => "take back",
            FailoverEffect.ReplicateFromFailoverTarget target => $"follow {target.Host}:{target.Port}",
            FailoverEffect.LogFailoverMessage announce => $"say {announce.Text}",
            _ => throw new InvalidOperationException($"{effect}"),
        })];
        _outbox.Clear();
        return taken;
    }
}
