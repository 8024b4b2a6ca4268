using AkkaKv.Definitions;
using AkkaKv.Node.Backups;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Whether the cluster's own backup keeps up. Its problems are warnings, because clients are served all the same.</summary>
internal static class BackupHealthCheck
{
    /// <summary>The kind of problem for a backup that stores no points.</summary>
    public const string Behind = "backup_behind";

    /// <summary>The kind of problem for a directory that only some machines see.</summary>
    public const string NotShared = "backup_not_shared";

    /// <summary>The age at which the last point gets a warning. It leaves time for a hung run to be noticed and replaced.</summary>
    private const long AgeMaxMs = 60_000;

    private const string BehindAdvice = "Make the target reachable and writable for the machines, and the backup goes on by itself. "
        + "For new credentials, another target or an emptied directory, run akkakv backup enable again. While a machine takes new snapshots, just wait.";

    private const string ShareAdvice = "Mount one shared directory at that path on every machine, or run akkakv backup enable with an s3:// target. "
        + "A backup on one machine's own disk stops, and may be lost, with that machine.";

    /// <summary>Adds the backup's problems to the findings, and returns its part of the status.</summary>
    public static BackupStatus? Run(HealthCheckInput facts, ObservedCluster cluster, List<HealthFinding> findings)
    {
        if (facts.Backup is not { Target: not null } own)
        {
            return facts.Backup is null ? null : new BackupStatus();
        }

        var view = Observe(facts, cluster);
        var peers = view.Peers.Where(peer => peer.Report.PlanVersion == own.Report.PlanVersion).ToList();
        var lastPointMs = MachineBackupReport.FindLastPoint([own.Report, .. peers.Select(peer => peer.Report)]);
        var ageMs = Math.Max(0, facts.NowUnixMs - (lastPointMs ?? own.EnabledAtMs));
        var unmounted = peers.FindAll(peer => peer.Report.Role == BackupRole.Unmounted);
        var haveAllFailed = peers.Count > 0 && peers.Count == view.Peers.Count && peers.Except(unmounted).All(peer => peer.Report.Problem.Length > 0);
        if (haveAllFailed || ageMs > AgeMaxMs + (2 * own.IntervalMs))
        {
            var headline = lastPointMs is null ? "No running machine knows a restorable point of the backup" : "The backup has fallen behind";
            findings.Add(new HealthFinding(Behind, ProblemSeverity.Warning, headline, BehindAdvice) { Subject = Explain(peers, view) });
        }

        if (unmounted.Count < peers.Count)
        {
            findings.AddRange(unmounted.Select(peer =>
                new HealthFinding(NotShared, ProblemSeverity.Warning, "Some machines do not see the backup's directory, and cannot take over", ShareAdvice)
                {
                    Subject = HostOf(peer),
                }));
        }

        return new BackupStatus
        {
            Target = own.Target,
            EnabledAtMs = own.EnabledAtMs,
            RetentionMs = own.RetentionMs,
            Machine = FindRunner(peers),
            LastPointMs = lastPointMs,
            AgeMs = lastPointMs is null ? null : ageMs,
            View = view,
        };
    }

    private static BackupView Observe(HealthCheckInput facts, ObservedCluster cluster)
    {
        // All copies of a machine give its report, and must not count as its rivals.
        var peers = from node in cluster.Shards.SelectMany(shard => shard.Nodes)
                    where node.IsResponding
                    group node by CopyPorts.MachineOf(node.Address) into machine
                    let report = MachineBackupReport.TryRead(machine.First().Info[IClusterStatusSource.BackupField])
                    select new BackupPeer(machine.Key, machine.Any(node => node.IsMaster), report ?? new(0, BackupRole.Off));

        // Without a sentinel's view a node sees only itself, and would take the backup from a runner.
        var hasAllMasters = cluster.Newest is not null
            && cluster.Shards.All(shard => !shard.IsInUse || shard.Master is { IsResponding: true, IsFenced: false, IsCutOff: false });
        return new BackupView(facts.Address.ToString(), [.. peers], hasAllMasters);
    }

    private static string Explain(List<BackupPeer> peers, BackupView view)
    {
        if (!view.HasAllMasters)
        {
            return "it waits until every shard has a master";
        }

        if (peers.Find(peer => peer.Report.Role != BackupRole.Unmounted && peer.Report.Problem.Length > 0) is { } failed)
        {
            return $"{HostOf(failed)} says: {failed.Report.Problem.TrimEnd('.')}";
        }

        return peers.Count > 0 && peers.TrueForAll(peer => peer.Report.Role == BackupRole.Unmounted) ? "no running machine of a shard sees its directory"
            : FindRunner(peers) is { } runner ? $"{runner} is catching up"
            : "no machine runs it yet";
    }

    private static string? FindRunner(List<BackupPeer> peers) =>
        peers.Where(peer => peer.Report.Role == BackupRole.Running).MaxBy(peer => peer.Report.Term) is { } runner ? HostOf(runner) : null;

    private static string HostOf(BackupPeer peer) => HostPort.TryParse(peer.Address, out var address) ? address.Host : peer.Address;
}
