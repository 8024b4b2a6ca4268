using System.Globalization;
using System.Runtime.ExceptionServices;
using AkkaKv.Backup;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Backups;

/// <summary>One simulated process of a backup tool. It runs the product's <see cref="JobEventLoop"/> on a simulated machine.</summary>
internal abstract class SimulatedBackupToolProcess : ILog
{
    private readonly BackupToolMachine _host;
    private readonly string _name;
    private readonly BackupToolNetwork _network;

    protected SimulatedBackupToolProcess(BackupToolMachine host, string name, string address)
    {
        (_host, _name, Address, Life) = (host, name, address, new ProcessLifetime(host.World.Queue));
        var clock = new SimulatedClock(Life, host.Hardware);
        var workers = new SimulatedBackgroundWorkRunner(Life, host.Hardware, clock, host.Random.Fork());
        _network = new BackupToolNetwork(host.World, address, Life, workers);
        var machine = new MachineServices
        {
            Clock = clock,
            Disk = host.Disk.Mount(),
            Network = _network,
            Process = new ConstantProcessInfo(Kill),
            Random = new SeededRandomSource(host.Random.Fork()),
            Workers = new ThreadCheckingWorkRunner(workers, host.World),
        };
        Loop = new JobEventLoop(machine, this);
        host.World.Trace.Note(name, "starts");
    }

    public event Action? Ended;

    public string Address { get; }

    public ProcessLifetime Life { get; }

    public JobEventLoop Loop { get; }

    public bool HasEnded => Life.IsOver;

    /// <summary>Whether the job has returned without an exception.</summary>
    public bool HasSucceeded { get; protected set; }

    /// <summary>The exception that the job threw, if any.</summary>
    public Exception? Thrown { get; protected set; }

    public bool WasSignalled { get; private set; }

    /// <summary>The sockets that the backup tool's process has open.</summary>
    public List<SimulatedTcpEndpoint> Connections => [.. _host.World.Sites.SelectMany(site => site.Fabric.OpenEnds).Where(end => end.Host == Address)];

    protected CancellationTokenSource Stopping { get; } = new();

    /// <summary>Sends SIGTERM to the tool's process, which cancels the job's token.</summary>
    public void Terminate()
    {
        _host.World.Trace.Note(_name, "gets SIGTERM");
        WasSignalled = true;
        Loop.Post(Stopping.Cancel);
    }

    /// <summary>Kills the tool's process, as SIGKILL does.</summary>
    public void Kill() => End("is killed", isPowerCut: false);

    /// <summary>Pauses the tool's process, as SIGSTOP does.</summary>
    public void Pause() => Life.Pause();

    /// <summary>Resumes the tool's paused process, as SIGCONT does.</summary>
    public void Resume() => Life.Resume(_host.Random);

    public void End(string how, bool isPowerCut)
    {
        if (HasEnded)
        {
            return;
        }

        _host.World.Trace.Note(_name, how);
        Life.End();
        _network.End(isPowerCut);
        ((MountedDisk)Loop.Machine.Disk).End();
        Ended?.Invoke();
    }

    public override string ToString() => _name;

    void ILog.Debug(string format, params object?[] arguments)
    {
        if (_host.World.Trace.IsDetailed)
        {
            Write(format, arguments);
        }
    }

    void ILog.Info(string format, params object?[] arguments) => Write(format, arguments);

    void ILog.Warning(string format, params object?[] arguments) => Write(format, arguments);

    void ILog.Error(string format, params object?[] arguments) => Write(format, arguments);

    void ILog.Error(Exception cause, string format, params object?[] arguments)
    {
        Write(format, arguments);
        if (!HasEnded)
        {
            _host.World.Fail("defect", $"{_name}: {cause}");
        }
    }

    private void Write(string format, object?[] arguments)
    {
        if (HasEnded)
        {
            return;
        }

        _host.Log.Add(arguments.Length == 0 ? format : string.Format(CultureInfo.InvariantCulture, format, arguments));
        _host.World.Trace.Note(_name, $"| {_host.Log[^1]}");
    }
}

/// <summary>A tool's process with the result of its job.</summary>
internal sealed class SimulatedBackupToolProcess<T> : SimulatedBackupToolProcess
{
    private T? _result;

    public SimulatedBackupToolProcess(BackupToolMachine host, string name, string address, Func<JobEventLoop, CancellationToken, Task<T>> job)
        : base(host, name, address) => Loop.Post(() => _ = RunAsync(job));

    /// <summary>Returns the job's result, or rethrows its exception.</summary>
    public T GetResult()
    {
        if (Thrown is not null)
        {
            ExceptionDispatchInfo.Throw(Thrown);
        }

        return HasSucceeded ? _result! : throw new InvalidOperationException($"{this} has not finished its job.");
    }

    /// <summary>
    /// Runs a backup tool's job and records its outcome. If the simulated process was killed while the job's code was running, the job may still finish; that
    /// outcome is ignored.
    /// </summary>
    private async Task RunAsync(Func<JobEventLoop, CancellationToken, Task<T>> job)
    {
        try
        {
            _result = await job(Loop, Stopping.Token);
            HasSucceeded = !HasEnded;
        }
        catch (Exception thrown)
        {
            Thrown = HasEnded ? null : thrown;
        }

        End(Thrown is null ? "exits" : $"fails: {Thrown.Message}", isPowerCut: false);
    }
}
