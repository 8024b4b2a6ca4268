namespace AkkaKv.Node.Backups;

/// <summary>Decides whether this machine runs the cluster's backup. It lasts for one version of the plan, and all times are monotonic.</summary>
/// <remarks>
/// Standbys queue in an order that all can compute, and each starts when it has seen no runner for as long as its place says. That only saves work: it is the
/// archive that admits one writer at a time (<c>ManifestCommitter</c>), so two machines that run at once cost a restart, and no data.
/// <code>
/// Standby  -- no runner for its delay ------------------&gt; Running
/// Running  -- a runner with a later term, a newer plan --&gt; Standby
/// Running  -- the process ends or makes no progress -----&gt; Resting -- its rest is over --&gt; Standby
/// any     &lt;-- the directory goes or comes ---------------&gt; Unmounted
/// </code>
/// </remarks>
/// <param name="planVersion">The version of this machine's plan.</param>
/// <param name="intervalMs">How often a healthy run stores points.</param>
internal sealed class BackupElection(long planVersion, long intervalMs)
{
    /// <summary>How long a run may store nothing. It covers a failover, and the time limit of one request to S3.</summary>
    public const long StallMs = 20_000;

    /// <summary>The delay of the first standby. It lets a new plan reach the others, so that all compute the same queue.</summary>
    private const long FirstDelayMs = 2_000;

    /// <summary>The further delay for each place in the queue. It is longer than a new runner's report needs to be seen.</summary>
    private const long DelayPerPlaceMs = 6_000;

    private const long RestMs = 10_000;

    /// <summary>Each failure in a row doubles the rest and the patience, so that a slow start succeeds in the end, and a broken target costs little.</summary>
    private const int DoublingsMax = 3;

    private const long LookIntervalMs = 2_000;

    /// <summary>A look makes the sentinels ask all data nodes, so the machines at the back of a long queue look seldom.</summary>
    private const long IdleLookIntervalMs = 20_000;

    private const int AlertPlaces = 3;

    private long? _vacantSinceMs;
    private long _progressedAtMs;
    private long _restUntilMs;
    private (long? LastPointMs, long SnapshotSteps) _progress;
    private int _failures;

    /// <summary>What this machine tells the others. The backup's process must run exactly while the role is <see cref="BackupRole.Running"/>.</summary>
    public MachineBackupReport Report { get; private set; } = new(planVersion, BackupRole.Standby);

    /// <summary>When <see cref="OnView"/> is due.</summary>
    public long LookAtMs { get; private set; } = long.MinValue;

    private long PatienceMs => (StallMs << Math.Min(_failures, DoublingsMax)) + (2 * intervalMs);

    /// <summary>Takes what the sentinels say about the other machines.</summary>
    public void OnView(long nowMs, BackupView view)
    {
        var peers = view.Peers.Where(peer => peer.Report.PlanVersion == planVersion).ToList();
        var runners = peers.FindAll(peer => peer.Report.Role == BackupRole.Running && peer.Address != view.OwnAddress);
        var isOutdated = view.Peers.Any(peer => peer.Report.PlanVersion > planVersion);
        LookAtMs = nowMs + LookIntervalMs;
        if (Report.Role == BackupRole.Running)
        {
            if (isOutdated || runners.Exists(rival => Outranks(rival, view.OwnAddress)))
            {
                Become(BackupRole.Standby);
            }

            return;
        }

        var reports = peers.Select(peer => peer.Report).Append(Report).ToList();
        var lastPointMs = MachineBackupReport.FindLastPoint(reports);
        if (lastPointMs > Report.LastPointMs)
        {
            ForgetFailures();
        }

        Report = Report with { Term = reports.Max(report => report.Term), LastPointMs = lastPointMs };
        var place = FindPlace(peers, view.OwnAddress);
        if (place >= AlertPlaces && runners.Count > 0)
        {
            LookAtMs = nowMs + IdleLookIntervalMs;
        }

        var mayStart = Report.Role == BackupRole.Standby && place != int.MaxValue && view.HasAllMasters && !isOutdated && runners.Count == 0;
        _vacantSinceMs = mayStart ? _vacantSinceMs ?? nowMs : null;
        if (mayStart && nowMs - _vacantSinceMs >= FirstDelayMs + (place * DelayPerPlaceMs))
        {
            // What has made the others give up, such as a slow start, is likely to hold here too.
            _failures = Math.Max(_failures, peers.Count(peer => peer.Address != view.OwnAddress && peer.Report.Problem.Length > 0));
            Become(BackupRole.Running);
            Report = Report with { Term = Report.Term + 1 };
            (_progressedAtMs, _progress) = (nowMs, (null, 0));
        }
    }

    /// <summary>Takes the figures of this machine's run: its newest stored point, and a count that grows while it takes snapshots.</summary>
    public void OnProgress(long nowMs, long? lastPointMs, long snapshotSteps)
    {
        if (_progress == (lastPointMs, snapshotSteps))
        {
            return;
        }

        // The first point that a run names may be one that it has found in the archive.
        if (lastPointMs > _progress.LastPointMs)
        {
            ForgetFailures();
        }

        (_progressedAtMs, _progress) = (nowMs, (lastPointMs, snapshotSteps));
        Report = Report with { LastPointMs = lastPointMs ?? Report.LastPointMs };
    }

    /// <summary>Notes that this machine's run has ended by itself.</summary>
    public void OnFailed(long nowMs, string problem)
    {
        _restUntilMs = nowMs + (RestMs << Math.Min(_failures++, DoublingsMax));
        Become(BackupRole.Resting);
        Report = Report with { Problem = problem };
    }

    /// <summary>Lets time pass.</summary>
    /// <param name="nowMs">The current time.</param>
    /// <param name="seesTarget">False if the target is a directory that this machine does not see.</param>
    /// <param name="complaint">The latest warning of this machine's run; empty for none.</param>
    public void OnTick(long nowMs, bool seesTarget, string complaint)
    {
        if (!seesTarget)
        {
            Become(BackupRole.Unmounted);
        }
        else if (Report.Role == BackupRole.Running && nowMs - _progressedAtMs > PatienceMs)
        {
            OnFailed(nowMs, $"Nothing was stored for {PatienceMs / 1000} s. {complaint}".TrimEnd());
        }
        else if (Report.Role == BackupRole.Unmounted || (Report.Role == BackupRole.Resting && nowMs >= _restUntilMs))
        {
            Become(BackupRole.Standby);
            LookAtMs = nowMs;
        }
    }

    /// <summary>
    /// This machine's place among the standbys; <see cref="int.MaxValue"/> if it is none, or the others cannot see it. Replicas come first, so that the loss
    /// of a master does not end the backup too.
    /// </summary>
    private static int FindPlace(List<BackupPeer> peers, string ownAddress)
    {
        var queue = peers.Where(peer => peer.Report.Role == BackupRole.Standby).OrderBy(peer => peer.Report.Problem.Length > 0)
            .ThenBy(peer => peer.IsMaster).ThenBy(peer => peer.Address, StringComparer.Ordinal).Select(peer => peer.Address).ToList();
        return queue.IndexOf(ownAddress) is >= 0 and var place ? place : int.MaxValue;
    }

    private bool Outranks(BackupPeer rival, string ownAddress) =>
        rival.Report.Term > Report.Term || (rival.Report.Term == Report.Term && string.CompareOrdinal(rival.Address, ownAddress) < 0);

    private void Become(BackupRole role) => (Report, _vacantSinceMs) = (Report with { Role = role }, null);

    private void ForgetFailures() => (Report, _failures) = (Report with { Problem = "" }, 0);
}
