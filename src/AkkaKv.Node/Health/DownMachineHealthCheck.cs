using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Replaces all findings that follow from machines being down by one problem, whose command starts them.</summary>
internal sealed class DownMachineHealthCheck(ObservedCluster cluster)
{
    private readonly List<ObservedMachine> _down = [.. cluster.Machines.Where(machine => machine.IsDown)];

    private bool IsVoterDown => _down.Exists(machine => machine.Outlook.IsVoter);

    private bool AreMostVotersDown => 2 * _down.Count(machine => machine.Outlook.IsVoter) >= cluster.Roster.Count(machine => machine.IsVoter);

    /// <summary>Whether all machines of a named zone are down. Their copies are replaced in the other zones, which then have too many.</summary>
    private bool IsZoneDown =>
        cluster.Machines.GroupBy(machine => machine.Outlook.Zone).Any(zone => zone.Key.Length > 0 && zone.All(machine => machine.IsDown));

    public List<HealthFinding> Adapt(List<HealthFinding> findings)
    {
        if (_down.Count == 0)
        {
            return findings;
        }

        var (effects, others) = (findings.FindAll(IsEffect), findings.FindAll(finding => !IsEffect(finding)));
        var problem = Describe(effects, others) with { Commands = [MachineCommands.Start] };
        return
        [
            .. _down.Select(machine => problem with { Subject = machine.Outlook.Host }),
            .. effects.Select(effect => problem with { Shard = effect.Shard }),
            .. others,
        ];
    }

    private bool IsEffect(HealthFinding finding)
    {
        var isMemberDown = _down.Exists(machine => machine.IsMemberOf(finding.Shard));
        return _down.Exists(machine => machine.Has(finding)) || finding.Kind switch
        {
            "zone_risk" or "sentinel_zone_risk" when IsZoneDown => true,
            "no_spare_sentinel" or "no_sentinel_majority" or "sentinel_zone_risk" or "no_slot_map" => IsVoterDown,
            "no_lease" or "loading" => AreMostVotersDown,
            "master_down" or "no_majority" or "no_failover" or "sentinels_behind" or "empty_shard" or "zone_risk" => isMemberDown || AreMostVotersDown,
            "too_few_replicas" => isMemberDown,
            _ => false,
        };
    }

    private HealthFinding Describe(List<HealthFinding> effects, List<HealthFinding> others)
    {
        var isOne = _down.Count == 1;
        var headline = isOne ? "A machine is down" : $"{Plural.Of(_down.Count, "machine")} are down";
        var start = isOne ? "Start it again, as a service or with the command, or check its network."
            : "Start them again, as services or with the command, or check their network.";
        if (AreMostVotersDown)
        {
            // This machine would not know of a rotation that it has missed itself.
            start += " If the token was rotated, start each machine that missed that, perhaps this one, with --token-file and a copy of the new join-token.";
        }
        else if (cluster.HasRotatedToken)
        {
            start += " A machine that has missed a rotation of the token stays out until it is started with --token-file and a copy of this one's join-token.";
        }

        var severity = effects.Select(effect => effect.Severity).Append(ProblemSeverity.Degraded).Max();
        if (AreMostVotersDown || cluster.Shards.Any(shard => shard.IsInUse && CountRunning(shard) < shard.Majority))
        {
            var outcome = severity == ProblemSeverity.Down ? "too few are left to serve" : "too few are left for a failover";

            // A machine that is cut off sees the same. Only a majority of the voters can admit a machine.
            var remedy = AreMostVotersDown ? $"First ask the others for the status, because this machine may only be cut off from them. {start}"
                : $"{start} If their disks are lost, you can join empty ones at the same addresses, and ask again.";
            return new("machine_down", severity, $"{headline}, and {outcome}", $"{remedy} {MachineAdvice.Recover}");
        }

        if (!_down.Exists(machine => machine.IsMember || machine.Outlook.IsVoter) && !effects.Exists(effect => effect.Kind == "zone_risk"))
        {
            return new("spare_down", ProblemSeverity.Warning, isOne ? "A spare machine is down" : $"{_down.Count} spare machines are down",
                $"{start} To give a machine up, run akkakv cluster remove with its address.");
        }

        // The voters remove no machine from a shard that may have lost writes.
        if (others.Exists(finding => finding.Kind == "data_loss"))
        {
            return new("machine_down", severity, headline, start);
        }

        return new(
            "machine_down", severity, effects.Exists(effect => effect.Kind == "master_down") ? $"{headline}, and another is taking over" : headline,
            $"{start} Stop no other until then. If a machine is gone for good, run akkakv cluster remove with its address, and join a new one.");
    }

    private int CountRunning(ObservedShard shard) =>
        (shard.HasQuorum ? shard.Members.Count : shard.Nodes.Count) - _down.Count(machine => machine.IsMemberOf(shard.Name));
}
