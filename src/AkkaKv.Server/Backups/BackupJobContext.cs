using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Network;
using AkkaKv.Node.Certificates;
using AkkaKv.Node.Operations;
using AkkaKv.Node.Secrets;
using AkkaKv.Platform;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Backups;

/// <summary>
/// One run of <c>backup</c>, <c>restore</c> or <c>copy</c> on the real machine: signals stop it, its progress is shown, and its failure becomes an exit code.
/// </summary>
internal sealed record BackupJobContext(ParseResult Arguments, JobEventLoop Loop, JobProgress Progress, CancellationToken Stop)
{
    private readonly List<CertificateReloader> _certificates = [];

    /// <summary>Polls the job's TLS certificate files for changes until the process ends.</summary>
    private readonly FileWatcher _files = new(Loop.Machine.Disk, Loop.Machine.Workers);

    /// <summary>Sets a backup, restore or copy job as the action of a command-line command, and adds the <c>--json</c> option to that command.</summary>
    /// <param name="command">The command-line command that runs the job.</param>
    /// <param name="interrupted">The message for a job that a signal has ended early.</param>
    /// <param name="job">The job, which runs on the event loop.</param>
    public static Command Attach(Command command, string interrupted, Func<BackupJobContext, Task<BackupJobReport>> job)
    {
        var json = new Option<bool>("--json") { Description = "Print progress and result as JSON, one object per line." };
        command.Add(json);
        command.SetAction(async (parsed, _) =>
        {
            var output = new BackupJobConsoleOutput(parsed.GetValue(json));
            var loop = new JobEventLoop(MachineServices.Real, output);
            var stop = new CancellationTokenSource();
            using var signals = new StopSignals();
            using var stopping = signals.Token.Register(() => loop.Post(stop.Cancel));
            var run = new BackupJobContext(parsed, loop, new JobProgress(), stop.Token);
            return await loop.RunAsync(async () =>
            {
                var result = await run.WatchAsync(job, output, interrupted);
                output.End(result);
                await result.Afterwards();
                return result.ExitCode;
            });
        });
        return command;
    }

    /// <summary>Starts watching the TLS certificate files, so that the job's later connections use renewed certificates.</summary>
    public ServerConnectionOptions WatchCertificates(ServerConnectionOptions access)
    {
        if (access.Tls is not { } tls)
        {
            return access;
        }

        _certificates.Add(new CertificateReloader(tls, [], _files, Loop.Machine, Loop.Log));
        _certificates[^1].Start();
        return access;
    }

    public IReadOnlyList<TlsReport?> DescribeCertificates() => _certificates.ConvertAll(reloader => reloader.Describe());

    private async Task<BackupJobReport> WatchAsync(Func<BackupJobContext, Task<BackupJobReport>> job, BackupJobConsoleOutput output, string interrupted)
    {
        try
        {
            var meter = new ProgressMeter(Progress, Loop.NowMs);
            var running = job(this);
            while (await Task.WhenAny(running, Loop.DelayAsync(output.ProgressIntervalMs, CancellationToken.None)) != running)
            {
                output.Show(meter.Read(Loop.NowMs, Loop.Machine.Clock.UnixMs()));
            }

            return await running;
        }
        catch (BackupException failure)
        {
            return BackupJobReport.Failed((int)failure.Failure, failure.Message);
        }
        catch (OperationCanceledException) when (Stop.IsCancellationRequested)
        {
            return BackupJobReport.Failed(ExitCodes.Interrupted, interrupted);
        }
        catch (Exception defect)
        {
            output.Error(defect, "An internal error has ended this command. Please report this as a bug");
            return BackupJobReport.Failed(ExitCodes.Failed, defect.Message);
        }
    }
}
