using AkkaKv.Cluster;
using AkkaKv.DataNode.Fencing;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Fencing;

/// <summary>Tests how a master tracks its write lease. Three sentinels grant leases that last 1,000 ms.</summary>
public class WriteLeaseTests
{
    private readonly WriteLease _lease = new("mymaster", "run", 1, new HostPort("10.0.0.1", 6379), 0);

    [Fact]
    public void One_sentinel_of_three_is_no_majority()
    {
        Grant("s1", askedAt: 0, now: 5);
        Assert.True(_lease.HeldUntil < 5);

        Grant("s2", askedAt: 0, now: 6);
        Assert.Equal(900, _lease.HeldUntil);
    }

    [Fact]
    public void The_lease_ends_when_a_majority_of_grants_has_expired_and_not_with_the_last_grant()
    {
        Grant("s1", askedAt: 0, now: 5);
        Grant("s2", askedAt: 250, now: 255);
        Grant("s3", askedAt: 500, now: 505);

        Assert.Equal(1_150, _lease.HeldUntil);
    }

    [Fact]
    public void Only_the_grants_of_one_generation_of_voters_make_a_majority()
    {
        foreach (var (sentinel, generation) in new[] { ("s1", 1), ("s2", 2), ("s3", 1) })
        {
            _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, 0, sentinel, 1_000, 2) { Generation = generation }, 1);
        }

        Assert.True(_lease.HeldUntil < 1);
        _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, 0, "s4", 1_000, 2) { Generation = 2 }, 1);
        Assert.Equal(900, _lease.HeldUntil);
    }

    [Fact]
    public void A_grant_counts_from_when_it_was_asked_for()
    {
        Grant("s1", askedAt: 0, now: 890);
        Grant("s2", askedAt: 0, now: 899);

        Assert.Equal(900, _lease.HeldUntil);
    }

    [Fact]
    public void Grants_of_an_earlier_term_or_of_another_process_are_void()
    {
        foreach (var sentinel in (string[])["s1", "s2", "s3"])
        {
            _lease.OnGrant(new LeaseGrant("mymaster", "run", 0, 0, sentinel, 1_000, 2), 1);
            _lease.OnGrant(new LeaseGrant("mymaster", "another", 1, 0, sentinel, 1_000, 2), 1);
        }

        Assert.True(_lease.HeldUntil < 1);
    }

    [Fact]
    public void With_shards_a_majority_must_grant_the_lease_a_second_time_before_the_first_write()
    {
        foreach (var sentinel in (string[])["s1", "s2"])
        {
            _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, 0, sentinel, 1_000, 2) { SlotMap = 4 }, 5);
        }

        Assert.True(_lease.HeldUntil < 5);

        // The master requests its lease again at once, so that it learns of any slot map created since its first request.
        Assert.Equal(6, _lease.Ask(6)!.AskedAt);
        _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, 6, "s1", 1_000, 2) { SlotMap = 5 }, 8);
        Assert.True(_lease.HeldUntil < 8);
        _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, 6, "s2", 1_000, 2) { SlotMap = 4 }, 9);
        Assert.Equal((906, 5), (_lease.HeldUntil, _lease.SlotMap));
    }

    [Fact]
    public void A_newer_slot_map_is_needed_only_after_the_lease_has_lapsed()
    {
        GrantMap(4, now: 0);
        GrantMap(4, now: 10);
        GrantMap(5, now: 500);
        Assert.Equal((1_400, 4), (_lease.HeldUntil, _lease.SlotMap));

        GrantMap(6, now: 2_000);
        GrantMap(6, now: 2_010);
        Assert.Equal((2_910, 6), (_lease.HeldUntil, _lease.SlotMap));

        void GrantMap(long version, long now) =>
            Array.ForEach(["s1", "s2"], sentinel => _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, now, sentinel, 1_000, 2) { SlotMap = version }, now));
    }

    [Fact]
    public void The_lease_is_renewed_long_before_it_ends()
    {
        Assert.NotNull(_lease.Ask(0));
        Grant("s1", askedAt: 0, now: 5);
        Grant("s2", askedAt: 0, now: 5);

        Assert.Null(_lease.Ask(249));
        Assert.Equal(250, _lease.Ask(250)!.AskedAt);
    }

    [Fact]
    public void Writes_are_refused_only_after_lease_requests_have_gone_unanswered_for_a_while()
    {
        _lease.Ask(0);
        Grant("s1", askedAt: 0, now: 5);
        Grant("s2", askedAt: 0, now: 5);

        // The process is paused for a minute and resumes.
        Assert.Equal(long.MaxValue, _lease.RefusesFrom);
        _lease.Ask(60_000);
        Assert.Equal(60_000 + WriteLease.WriteWaitMs, _lease.RefusesFrom);

        Grant("s1", askedAt: 60_000, now: 60_002);
        Grant("s2", askedAt: 60_000, now: 60_002);
        Assert.Equal(long.MaxValue, _lease.RefusesFrom);
    }

    [Fact]
    public void The_largest_reported_number_of_voters_counts()
    {
        Grant("s1", askedAt: 0, now: 5);
        _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, 0, "s2", 1_000, Needed: 3), 5);
        Assert.True(_lease.HeldUntil < 5);

        Grant("s3", askedAt: 0, now: 5);
        Assert.Equal(900, _lease.HeldUntil);
    }

    [Fact]
    public void No_master_is_fenced_where_some_voters_grant_no_leases()
    {
        _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, 0, "s1", 1_000, Needed: 0), 5);

        Assert.Equal(long.MaxValue, _lease.HeldUntil);
    }

    private void Grant(string sentinel, long askedAt, long now) =>
        _lease.OnGrant(new LeaseGrant("mymaster", "run", 1, askedAt, sentinel, 1_000, Needed: 2), now);
}
