using AkkaKv.Cluster.Machines;
using AkkaKv.Sentinel.Machines;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests the choice of voters. A machine's name is its zone and a number.</summary>
public sealed class RosterPlannerTests
{
    [Theory]
    [InlineData("a1 b1", "a1", "a1")]
    [InlineData("a1 b1 c1", "a1", "a1 b1 c1")]
    [InlineData("a1 b1 c1 d1", "b1 c1 d1", "b1 c1 d1")]
    [InlineData("a1 a2 b1 c1", "a1 a2 b1", "a1 b1 c1")]
    [InlineData("a1 a2 a3 b1 c1", "a1 b1 c1", "a1 b1 c1")]
    [InlineData("a1 a2 b1 b2 c1 c2", "a1 b1 c1", "a1 a2 b1 b2 c1")]
    public void Voters_are_spread_over_the_zones_and_then_stay(string machines, string before, string after)
    {
        var roster = Of(machines, before);
        roster = Plan(roster, hasData: true) ?? roster;
        Assert.Equal(after, string.Join(' ', roster.Voters.Select(voter => voter.Name).Order()));
        Assert.Null(Plan(roster));
    }

    [Fact]
    public void A_leaving_voter_is_dropped_only_by_the_next_generation_and_only_without_data()
    {
        var roster = Of("a1 b1 c1 d1", "a1 b1 c1");
        var next = Plan(RosterPlanner.Dismiss(roster, roster.Machines[0]))!;
        Assert.Equal((2, false, 4), (next.Generation, next.HasVoter("a1"), next.Machines.Count));
        Assert.Equal(["a1", "b1", "c1"], next.FormerVoters);
        Assert.Null(Plan(next, hasData: true));
        Assert.Null(Plan(next)!.Find("a1"));
    }

    [Fact]
    public void Machines_that_have_just_started_replace_a_voter_but_add_none()
    {
        var roster = Of("a1 b1 c1 d1 e1", "a1 b1 c1");
        Assert.Null(Plan(roster, now: 5_000));
        Assert.False(Plan(RosterPlanner.Dismiss(roster, roster.Machines[0]), now: 5_000)!.HasVoter("a1"));
        Assert.Equal(5, Plan(roster)!.Voters.Count);
    }

    [Fact]
    public void A_leaving_voter_keeps_its_vote_until_its_successor_is_ready()
    {
        var roster = Of("a1 b1 c1 d1", "a1 b1 c1");

        Assert.Null(Plan(RosterPlanner.Dismiss(roster, roster.Machines[0]), now: 1_000));
    }

    private static Roster Of(string machines, string voters)
    {
        List<Machine> all = [.. machines.Split(' ').Select(name => new Machine { Id = name, Name = name, Host = name, Zone = name[..1] })];
        return new Roster { Version = 1, Generation = 1, Machines = { all }, Voters = { all.Where(machine => voters.Split(' ').Contains(machine.Name)) } };
    }

    private static Roster? Plan(Roster roster, bool hasData = false, long now = 35_000)
    {
        var contacts = new MachineContacts(lostAfterMs: 30_000, startedAt: 0);
        for (var at = 0L; at <= now; at += 1_000)
        {
            foreach (var machine in roster.Machines)
            {
                contacts.Record(new MachineHello { Machine = machine, RosterVersion = 1, UptimeMs = at }, at);
            }
        }

        return RosterPlanner.Next(roster, contacts, _ => hasData, now);
    }
}
