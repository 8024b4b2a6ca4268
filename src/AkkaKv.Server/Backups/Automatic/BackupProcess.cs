using System.Diagnostics;
using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Server.Local;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>The child process that runs <see cref="BackupRunCommand"/>. It ends with its standard input, and so cannot outlive its parent.</summary>
internal sealed class BackupProcess : IDisposable
{
    private readonly Process _process;
    private readonly ILog _log;
    private readonly Task _reading;
    private volatile Figures _figures = new(null, 0);
    private volatile string _complaint = "";
    private volatile string? _failure;

    private BackupProcess(Process process, ILog log)
    {
        (_process, _log) = (process, log);
        _reading = Task.WhenAll(Pump(process.StandardOutput), Pump(process.StandardError));
    }

    public int Id => _process.Id;

    /// <summary>What the process has stored so far.</summary>
    public Figures Progress => _figures;

    /// <summary>The process's latest warning since it last made progress; empty for none.</summary>
    public string Complaint => _complaint;

    /// <summary>Why the process has ended; null while it runs.</summary>
    public string? Failure => _reading.IsCompleted && _process.HasExited ? _failure ?? $"Its process has ended with exit code {_process.ExitCode}." : null;

    /// <summary>Starts the process. The plan goes through the pipe, because other programs may read a command line or an environment.</summary>
    public static BackupProcess Start(string directory, BackupPlan plan, ILog log)
    {
        ProcessStartInfo info = SelfLaunchCommandBuilder.StartInfo(["backup", BackupRunCommand.Name, "--data-dir", directory]);
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        info.Environment.Remove(SystemdNotifier.Variable);
        var started = new BackupProcess(Process.Start(info) ?? throw new IOException($"{info.FileName} did not start"), log);
        try
        {
            started._process.StandardInput.WriteLine(plan.Write());
        }
        catch (IOException)
        {
            // The process has ended already, which Failure will tell.
        }

        return started;
    }

    /// <summary>Lets the process store its last points, and kills it if that takes too long.</summary>
    public async Task StopAsync()
    {
        _process.StandardInput.BaseStream.Dispose();
        await _reading.WaitAsync(BackupRunCommand.StopTimeMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    /// <summary>Kills the process. It does not wait, because a process that hangs in a network file system may take any time to die.</summary>
    public void Dispose()
    {
        _process.Kill();
        _ = _reading.ContinueWith(_ => _process.Dispose(), TaskScheduler.Default);
    }

    /// <summary>Reading a pipe blocks, so it gets a thread of its own.</summary>
    private Task Pump(StreamReader lines) => Task.Factory.StartNew(
        () =>
        {
            using (lines)
            {
                while (lines.ReadLine() is { } line)
                {
                    Take(line);
                }
            }
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Take(string line)
    {
        switch (line.Split(' ', 2))
        {
            case [BackupRunOutput.ProgressWord, var text] when text.Split(' ') is [var point, var steps]:
                var figures = new Figures(Parse(point), Parse(steps) ?? 0);
                if (figures.LastPointMs > _figures.LastPointMs)
                {
                    _complaint = "";
                }

                _figures = figures;
                break;
            case [BackupRunOutput.InfoWord, var text]:
                _log.Info("Backup: {0}", text);
                break;
            case [BackupRunOutput.WarningWord, var text]:
                _complaint = text;
                _log.Warning("Backup: {0}", text);
                break;
            case [BackupRunOutput.FailureWord, var text]:
                _failure = text;
                break;
            default:
                _log.Warning("Backup: {0}", line);
                break;
        }

        static long? Parse(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
    }

    /// <summary>The Unix time of the archive's newest point, and a count that grows while this run takes snapshots.</summary>
    internal sealed record Figures(long? LastPointMs, long SnapshotSteps);
}
