using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Words findings for a cluster of <c>akkakv start</c>, whose operator knows machines, and neither sentinels nor data nodes.</summary>
/// <remarks>Tests follow each piece of advice. MachineAdviceCoverageTests fails if a kind of problem has no such test.</remarks>
internal static class MachineAdvice
{
    /// <summary>The last resort when a majority is lost.</summary>
    public const string Recover = "Only if too many are gone for good, stop the others, and run akkakv recover --data-dir DIR on one that is no spare. "
        + "It first says what may be lost.";

    private const string Ports = "that the machines reach each other at the ports 6380 and 16379.";
    private const string CheckNetwork = $"Check {Ports}";
    private const string Wait = $"This usually ends by itself. If it lasts, check {Ports}";
    private const string FindRoom = "If a machine has left, the others need room for its copies: join one, or delete keys.";
    private const string RepairDisk = "Free some space there, or repair the disk. The machine's log has the error.";
    private const string JoinAgain = "stop it, move its directory away, and join it again with akkakv start --join.";
    private const string AcceptLoss = "The command shows what may be lost. Without dryrun, it accepts that loss.";
    private const string ThreeZones = "Run equally many machines in three zones, and name these with --zone. Shards and voters then spread by themselves.";

    /// <summary>Rewords the findings, unless the cluster has no roster.</summary>
    public static List<HealthFinding> Adapt(List<HealthFinding> findings, ObservedCluster cluster)
    {
        if (!cluster.HasRoster)
        {
            return findings;
        }

        // Failed elections only point to the shard's other problem.
        var causes = new DownMachineHealthCheck(cluster).Adapt(findings.FindAll(finding => finding.Kind != "elections_failing"));
        return causes.ConvertAll(finding => NameMachines(MachineCommands.Translate(Reword(finding, cluster), cluster), cluster));
    }

    private static HealthFinding Reword(HealthFinding finding, ObservedCluster cluster) =>
        DescribeLostShard(finding, cluster) ?? RewordShard(finding) ?? RewordMachine(finding) ?? RewordVoters(finding, cluster) ?? finding;

    /// <summary>An empty machine at the master's address answers, but no machine reports that it has ever been in the shard's quorum.</summary>
    private static HealthFinding? DescribeLostShard(HealthFinding finding, ObservedCluster cluster)
    {
        if (finding is not { Kind: "master_down" }
            || cluster.Shards.FirstOrDefault(one => one.Name == finding.Shard) is not { Master.IsResponding: true, Slots: [_, ..] slots } shard
            || !shard.Outlook.HasPast || cluster.Shards.Count < 2 || shard.Nodes.Any(node => node.IsLoading || node.Quorum is { Epoch: > 0 }))
        {
            return null;
        }

        var ranges = string.Join(',', slots.Select(range => $"{range[0]}-{range[1]}"));
        return Say(
            finding with { Kind = "data_loss", Subject = $"{shard.Name} (slots {ranges})" }, "No machine that answers has the data of a shard",
            "First start every machine that still has its directory. If all its disks are lost, give the shard up, at each machine that votes: "
                + "akkakv cli -h MACHINE -p 26379 sentinel remove SHARD. Its slots are then empty, until akkakv restore with --slots and --at fills them.");
    }

    private static HealthFinding? RewordShard(HealthFinding finding) => finding switch
    {
        { Kind: "no_failover", Advice: ShardHealthCheck.RepairDiskFirst } => Say(
            finding, "The loss of one more machine could stop a shard", "First repair the disk of the machine that cannot write, and stop no other."),
        { Advice: ShardHealthCheck.RepairDiskFirst } => Say(finding, "Too few machines of a shard can write to their disks", RepairDisk),
        { Kind: "master_down" } => Say(finding, "The master of a shard does not answer", $"{Wait} To end a script that blocks it, send SCRIPT KILL."),
        { Kind: "loading" } => Say(finding, "The machines of a shard are loading or comparing their data", Wait),
        { Kind: "no_lease", Severity: ProblemSeverity.Down } => Say(
            finding, "A master gets no answer from most voters, and refuses writes", $"{CheckNetwork} Also check whether their disks are full or very slow."),
        { Kind: "no_lease" } => Say(finding, "A master gets no answer from most voters, and cannot be replaced", $"{CheckNetwork} Stop none until then."),
        { Kind: "no_majority" } => Say(finding, "Too few machines of a shard confirm its writes", $"{Wait} {Recover}"),
        { Kind: "no_failover" } => Say(finding, "The loss of one more machine could stop a shard", $"Stop no machine. {Wait} {FindRoom}"),
        { Kind: "empty_shard" } => Say(finding, "A shard without slots does not serve", Wait),
        { Kind: "too_few_replicas" } => Say(
            finding, finding.Severity == ProblemSeverity.Down ? finding.Headline : "With min-replicas-to-write, the loss of one machine would stop writes",
            "Turn the setting off. A majority of the machines confirms each write without it.",
            "akkakv cli --data-dir DIR config set min-replicas-to-write 0"),
        { Kind: "data_loss", Headline: PowerLossHealthCheck.WaitsForOthers } => finding with
        {
            Headline = "Most machines of a shard have lost power, and it waits for the others",
            Advice = $"Start them; the shard then goes on by itself. If one is gone for good or its log is damaged, keep it stopped. {AcceptLoss}",
        },
        { Kind: "data_loss", Headline: PowerLossHealthCheck.WaitsForDecision } => finding with
        {
            Advice = "First start all its machines. With akkakv.replication.quorum.resume-after-power-loss = on at all of them, it goes on by itself. "
                + AcceptLoss,
        },
        { Kind: "data_loss" } => finding with { Advice = $"First start every machine that still has its directory. {AcceptLoss}" },
        { Kind: "stuck_keys" } => finding with
        {
            Advice = $"Requests for them get TRYAGAIN. Start the other shard's machines, or check {Ports} The command lists them as cross_shard_stuck_names.",
        },
        { Advice: DataNodeHealthCheck.AwaitRoom } => finding,
        { Kind: "memory_full", Severity: ProblemSeverity.Down } or { Kind: "memory_low" } => finding with
        {
            Advice = "Delete keys, give the machines more memory, or join more machines. "
                + "The command raises the limit until their next start, and they need memory for twice the new one.",
        },
        { Kind: "single_zone" or "zone_risk" } => Say(finding, finding.Headline, ThreeZones),
        _ => null,
    };

    private static HealthFinding? RewordMachine(HealthFinding finding) => finding.Kind switch
    {
        "node_down" or "node_silent" => Say(finding, "A machine does not answer for its data", Wait),
        "node_empty" => Say(finding, "A machine has come back without its data", "Leave it running. It gets a copy by itself."),
        "node_syncing" => Say(finding, "A machine is catching up with its master", Wait),
        "link_down" => Say(finding, "A machine does not get its master's writes", Wait),
        "data_may_differ" => Say(
            finding, "A machine could not execute all of its master's writes", $"Mend one machine at a time, while the others run: {JoinAgain}"),
        "login_refused" or "master_unknown" => Say(
            finding, "A machine refuses the login of the others", $"Its secrets differ from theirs. Put its files back as they were, or else {JoinAgain}"),
        "login_mismatch" => Say(
            finding, "The default user was changed, which can stop the cluster at a failover",
            "Upgrade all machines, and do not hold the feature level. They then need no user among themselves."),
        "password_mismatch" => Say(
            finding, "The machines have different passwords, so logins may fail after a failover",
            "Run the command on any machine. It gives all of them one new password.", "akkakv rotate password --data-dir DIR"),
        "disk_error" => finding with { Headline = "A machine cannot write to its disk", Advice = RepairDisk },
        "catalog_lagging" => Say(finding, "A machine has not applied or stored the newest users, settings and functions", finding.Advice),
        "memory_full" => Say(finding, "A machine holds more than its memory limit, and would evict keys or refuse writes as the master", finding.Advice),
        "client_limit" => finding with
        {
            Headline = "A machine is at or near its limit of clients",
            Advice = "Close connections. The command raises the limit until the machine's next start.",
        },
        "clocks_differ" => Say(finding, "The machines' clocks differ, so keys can expire early or late", finding.Advice),
        "router_cut_off" => Say(finding, "This machine does not reach all shards", $"Let clients use another machine. {CheckNetwork}"),
        _ => null,
    };

    private static HealthFinding? RewordVoters(HealthFinding finding, ObservedCluster cluster) => finding.Kind switch
    {
        "no_sentinel" when cluster.Roster.Count == 0 => Say(finding, "This machine is starting, or has not been admitted yet", Wait),
        "no_sentinel" => finding with
        {
            Headline = "This machine reaches none of the machines that vote",
            Advice = $"Ask another machine too. Start them again, as services or with the command, or check {Ports} {Recover}",
            Subject = string.Join(", ", cluster.Roster.Where(machine => machine.IsVoter).Select(machine => machine.Host)),
            Commands = [MachineCommands.Start],
        },
        "balance_paused" => finding with { Commands = ["akkakv cluster resume --data-dir DIR"] },
        "sentinel_down" => Say(finding, "A machine runs, but its vote does not arrive", Wait),
        "no_sentinel_majority" => Say(finding, "Too few machines vote", Wait),
        "no_spare_sentinel" => Say(finding, "The loss of one more machine would leave too few voters", $"Stop no machine. {Wait}"),
        "sentinels_behind" => Say(finding, "The voters have yet to see that the masters take writes", Wait),
        "sentinel_cut_off" => Say(finding, "A machine does not reach others that run", CheckNetwork),
        "sentinel_cannot_write" => Say(finding, "A machine cannot write its votes, and takes no part in failovers or changes", RepairDisk),
        "sentinel_tilt" => Say(
            finding, "A machine was stalled, and starts no failover for now", "This ends by itself. If it recurs, give the machine more processor time."),
        "sentinel_zone_risk" => Say(finding, "Too many of the voters are in one zone", ThreeZones),
        "no_slot_map" when finding.Severity != ProblemSeverity.Down => Say(
            finding, "The voters have just started or changed, and have yet to confirm the shards", Wait),
        "no_shard" or "no_slot_map" or "slots_unassigned" => Say(
            finding with { Subject = null }, "The machines have yet to agree on the shards", $"Start all machines. {Wait} {Recover}"),
        _ => null,
    };

    private static HealthFinding Say(HealthFinding finding, string headline, string advice, string? command = null) =>
        finding with { Headline = headline, Advice = advice, Commands = [command] };

    /// <summary>Replaces the addresses of data nodes and the names of sentinels in a finding's subject by their machines' addresses.</summary>
    private static HealthFinding NameMachines(HealthFinding finding, ObservedCluster cluster)
    {
        return finding.Subject is { } subject ? finding with { Subject = string.Join(' ', subject.Split(' ').Select(HostOrWord)) } : finding;

        string HostOrWord(string word) =>
            cluster.Roster.FirstOrDefault(machine => machine.DataAddress == CopyPorts.MachineOf(word) || machine.Name == word)?.Host ?? word;
    }
}
