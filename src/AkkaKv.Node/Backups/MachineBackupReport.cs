using System.Globalization;
using AkkaKv.Client;

namespace AkkaKv.Node.Backups;

/// <summary>A machine's part in the backup that the cluster takes itself.</summary>
internal enum BackupRole
{
    /// <summary>The machine's plan has no target, or this program does not know the role that was reported.</summary>
    Off,

    /// <summary>The machine would take over.</summary>
    Standby,

    /// <summary>The machine runs the backup.</summary>
    Running,

    /// <summary>The machine's last run has failed, so it lets the others try first.</summary>
    Resting,

    /// <summary>The target is a directory that this machine does not see.</summary>
    Unmounted,
}

/// <summary>What a machine says about the cluster's backup. It travels in the data node's INFO, and from there in the sentinels' views.</summary>
/// <param name="PlanVersion">The version of the machine's plan. The other values mean something only to machines with the same one.</param>
/// <param name="Role">What the machine does.</param>
/// <param name="Term">The number of the machine's run, or else the highest that it has seen.</param>
/// <param name="LastPointMs">The Unix time of the newest restorable point that the machine has heard of.</param>
/// <param name="Problem">Why the machine's last run has failed; empty if a point has been stored since.</param>
internal sealed record MachineBackupReport(long PlanVersion, BackupRole Role, long Term = 0, long? LastPointMs = null, string Problem = "")
{
    private const int ProblemLengthMax = 400;

    /// <summary>Reads the value of the INFO field; null if there is none.</summary>
    public static MachineBackupReport? TryRead(string value)
    {
        var parts = ParsedInfoReply.Parts(value);
        if (Number("plan") is not { } version)
        {
            return null;
        }

        var role = Enum.TryParse<BackupRole>(parts.GetValueOrDefault("role"), ignoreCase: true, out var known) ? known : BackupRole.Off;
        return new(version, role, Number("term") ?? 0, Number("last_point_ms"), Uri.UnescapeDataString(parts.GetValueOrDefault("problem", "")));

        long? Number(string name) => long.TryParse(parts.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>The newest restorable point. A runner knows better than those that repeat it, because it may have corrected a wrong clock's times.</summary>
    public static long? FindLastPoint(IReadOnlyList<MachineBackupReport> reports) =>
        reports.Where(report => report.Role == BackupRole.Running).Max(report => report.LastPointMs) ?? reports.Max(report => report.LastPointMs);

    /// <summary>The value of the INFO field.</summary>
    public string Write()
    {
        // A problem can quote the store's server, and ends up on terminals.
        var problem = string.Concat(Problem.Where(letter => !char.IsControl(letter)).Take(ProblemLengthMax));
        return FormattableString.Invariant(
            $"plan={PlanVersion},role={Role.ToString().ToLowerInvariant()},term={Term},last_point_ms={LastPointMs},problem={Uri.EscapeDataString(problem)}");
    }
}

/// <summary>The report of a data node that answers the sentinels.</summary>
internal sealed record BackupPeer(string Address, bool IsMaster, MachineBackupReport Report);

/// <summary>What one machine sees of the others.</summary>
/// <param name="OwnAddress">The address of the machine's own data node.</param>
/// <param name="Peers">The reports of the shards' data nodes, the machine's own included. The sentinels do not ask spares for theirs.</param>
/// <param name="HasAllMasters">Whether every shard has a master from which a backup could read.</param>
internal sealed record BackupView(string OwnAddress, IReadOnlyList<BackupPeer> Peers, bool HasAllMasters);

/// <summary>A machine's report, and the part of its plan that the status shows. The target is null while backups are off.</summary>
internal sealed record OwnBackupState(MachineBackupReport Report, string? Target = null, long RetentionMs = 0, long IntervalMs = 0, long EnabledAtMs = 0);
