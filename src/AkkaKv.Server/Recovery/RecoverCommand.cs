using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Backup.Recovery;
using AkkaKv.Backup.Restoring;
using AkkaKv.Platform;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Backups;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Recovery;

/// <summary><c>akkakv recover</c>: founds a cluster anew from the directories of stopped servers.</summary>
/// <remarks>
/// The new cluster is founded in a folder of the directory, and filled by an ordinary restore. Only when it has stopped again do its files replace the old
/// ones, so a failure before that changes nothing.
/// </remarks>
internal sealed class RecoverCommand
{
    private readonly Argument<string[]> _sources = new("SOURCE")
    {
        Description = "Copies of the other surviving machines' directories, or the directory or RDB file of a single server or a Redis.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<string> _dataDir = new("--data-dir")
    {
        Description = "The directory of a stopped machine, or a new one. It becomes that of the new cluster's first machine.",
        HelpName = "dir",
        Required = true,
    };

    private readonly Option<bool> _yes = new("--yes")
    {
        Description = "Confirm that all servers of the old cluster are stopped for good. Without it, only say what may be lost.",
    };

    private readonly Option<bool> _acceptLoss = RestoreCommand.CreateAcceptLossOption();
    private readonly Option<bool> _keepPassword = new("--keep-password") { Description = "Keep the directory's password instead of making a new one." };
    private readonly StartAddressOptions _addresses = new();
    private readonly Option<string[]> _sets = ConfigurationOptions.CreateSetOption();

    /// <summary>Creates the <c>akkakv recover</c> command.</summary>
    public static Command Create()
    {
        var recover = new RecoverCommand();
        var command = new Command("recover", "Found a cluster anew from the machines that are left, or from a single server's or a Redis's files.")
        {
            recover._sources, recover._dataDir, recover._yes, recover._acceptLoss, recover._keepPassword, recover._sets,
        };
        recover._addresses.AddWithoutJoinTo(command);
        return BackupJobContext.Attach(command, "Interrupted. Nothing was changed.", async run =>
        {
            try
            {
                return await recover.RunAsync(run);
            }
            catch (Exception e) when (e is AdminException or IOException or UnauthorizedAccessException or FormatException)
            {
                return BackupJobReport.Failed(e is AdminException ? ExitCodes.WrongConfiguration : ExitCodes.Failed, e.Message);
            }
        });
    }

    private static BackupJobReport Finish(StartDirectory directory, IEnumerable<string> lines)
    {
        string? kept = directory.Replacement.Finish();
        directory.FollowMove();
        return new BackupJobReport(
            [
                .. lines,
                .. kept is null ? [] : (string[])[$"The old files are in {kept}."],
                $"The new cluster has this one machine, and a new join-token. Its password is in {directory.Password}.",
                $"Start it with: akkakv start --data-dir {directory.FullPath}",
                "Then let other machines join it with empty directories.",
            ],
            () => new() { ["data_dir"] = directory.FullPath, ["old_files"] = kept });
    }

    private async Task<BackupJobReport> RunAsync(BackupJobContext run)
    {
        ParseResult parsed = run.Arguments;
        if (parsed.GetValue(_dataDir) is not { Length: > 0 } path)
        {
            throw new AdminException("--data-dir: expected a directory.");
        }

        using var directory = new StartDirectory(path);
        if (directory.Replacement.IsUnfinished)
        {
            using FileStream finishing = directory.Lock();
            return Finish(directory, ["The interrupted recovery is finished."]);
        }

        using SurvivingData data = await SurvivingData.OpenAsync(run.Loop, FindSources(parsed, directory), run.Stop);
        using var stopped = new StoppedServers(data);
        await stopped.CheckAsync();
        if (data.Shards.Count > 1 && data.Settings.RemoveAll(setting => setting.StartsWith("maxmemory ", StringComparison.Ordinal)) > 0)
        {
            data.Findings.Add("The maxmemory that was set by a command is dropped, because one shard now has the keys of several.");
        }

        string[] plan = [.. data.Findings, .. data.Losses];
        bool lacksConsent = data.Losses.Count > 0 && !parsed.GetValue(_acceptLoss);
        if (lacksConsent || !parsed.GetValue(_yes))
        {
            string advice = lacksConsent
                ? "Name a copy of a surviving directory of each shard, or add --accept-loss and --yes."
                : "Make sure that all servers of the old cluster are stopped, and stay so. Then add --yes.";
            return new BackupJobReport(
                [.. plan, $"Nothing was changed. {advice}"], () => new() { ["plan"] = BackupJobReportFormatter.Array(plan) }, ExitCodes.Failed);
        }

        Array.ForEach(plan, line => run.Loop.Log.Info("{0}", line));
        using FileStream recovering = directory.Lock();
        RestoreReport report = await FillDraftAsync(run, directory, data);
        directory.Replacement.Commit();
        stopped.Dispose();
        data.Dispose();
        return Finish(directory, BackupJobReportFormatter.OfRecovery(report));
    }

    private List<string> FindSources(ParseResult parsed, StartDirectory directory)
    {
        List<string> sources = [.. (parsed.GetValue(_sources) ?? []).Select(RestoreCommand.RefuseOption).Select(Path.GetFullPath)];

        // A new directory may have been given the sources, whose data are then not its own.
        bool holdsSources = sources.Exists(source => source.StartsWith(directory.FullPath + Path.DirectorySeparatorChar, StringComparison.Ordinal));
        if (sources.Count == 0 || Directory.Exists(directory.NodeDirectory)
            || (!holdsSources && ServerFiles.Find(SystemDisk.Instance, directory.FullPath) is not null))
        {
            sources.Insert(0, directory.FullPath);
        }

        return sources;
    }

    private async Task<RestoreReport> FillDraftAsync(BackupJobContext run, StartDirectory directory, SurvivingData data)
    {
        directory.Replacement.Discard();
        try
        {
            using var draft = new RecoveryDraft(directory);
            draft.Write(run.Arguments, _addresses, run.Arguments.GetValue(_sets) ?? [], run.Arguments.GetValue(_keepPassword));
            RestoreReport report = await new RecoveryNode(run, draft.Directory).RestoreAsync(data);
            draft.CopyApplicationSettings();
            return report;
        }
        catch (Exception failure)
        {
            directory.Replacement.Discard();
            if (failure is BackupException { IsTooLarge: true })
            {
                throw new BackupException(BackupFailureKind.Other, "The keys do not fit into this machine's maxmemory, so nothing was changed. "
                    + "Add --set akkakv.keyspace.max-memory=90%, or found a cluster of enough machines and give the directories to akkakv restore");
            }

            throw;
        }
    }
}
