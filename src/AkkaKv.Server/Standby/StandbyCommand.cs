using System.CommandLine;
using System.Text.Json.Nodes;
using AkkaKv.Backup;
using AkkaKv.Backup.Standby;
using AkkaKv.Node.Rotation;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Backups;
using AkkaKv.Server.Backups.Automatic;

namespace AkkaKv.Server.Standby;

/// <summary><c>akkakv standby</c>. Every subcommand needs a machine's directory, so no user of the database can name the other cluster.</summary>
internal sealed class StandbyCommand
{
    private const string Interrupted = "Interrupted. akkakv status shows the cluster's role, and the command can be run again.";

    /// <summary>How many of the other cluster's machines the plan names.</summary>
    private const int AddressesMax = 8;

    private readonly Option<string> _dataDir = new("--data-dir")
    {
        Description = "The directory of a running machine of this cluster.",
        HelpName = "dir",
        Required = true,
    };

    private readonly Option<bool> _replace = new("--replace") { Description = "Delete this cluster's keys. A former primary archives them first." };
    private readonly Option<string?> _archive = new("--archive")
    {
        Description = "Where a former primary archives its data: a directory or s3://bucket/prefix. The default is former-primary in --data-dir.",
        HelpName = "archive",
    };

    private readonly Option<bool> _acceptDataLoss = new("--accept-data-loss")
    {
        Description = "Go on although the standby has left out data that it cannot hold, or, with promote, is not at a whole point.",
    };

    public static Command Create()
    {
        var standby = new StandbyCommand();
        return new Command("standby", "Keep a second cluster of akkakv start as a standby, and switch between the two.")
        {
            standby.CreateAdd(),
            standby.CreateFollow(),
            standby.Attach(new("switch", "On the standby: exchange the two roles without a loss.") { standby._acceptDataLoss }, standby.SwitchAsync),
            standby.Attach(new("promote", "On the standby: make it a primary, because its own is lost.") { standby._acceptDataLoss }, standby.PromoteAsync),
            standby.Attach(new("remove", "On the primary: end the pair, and forget the standby's login."), RemoveAsync),
            StandbyRunCommand.Create(),
        };
    }

    private static async Task<BackupJobReport> RemoveAsync(BackupJobContext run, MemberSource cluster, StandbyPair pair)
    {
        await pair.RemoveAsync(run.Stop);
        string[] notes = await PlanFile.PublishAsync(cluster.Member, SharedSecrets.StandbyCredentials, "", run.Stop);
        return new BackupJobReport(["This cluster has no standby any more. The other cluster refuses writes until it is promoted.", .. notes], () => []);
    }

    /// <summary>The plan is stored after the role has changed, so a refused command leaves the pair as it was.</summary>
    private static Task<string[]> PublishAsync(BackupJobContext run, MemberSource cluster, StandbyPlan plan, PairedCluster peer)
    {
        plan.Addresses = [.. plan.Addresses.Union(peer.Reader.Access.Routers?.InOrder.Select(router => router.ToString()) ?? []).Take(AddressesMax)];
        return PlanFile.PublishAsync(cluster.Member, SharedSecrets.StandbyCredentials, plan.Write(), run.Stop);
    }

    private static BackupJobReport DescribePrimary(StandbyRole? promoted, Func<StandbyRole, string[]> describe) => promoted is null
        ? new(["This cluster is the primary already."], () => [])
        : new(describe(promoted), () => new JsonObject { ["generation"] = promoted.Generation, ["point_ms"] = promoted.TimeMs });

    private Command CreateAdd()
    {
        var command = new Command("add", "On the primary: name the cluster that may be its standby, or store a new login for it.");
        var options = new PeerOptions(command, "STANDBY");
        return Attach(command, async (run, cluster, pair) =>
        {
            StandbyPlan plan = options.Read(run.Arguments);
            using var peer = new PairedCluster(run.Loop, plan.CreateAccess(plan.Addresses[0]), run.Progress);
            StandbyRole role = await pair.AddAsync(peer, run.Stop);
            return new BackupJobReport(
                ["This cluster is the primary. Now run akkakv standby follow on the standby.", .. await PublishAsync(run, cluster, plan, peer)],
                () => new JsonObject { ["generation"] = role.Generation });
        });
    }

    private Command CreateFollow()
    {
        var command = new Command("follow", "On the standby: refuse writes and follow the primary, or store a new login for it.") { _replace, _archive };
        var (options, store) = (new PeerOptions(command, "PRIMARY"), new ArchiveStoreOption(command));
        return Attach(command, async (run, cluster, pair) =>
        {
            StandbyPlan plan = options.Read(run.Arguments);
            using var peer = new PairedCluster(run.Loop, plan.CreateAccess(plan.Addresses[0]), run.Progress);
            string archive = run.Arguments.GetValue(_archive) ?? Path.Combine(cluster.Member.Directory.FullPath, "former-primary");
            bool hasArchived = await pair.FollowAsync(peer, run.Arguments.GetValue(_replace), () => store.Open(run, archive), run.Progress, run.Stop);
            string[] archived = hasArchived ? [$"This cluster's former data, with the writes that it had not sent, are archived in {archive}."] : [];
            return new BackupJobReport(
                [.. archived, "This cluster is the standby. akkakv status shows how far it has got.", .. await PublishAsync(run, cluster, plan, peer)],
                () => new JsonObject { ["archive"] = hasArchived ? archive : null });
        });
    }

    private async Task<BackupJobReport> SwitchAsync(BackupJobContext run, MemberSource cluster, StandbyPair pair) => DescribePrimary(
        await pair.SwitchAsync(run.Arguments.GetValue(_acceptDataLoss), run.Stop),
        _ => ["This cluster is the primary now, and has every write. The other is its standby. Point the clients here."]);

    private async Task<BackupJobReport> PromoteAsync(BackupJobContext run, MemberSource cluster, StandbyPair pair) => DescribePrimary(
        await pair.PromoteAsync(run.Arguments.GetValue(_acceptDataLoss), run.Stop),
        promoted =>
        [
            promoted.TimeMs > 0
                ? $"This cluster is a primary now. Writes that the old primary took after {UnixTime.Format(promoted.TimeMs)} may be lost."
                : "This cluster is a primary now. It is not known which writes of the other cluster it lacks.",
            "Stop the old primary, or keep all clients away from it: it does not know of this, and may still take writes.",
            "To make it the standby, run akkakv standby follow --replace on it.",
        ]);

    private Command Attach(Command command, Func<BackupJobContext, MemberSource, StandbyPair, Task<BackupJobReport>> job)
    {
        command.Add(_dataDir);
        return BackupJobContext.Attach(command, Interrupted, async run =>
        {
            try
            {
                var cluster = new MemberSource(run, run.Arguments.GetRequiredValue(_dataDir));
                using var own = new PairedCluster(run.Loop, cluster.Access, run.Progress);
                run.Progress.Begin("waiting");
                return await job(run, cluster, new StandbyPair(run.Loop, own));
            }
            catch (Exception e) when (e is AdminException or IOException or UnauthorizedAccessException or FormatException)
            {
                throw new BackupException(BackupFailureKind.Other, e.Message);
            }
        });
    }
}
