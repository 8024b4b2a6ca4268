using System.Diagnostics;
using AkkaKv.Benchmarks.Conditions;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Server.Local;

namespace AkkaKv.Proof.Soak.Topology;

/// <summary>One server process of the test cluster. It keeps its name, port and stored state across restarts.</summary>
internal sealed class NodeProcess(PlannedProcess plan, IReadOnlyList<string> files, string logFile, FillableInMemoryDisk? disk, FakeClock? clock) : IDisposable
{
    private Process? _process;
    private Task _logging = Task.CompletedTask;

    /// <summary>The process's planned name, role and address.</summary>
    public PlannedProcess Plan => plan;

    /// <summary>The process's node name in the cluster.</summary>
    public string Name => plan.Name;

    /// <summary>The process's own RESP port, which bypasses any proxy.</summary>
    public int Port => plan.Address.Port;

    /// <summary>Whether the process is a data node.</summary>
    public bool IsData => plan.Role is LocalProcessRole.Master or LocalProcessRole.Replica;

    public bool IsSentinel => plan.Role == LocalProcessRole.Sentinel;

    /// <summary>The process's private file system; null if it has none.</summary>
    public FillableInMemoryDisk? Disk => disk;

    /// <summary>The fake wall clock through which the test changes the process's time of day; null if the process has none.</summary>
    public FakeClock? Clock => clock;

    /// <summary>What makes the process's disk stall; null if nothing does.</summary>
    public StallingDisk? Stalls { get; init; }

    /// <summary>The operating system's process id; 0 while the process is not running.</summary>
    public int Id { get; private set; }

    /// <summary>How often the process has been started.</summary>
    public int Starts { get; private set; }

    /// <summary>Whether the process has exited although it should be running.</summary>
    public bool HasDied => Id != 0 && _process!.HasExited;

    /// <summary>Starts or restarts the process.</summary>
    public void Start()
    {
        _process?.Dispose();
        string program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "akkakv.exe" : "akkakv");
        string[] command = [.. SoakHosts.Entrance(Port), program];
        var info = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (string argument in (string[])["node", .. files, ChildProcess.EndWithInputOption])
        {
            info.ArgumentList.Add(argument);
        }

        foreach (string variable in info.Environment.Keys.Where(name => name.StartsWith("AKKAKV_", StringComparison.Ordinal)).ToArray())
        {
            info.Environment.Remove(variable);
        }

        foreach ((string name, string value) in clock?.Environment ?? Stalls?.Environment ?? [])
        {
            info.Environment[name] = value;
        }

        _process = Process.Start(info) ?? throw new InvalidOperationException($"{program} did not start");
        Id = _process.Id;
        Starts++;
        Task before = _logging;
        StreamReader output = _process.StandardOutput, errors = _process.StandardError;
        _logging = Task.Run(async () =>
        {
            await before;
            await Task.WhenAll(CopyAsync(output, logFile), CopyAsync(errors, logFile + ".errors"));
        });
    }

    /// <summary>Kills the process with SIGKILL, and waits until it has exited.</summary>
    public async Task KillAsync()
    {
        if (Id == 0)
        {
            return;
        }

        Id = 0;
        _process!.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Stops the process with SIGTERM. Returns its exit code, or null if it does not exit in time.</summary>
    public async Task<int?> StopAsync(TimeSpan patience)
    {
        Signal("TERM");
        using var deadline = new CancellationTokenSource(patience);
        try
        {
            await _process!.WaitForExitAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        Id = 0;
        return _process.ExitCode;
    }

    /// <summary>Sends a signal by its name (STOP, CONT, TERM).</summary>
    public void Signal(string name)
    {
        if (Id == 0)
        {
            return;
        }

        using Process kill = Process.Start("kill", [$"-{name}", $"{Id}"]);
        kill.WaitForExit();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill();
        }

        _process?.Dispose();
        disk?.Dispose();
    }

    private static async Task CopyAsync(StreamReader lines, string file)
    {
        StreamWriter? log = null;
        while (await lines.ReadLineAsync() is { } line)
        {
            log ??= new StreamWriter(file, append: true) { AutoFlush = true };
            await log.WriteLineAsync(line);
        }
        if (log is not null)
        {
            await log.DisposeAsync();
        }
    }
}
