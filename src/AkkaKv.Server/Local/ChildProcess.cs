using System.Diagnostics;

namespace AkkaKv.Server.Local;

/// <summary>
/// A child process of the local cluster, which logs to a file. The child stops when its standard input closes, so it cannot outlive its parent, however the
/// parent exits.
/// </summary>
/// <remarks>Linux's parent-death signal is not enough: it is bound to the thread that started the child, and pool threads come and go.</remarks>
internal sealed class ChildProcess : IDisposable
{
    /// <summary>Tells a node to stop when its standard input ends.</summary>
    public const string EndWithInputOption = "--end-with-input";

    private readonly Process _process;
    private readonly Task _logs;
    private long _lines;

    private ChildProcess(PlannedProcess plan, Process process, string logFile, Action<string>? echo)
    {
        Plan = plan;
        LogFile = logFile;
        _process = process;
        Action<string> count = line =>
        {
            Interlocked.Increment(ref _lines);
            echo?.Invoke(line);
        };
        _logs = Task.WhenAll(Pump(process.StandardOutput, logFile, count), Pump(process.StandardError, logFile + ".errors", count));
    }

    /// <summary>The process's role and configuration.</summary>
    public PlannedProcess Plan { get; }

    /// <summary>The child's process id.</summary>
    public int Id => _process.Id;

    /// <summary>The file for the child's standard output; standard error goes to the same name with <c>.errors</c>.</summary>
    public string LogFile { get; }

    /// <summary>The number of log lines that the child process has written.</summary>
    public long Lines => Interlocked.Read(ref _lines);

    /// <summary>The processor time that the child process has used; zero once the process has ended.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            try
            {
                _process.Refresh();
                return _process.TotalProcessorTime;
            }
            catch (InvalidOperationException)
            {
                return TimeSpan.Zero;
            }
        }
    }

    /// <summary>Whether the child process has ended.</summary>
    public bool HasEnded => _process.HasExited;

    /// <summary>Completes when the child process has ended.</summary>
    public Task Ended => _process.WaitForExitAsync();

    /// <summary>A readable description of how the child process ended.</summary>
    public string ExitDescription => _process.ExitCode switch
    {
        0 => "has stopped",
        128 + 9 => "was killed (signal 9)",
        > 128 and < 160 => $"was ended by signal {_process.ExitCode - 128}",
        _ => $"has failed (exit code {_process.ExitCode})",
    };

    /// <summary>Starts a process with the configuration file <paramref name="file"/>.</summary>
    /// <param name="plan">The process's role and configuration.</param>
    /// <param name="file">The path of the process's configuration file, which is already written.</param>
    /// <param name="options">Settings for every process, and where the logs go.</param>
    /// <param name="logFile">The file that receives the process's log.</param>
    /// <param name="echo">An optional callback that also receives each log line of the process.</param>
    public static ChildProcess Start(PlannedProcess plan, string file, LocalClusterOptions options, string logFile, Action<string>? echo)
    {
        bool isOneOfMany = options.Slowdown > 1 && plan.Role is LocalProcessRole.Master or LocalProcessRole.Replica;
        ProcessStartInfo info = SelfLaunchCommandBuilder.StartInfo([.. Arguments(file, options), EndWithInputOption]);
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        // Do not pass AKKAKV_ variables on, since they are meant for a single node. --set applies a setting to all.
        foreach (string variable in info.Environment.Keys.Where(name => name.StartsWith("AKKAKV_", StringComparison.Ordinal)).ToArray())
        {
            info.Environment.Remove(variable);
        }

        info.Environment.Remove(SystemdNotifier.Variable);
        ThreadPoolWarmUp.KeepJitThreadAlive(info.Environment);
        // Turn off tiered compilation; otherwise each node would recompile its idle code paths, which takes longer than its start.
        if (isOneOfMany)
        {
            info.Environment.TryAdd("DOTNET_TieredCompilation", "0");
        }

        Process process = Process.Start(info) ?? throw new InvalidOperationException($"{info.FileName} did not start");
        // Run data nodes at a lower process priority. A sentinel serves all shards, but would otherwise get no more CPU time than a single data node.
        if (isOneOfMany)
        {
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
        }

        return new ChildProcess(plan, process, logFile, echo);
    }

    /// <summary>The command-line arguments that start a child process with the given configuration file.</summary>
    public static IEnumerable<string> Arguments(string file, LocalClusterOptions options) =>
        ["node", file, .. options.Sets.SelectMany(set => new[] { "--set", set })];

    /// <summary>Asks the child process to stop, and kills it after <paramref name="patience"/>. Returns false if the process had to be killed.</summary>
    public async Task<bool> StopAsync(TimeSpan patience)
    {
        using var deadline = new CancellationTokenSource(patience);
        try
        {
            _process.StandardInput.Close();
            await _process.WaitForExitAsync(deadline.Token).ConfigureAwait(false);
            await _logs.ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            _process.Kill();
            await _process.WaitForExitAsync().ConfigureAwait(false);
            return false;
        }
    }

    /// <summary>The last lines of the child process's output, for the report of a failed start.</summary>
    public async Task<IEnumerable<string>> LastLinesAsync(int count)
    {
        await _logs.ConfigureAwait(false);
        string[] files = [LogFile, LogFile + ".errors"];
        return files.Where(File.Exists).SelectMany(file => File.ReadLines(file).TakeLast(count));
    }

    /// <inheritdoc/>
    public void Dispose() => _process.Dispose();

    /// <summary>
    /// Copies a child's output on a dedicated thread, because reading a pipe blocks. On the thread pool these reads would starve it, and delay noticing that a
    /// child has ended.
    /// </summary>
    private static Task Pump(StreamReader lines, string file, Action<string>? echo) =>
        Task.Factory.StartNew(() => Copy(lines, file, echo), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static void Copy(StreamReader lines, string file, Action<string>? echo)
    {
        StreamWriter? log = null;
        try
        {
            while (lines.ReadLine() is { } line)
            {
                log ??= new StreamWriter(file, append: true) { AutoFlush = true };
                log.WriteLine(line);
                echo?.Invoke(line);
            }
        }
        finally
        {
            log?.Dispose();
        }
    }
}
