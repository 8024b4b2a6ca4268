using AkkaKv.Backup;
using AkkaKv.Backup.Recovery;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Servers;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Backups;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.Server.Recovery;

/// <summary>Runs a recovered cluster's founder inside this process, out of the applications' reach, for as long as its restore takes.</summary>
internal sealed class RecoveryNode(BackupJobContext run, StartDirectory directory)
{
    private const long PollIntervalMs = 100;
    private const long StartMaxMs = 120_000;

    private static readonly string[] Private =
    [
        "akkakv.router.host=127.0.0.1", "akkakv.router.port=0", "akkakv.router.tls-port=0",
        "akkakv.http.port=0", "akkakv.http.tls-port=0", "akkakv.http.loopback-port=0", "akkakv.log.level=error",
    ];

    /// <summary>Starts the node, restores the data, and stops it with all files fsynced.</summary>
    /// <exception cref="BackupException">The node or the restore has failed.</exception>
    public async Task<RestoreReport> RestoreAsync(SurvivingData data)
    {
        Task<int> node = Task.Run(() => NodeCommand.ServeAsync(
            () => directory.Load(Private) is var loaded && ConfigurationOptions.Report(loaded, Console.Error) ? null : loaded, endWithInput: false));
        RestoreReport report;
        try
        {
            NodeSettings settings = directory.Load(Private).Settings!;
            await AddRulesAsync(node, settings, data.Catalog.OperatorPrefixes);
            ServerConnectionOptions target = DirectoryEntrance.Open(directory.FullPath).CreateJobAccess();
            var options = new RestoreOptions { WithSettings = data.Settings.Count > 0, WorkDirectory = directory.FullPath, Description = "akkakv recover" };
            report = await RestoreJob.FromDirectoriesAsync(run.Loop, data, target, options, run.Progress, run.Stop);
        }
        finally
        {
            StopSignals.RequestStop();
            await node;
        }

        return await node == ExitCodes.Ok ? report : throw Failure("could not save its data");
    }

    private static BackupException Failure(string what) => new(BackupFailureKind.Other, $"The new cluster's first node {what}, so nothing was changed");

    /// <summary>The rules come before the keys, because a change would end the restore. Asking for the rules also shows when the node takes changes.</summary>
    private async Task AddRulesAsync(Task<int> node, NodeSettings settings, IReadOnlyList<string> prefixes)
    {
        run.Progress.Begin("starting");
        for (long endMs = run.Loop.NowMs + StartMaxMs; !await FirstPlacementRules.TryAddAsync(settings, prefixes);)
        {
            await run.Loop.DelayAsync(PollIntervalMs, run.Stop);
            if (node.IsCompleted || run.Loop.NowMs > endMs)
            {
                throw Failure($"has not begun to serve at {settings.Cluster.ReachableHost}");
            }
        }
    }
}
