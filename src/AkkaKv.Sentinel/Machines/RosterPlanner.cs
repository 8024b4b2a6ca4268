using AkkaKv.Cluster.Machines;
using AkkaKv.Sentinel.Assignments;

namespace AkkaKv.Sentinel.Machines;

/// <summary>Works out the next version of a roster. Safety does not depend on which voters it chooses, only on how they take over.</summary>
/// <remarks>
/// A cluster has one voter below three machines, then three, and five from five machines on. A fourth and a fifth voter must have run for replace-after.
/// </remarks>
internal static class RosterPlanner
{
    /// <summary>The fewest machines that survive the loss of one.</summary>
    public const int RedundantMin = 3;

    private const int VotersMax = 5;

    /// <summary>Adds a machine. It replaces one with its address, which has lost its disk.</summary>
    public static Roster Admit(Roster roster, Machine newcomer) =>
        With(roster, [.. roster.Machines.Where(machine => machine.ClusterAddress() != newcomer.ClusterAddress()), newcomer]);

    /// <summary>Why a machine cannot be admitted; null if it can.</summary>
    public static string? FindObstacle(Roster roster, Machine newcomer)
    {
        var others = roster.Machines.Where(machine => machine.ClusterAddress() != newcomer.ClusterAddress()).ToList();
        return others.Count >= Rosters.MachinesMax ? $"The cluster has {Rosters.MachinesMax} machines already, which is the limit."
            : others.Exists(machine => machine.Name == newcomer.Name || machine.DataAddress() == newcomer.DataAddress())
                ? $"The cluster has another machine with the name {newcomer.Name} or the address {newcomer.DataAddress()}."
            : null;
    }

    /// <summary>Marks a machine as leaving.</summary>
    public static Roster Dismiss(Roster roster, Machine leaver) =>
        With(roster, [.. roster.Machines.Select(machine => machine.Id == leaver.Id ? new Machine(machine) { IsLeaving = true } : machine)]);

    /// <summary>Changes the least number of shards.</summary>
    public static Roster WithMinShards(Roster roster, int count) => new(roster) { Version = roster.Version + 1, MinShards = count };

    /// <summary>Changes the voters, or drops a leaving machine that has handed everything over; null if neither is due.</summary>
    /// <param name="roster">The agreed roster.</param>
    /// <param name="contacts">Which machines run.</param>
    /// <param name="hasData">Whether a shard may still depend on a machine.</param>
    /// <param name="now">The current time.</param>
    public static Roster? Next(Roster roster, MachineContacts contacts, Func<Machine, bool> hasData, long now)
    {
        var voters = ChooseVoters(roster, contacts, hasData, now);
        var isChange = voters.Count != roster.Voters.Count || !voters.TrueForAll(voter => roster.HasVoter(voter.Id));
        if (isChange && voters.Count(voter => contacts.IsUp(voter.Id, now)) > voters.Count / 2)
        {
            return new Roster
            {
                Version = roster.Version + 1,
                Generation = roster.Generation + 1,
                Machines = { roster.Machines },
                Voters = { voters },
                MinShards = roster.MinShards,
                FormerVoters = { roster.Voters.Select(voter => voter.Id) },
            };
        }

        // Only a later generation drops a voter, so the machine runs until its share of the handover is not needed any more.
        return roster.Machines.FirstOrDefault(machine => machine.IsLeaving && !roster.HasVoter(machine.Id) && !hasData(machine)) is { } gone
            ? With(roster, [.. roster.Machines.Where(machine => machine.Id != gone.Id)])
            : null;
    }

    /// <summary>Three or five voters in as many zones as possible. The present ones stay where that is no worse.</summary>
    private static List<Machine> ChooseVoters(Roster roster, MachineContacts contacts, Func<Machine, bool> hasData, long now)
    {
        var staying = roster.Machines.Where(machine => !machine.IsLeaving).ToList();

        // A founder shares its vote only with the members of its quorum. Until then, more voters would only add ways to fail.
        var fit = staying.FindAll(machine => roster.HasVoter(machine.Id)
            ? !contacts.IsLost(machine.Id, now) || contacts.IsLostByMost(machine.Id, now) == false
            : contacts.IsSteady(machine.Id, now) && contacts.IsLostByMost(machine.Id, now) != true && (roster.Voters.Count > 1 || hasData(machine)));
        if (fit.Count < RedundantMin)
        {
            // A second voter would only add a machine whose loss stops the cluster. So would a leaving voter that went before its successor is ready.
            var hasSuccessor = staying.Count >= RedundantMin;
            return [.. roster.Machines.Where(
                machine => roster.HasVoter(machine.Id) && (!machine.IsLeaving || (hasSuccessor && !contacts.IsLost(machine.Id, now))))];
        }

        // Unless a voter must be replaced, a change waits until the cluster has recovered from a start or from a zone's return.
        if (roster.Voters.Count >= RedundantMin && fit.Count(machine => roster.HasVoter(machine.Id)) == roster.Voters.Count)
        {
            fit.RemoveAll(machine => !roster.HasVoter(machine.Id) && !contacts.IsSettled(machine.Id, now));
        }

        var chosen = new List<Machine>();
        while (chosen.Count < (fit.Count >= VotersMax ? VotersMax : RedundantMin))
        {
            chosen.Add(fit.Where(machine => !chosen.Contains(machine)).MinBy(machine =>
                (chosen.Count(other => Zone(other) == Zone(machine)), !roster.HasVoter(machine.Id), !contacts.IsUp(machine.Id, now)))!);
        }

        var fewer = chosen[..RedundantMin];
        return SurvivesAnyZone(fewer) && !SurvivesAnyZone(chosen) ? fewer : chosen;

        string Zone(Machine machine) => FailureZoneRules.Of(contacts.ZoneOf(machine), machine.Host);

        bool SurvivesAnyZone(List<Machine> voters) => voters.CountBy(Zone).All(zone => zone.Value <= voters.Count / 2);
    }

    private static Roster With(Roster roster, IEnumerable<Machine> machines)
    {
        var next = new Roster(roster) { Version = roster.Version + 1 };
        next.Machines.Clear();
        next.Machines.Add(machines);
        return next;
    }
}
