using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Whether a standby keeps up with its primary. That is a warning, because the standby serves its reads all the same.</summary>
internal static class StandbyHealthCheck
{
    private const long LagMaxMs = 60_000;

    private const string Advice = "Wait for a first copy or a switch to end. Otherwise the log of that machine has the reason. "
        + "A standby needs as much memory as its primary. If the primary is lost, run akkakv standby promote.";

    /// <summary>Adds the standby's problem to the findings, and returns its part of the status; null if the cluster is in no pair.</summary>
    public static StandbyStatus? Run(HealthCheckInput facts, ObservedCluster cluster, List<HealthFinding> findings)
    {
        var masters = cluster.Shards.Select(shard => shard.Master).Where(master => master.Info["standby_role"].Length > 0).ToList();
        if (masters.MaxBy(master => master.Info.Number("standby_generation"))?.Info is not { } info)
        {
            return null;
        }

        var status = new StandbyStatus { Role = info["standby_role"], Generation = (long)info.Number("standby_generation") };
        if (status.IsPrimary)
        {
            return status;
        }

        // Without a sentinel's view a node sees only itself, and may no longer be the master.
        if (cluster.Newest is not null && masters.Find(master => master.IsResponding && master.Info["standby_point_ms"].Length > 0) is { } first)
        {
            var (pointMs, machine) = ((long)first.Info.Number("standby_point_ms"), CopyPorts.MachineOf(first.Address));
            status = status with
            {
                LagMs = pointMs > 0 ? Math.Max(0, facts.NowUnixMs - pointMs) : null,
                Machine = HostPort.TryParse(machine, out var address) ? address.Host : machine,
                FollowsHere = machine == facts.Address.ToString(),
            };
        }

        if (status.LagMs is null or > LagMaxMs)
        {
            var headline = status.LagMs is null ? "The standby has no whole copy of its primary" : "The standby has fallen behind its primary";
            findings.Add(new HealthFinding("standby_behind", ProblemSeverity.Warning, headline, Advice)
            {
                Subject = status.Machine is null ? "slot 0 has no master" : $"{status.Machine} is to follow it",
            });
        }

        return status;
    }
}
