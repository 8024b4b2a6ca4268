using System.CommandLine;
using System.Diagnostics;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Network;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>
/// The hidden <c>akkakv backup run</c>: <c>backup follow</c> as a machine starts it. It reads its <see cref="BackupPlan"/> from standard input, logs in as a
/// member, and stops when its input ends.
/// </summary>
internal static class BackupRunCommand
{
    public const string Name = "run";

    /// <summary>How long the process may take to store its last points after its input has ended.</summary>
    public static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(7);

    private const long ProgressIntervalMs = 500;

    /// <summary>A failover or a slot move leads to a lookup at once, so the regular ones may be rare, and a healthy cluster quiet.</summary>
    private const long LayoutIntervalMs = 120_000;

    public static Command Create() => Create("Run the cluster's own backup. akkakv start uses this.", FollowAsync);

    /// <summary>Creates the command for a job of a <see cref="BackupProcess"/>. The job gets the machine's directory and the first line of the input.</summary>
    public static Command Create(string description, Func<BackupJobContext, string, string, Task> job)
    {
        var dataDir = new Option<string>("--data-dir") { Description = "The machine's directory.", HelpName = "dir", Required = true };
        var command = new Command(Name, description) { dataDir };
        command.Hidden = true;
        command.SetAction((parsed, _) => RunAsync(parsed, parsed.GetRequiredValue(dataDir), job));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, string dataDir, Func<BackupJobContext, string, string, Task> job)
    {
        var output = new BackupRunOutput(Console.Out);
        string input = await Console.In.ReadLineAsync().ConfigureAwait(false) ?? "";
        OfferToOutOfMemoryKiller();
        var loop = new JobEventLoop(MachineServices.Real, output);
        var stop = new CancellationTokenSource();

        // Ctrl-C and a closed terminal reach this process too, but the machine decides what they mean.
        using var signals = new StopSignals(ignoreInterrupt: true, ignoreHangUp: true);
        using var stopping = signals.Token.Register(() => loop.Post(stop.Cancel));
        new Thread(StopWithInput) { IsBackground = true }.Start();
        var run = new BackupJobContext(parsed, loop, new JobProgress(), stop.Token);
        return await loop.RunAsync(() => WatchAsync(job(run, dataDir, input), run, output)).ConfigureAwait(false);
    }

    private static async Task FollowAsync(BackupJobContext run, string dataDir, string input)
    {
        if (BackupPlan.TryRead(input) is not { Target: not null } plan)
        {
            throw new BackupException(BackupFailureKind.Usage, "This command is for akkakv start. Use akkakv backup enable.");
        }

        var access = new MemberSource(run, dataDir).Access;
        var archive = new ArchiveOptions { IsContinuous = true, RetentionMs = plan.RetentionMs, FlushIntervalMs = plan.IntervalMs };
        var recorder = new RecorderOptions { LayoutIntervalMs = LayoutIntervalMs };
        await BackupJob.FollowAsync(run.Loop, access, plan.OpenStore(run.Loop), recorder, archive, run.Progress, run.Stop);
    }

    private static async Task<int> WatchAsync(Task following, BackupJobContext run, BackupRunOutput output)
    {
        try
        {
            while (await Task.WhenAny(following, run.Loop.DelayAsync(ProgressIntervalMs, CancellationToken.None)) != following)
            {
                output.Show(run.Progress);
            }

            await following;
        }
        catch (OperationCanceledException) when (run.Stop.IsCancellationRequested)
        {
            output.Fail("Its process was asked to stop.");
        }
        catch (BackupException e)
        {
            output.Fail(e.Message);
            return e.Failure == BackupFailureKind.Usage ? ExitCodes.WrongConfiguration : ExitCodes.Failed;
        }

        return ExitCodes.Ok;
    }

    /// <summary>The parent may be dead, so nobody else would end a process whose last writes hang.</summary>
    private static void StopWithInput()
    {
        Console.In.ReadToEnd();
        StopSignals.RequestStop();
        Thread.Sleep(StopTimeMax);
        Process.GetCurrentProcess().Kill();
    }

    /// <summary>When memory runs out, Linux would otherwise kill the largest process, which is the one with the data.</summary>
    private static void OfferToOutOfMemoryKiller()
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                File.WriteAllText("/proc/self/oom_score_adj", "1000");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A sandbox may forbid it, and the backup works without.
        }
    }
}
