using System.Diagnostics;
using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Server.Local;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>The child process that runs <see cref="BackupRunCommand"/>. It ends with its standard input, and so cannot outlive its parent.</summary>
internal sealed class BackupProcess : IDisposable
{
    private readonly string _job;
    private readonly Process _process;
    private readonly ILog _log;
    private readonly Task _reading;
    private volatile Figures _figures = new(null, 0);
    private volatile string _complaint = "";
    private volatile string? _failure;

    private BackupProcess(string job, Process process, ILog log)
    {
        (_job, _process, _log) = (job, process, log);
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
    /// <param name="job">"Backup" or "Standby": the command whose <c>run</c> is started, and the first word of its log lines.</param>
    /// <param name="directory">The machine's directory.</param>
    /// <param name="plan">The job's plan, as one line.</param>
    /// <param name="log">The machine's log.</param>
    public static BackupProcess Start(string job, string directory, string plan, ILog log)
    {
        ProcessStartInfo info = SelfLaunchCommandBuilder.StartInfo([job.ToLowerInvariant(), BackupRunCommand.Name, "--data-dir", directory]);
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        info.Environment.Remove(SystemdNotifier.Variable);
        var started = new BackupProcess(job, Process.Start(info) ?? throw new IOException($"{info.FileName} did not start"), log);
        try
        {
            started._process.StandardInput.WriteLine(plan);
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
                _log.Info("{0}: {1}", _job, text);
                break;
            case [BackupRunOutput.WarningWord, var text]:
                _complaint = text;
                _log.Warning("{0}: {1}", _job, text);
                break;
            case [BackupRunOutput.FailureWord, var text]:
                _failure = text;
                break;
            default:
                _log.Warning("{0}: {1}", _job, line);
                break;
        }

        static long? Parse(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
    }

    /// <summary>The Unix time of the archive's newest point, and a count that grows while this run takes snapshots.</summary>
    internal sealed record Figures(long? LastPointMs, long SnapshotSteps);
}
