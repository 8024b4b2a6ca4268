using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Standby;
using AkkaKv.Server.Backups;
using AkkaKv.Server.Backups.Automatic;

namespace AkkaKv.Server.Standby;

/// <summary>The hidden <c>akkakv standby run</c>: the <see cref="StandbyFollower"/> as a machine starts it, with its plan on standard input.</summary>
internal static class StandbyRunCommand
{
    /// <summary>After a promotion the process waits for its machine to stop it, which would otherwise report the end as a failure.</summary>
    private const long LingerMs = 5_000;

    public static Command Create() => BackupRunCommand.Create("Run the standby's follower. akkakv start uses this.", FollowAsync);

    private static async Task FollowAsync(BackupJobContext run, string dataDir, string input)
    {
        if (StandbyPlan.TryRead(input) is not { Addresses.Length: > 0 } plan)
        {
            throw new BackupException(BackupFailureKind.Usage, "This command is for akkakv start. Use akkakv standby follow.");
        }

        var primary = run.WatchCertificates(await ChooseEntranceAsync(run, plan));
        using var follower = new StandbyFollower(run.Loop, new MemberSource(run, dataDir).Access, primary, Path.Combine(dataDir, "standby"), run.Progress);
        await follower.RunAsync(run.Stop);
        await run.Loop.DelayAsync(LingerMs, run.Stop);
    }

    /// <summary>Finds a machine of the primary that is up, from which the follower learns the others. Without one, it must still run for a promotion.</summary>
    private static async Task<ServerConnectionOptions> ChooseEntranceAsync(BackupJobContext run, StandbyPlan plan)
    {
        ServerConnectionOptions[] entrances = [.. plan.Addresses.Select(plan.CreateAccess)];
        return entrances[Math.Max(0, Array.IndexOf(await Task.WhenAll(entrances.Select(AnswersAsync)), true))];

        async Task<bool> AnswersAsync(ServerConnectionOptions access)
        {
            try
            {
                using var connection = await ServerConnection.ConnectAsync(run.Loop, access, access.Address, access.Address);
                return true;
            }
            catch (BackupException)
            {
                return false;
            }
        }
    }
}
