using System.CommandLine;
using System.Text.Json.Nodes;
using AkkaKv.Backup;
using AkkaKv.Node.Health;
using AkkaKv.Server.Administration;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Health;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary><c>akkakv backup enable</c> and <c>disable</c>, which replace the cluster's <see cref="BackupPlan"/>.</summary>
internal sealed class BackupEnableCommand(ArchiveStoreOption store)
{
    private const long FirstPointWaitMs = 30_000;
    private const long FreshPointMs = 5_000;
    private const long PollMs = 400;
    private const string Interrupted = "Interrupted. akkakv status shows whether the change was made.";

    private readonly Argument<string> _target = new("TARGET") { Description = "s3://bucket/prefix, or a directory that all machines share." };
    private readonly ContinuousBackupOptions _options = new();
    private readonly Option<string> _dataDir = new("--data-dir")
    {
        Description = "The directory of a running machine of the cluster.",
        HelpName = "dir",
        Required = true,
    };

    public Command CreateEnable()
    {
        var command = new Command("enable", "Have a cluster of akkakv start back itself up continuously.") { _target, _dataDir };
        _options.AddTo(command);
        return BackupJobContext.Attach(command, Interrupted, run => AsMemberAsync(run, EnableAsync));
    }

    public Command CreateDisable() => BackupJobContext.Attach(
        new Command("disable", "End the cluster's own backup. The archive stays.") { _dataDir }, Interrupted, run => AsMemberAsync(run, DisableAsync));

    private static async Task<BackupJobReport> DisableAsync(BackupJobContext run, MemberSource cluster)
    {
        run.Progress.Begin("waiting");
        IReadOnlyList<string> notes = await BackupPlanFile.PublishAsync(cluster.Member, plan: null, run.Stop);
        return new BackupJobReport(["The cluster takes no more backups. Its archive stays, and nothing in it expires.", .. notes], () => []);
    }

    /// <summary>The machines may be other users than this command, with other mounts and roles, so only their first point shows that the plan works.</summary>
    private static async Task<ClusterStatus?> AwaitFirstPointAsync(BackupJobContext run, MemberSource cluster, BackupPlan plan)
    {
        ClusterStatus? last = null;
        for (long endMs = run.Loop.NowMs + FirstPointWaitMs; run.Loop.NowMs < endMs && !IsDecided(last);)
        {
            await run.Loop.DelayAsync(PollMs, run.Stop);
            if (await cluster.TryReadStatusAsync() is { } status && status.Backup?.EnabledAtMs == plan.EnabledAtMs)
            {
                last = status;
            }
        }

        return last;

        bool IsDecided(ClusterStatus? status) =>
            HasFailed(status) || (status?.Backup is { Machine: not null, AgeMs: var ageMs } && ageMs < FreshPointMs + plan.IntervalMs);
    }

    private static bool HasFailed(ClusterStatus? status) =>
        status is { Backup.Machine: null } && Array.Exists(status.Problems, problem => problem.Kind == BackupHealthCheck.Behind);

    private static BackupJobReport Describe(BackupPlan plan, ClusterStatus? status, IReadOnlyList<string> notes)
    {
        List<string> lines = [status is null ? $"Backup: on; {plan.Target}." : $"Backup: {string.Join("; ", BackupStatusText.Describe(status.Backup))}."];
        lines.AddRange(notes);
        if (plan.S3 is { AccessKeyId: null })
        {
            lines.Add("AWS_ACCESS_KEY_ID is not set, so no credentials were stored. Every machine needs a role or a profile of its own.");
        }

        lines.AddRange(from problem in status?.Problems ?? []
                       where problem.Kind is BackupHealthCheck.Behind or BackupHealthCheck.NotShared
                       select $"{problem.Text} {problem.Advice}");
        if (status?.Backup?.LastPointMs is null && !HasFailed(status))
        {
            lines.Add("Large snapshots take a while. akkakv status shows when the first point is stored, or why it is not.");
        }

        return new BackupJobReport(
            lines, () => new JsonObject { ["target"] = plan.Target, ["last_point_ms"] = status?.Backup?.LastPointMs },
            HasFailed(status) ? ExitCodes.Failed : ExitCodes.Ok);
    }

    private async Task<BackupJobReport> AsMemberAsync(BackupJobContext run, Func<BackupJobContext, MemberSource, Task<BackupJobReport>> job)
    {
        try
        {
            return await job(run, new MemberSource(run, run.Arguments.GetRequiredValue(_dataDir)));
        }
        catch (Exception e) when (e is AdminException or IOException or UnauthorizedAccessException or FormatException)
        {
            throw new BackupException(BackupFailureKind.Other, e.Message);
        }
    }

    private async Task<BackupJobReport> EnableAsync(BackupJobContext run, MemberSource cluster)
    {
        BackupPlan plan = Draft(run, cluster.Member.Directory);
        run.Progress.Begin("checking");
        plan.Mark = await BackupTargetCheck.RunAsync(run.Loop, plan.OpenStore(run.Loop), await cluster.ReadClusterIdAsync(), run.Stop);
        IReadOnlyList<string> notes = await BackupPlanFile.PublishAsync(cluster.Member, plan, run.Stop);
        run.Progress.Begin("waiting");
        return Describe(plan, await AwaitFirstPointAsync(run, cluster, plan), notes);
    }

    private BackupPlan Draft(BackupJobContext run, StartDirectory directory)
    {
        var options = _options.Read(run.Arguments);
        string target = store.Open(run, run.Arguments.GetRequiredValue(_target)).Location;
        if (!ArchiveStoreOption.IsUrl(target) && IsInside(target, directory.FullPath))
        {
            throw new BackupException(BackupFailureKind.Usage, $"{target} would be lost with {directory.FullPath}. Choose a target outside of it.");
        }

        return new BackupPlan
        {
            Target = target,
            RetentionMs = options.RetentionMs is { } retentionMs and > 0
                ? retentionMs
                : throw new BackupException(BackupFailureKind.Usage, "--retention must be more than 0"),
            IntervalMs = options.FlushIntervalMs,
            EnabledAtMs = run.Loop.Machine.Clock.UtcNow.ToUnixTimeMilliseconds(),
            S3 = ArchiveStoreOption.IsUrl(target) ? S3Access.FromEnvironment(store.ReadEndpoint(run)) : null,
        };

        static bool IsInside(string path, string parent) =>
            Path.GetRelativePath(parent, path) is var relative && !Path.IsPathRooted(relative) && relative.Split(Path.DirectorySeparatorChar)[0] != "..";
    }
}
