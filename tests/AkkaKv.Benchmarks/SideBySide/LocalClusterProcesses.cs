using System.Diagnostics;
using System.Globalization;

namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>A running <c>akkakv local</c>.</summary>
internal sealed class LocalClusterProcesses : IDisposable
{
    /// <summary>Port offset between consecutive shards.</summary>
    public const int ShardOffset = 100;

    /// <summary>How long to wait after resuming the processes that were stopped with SIGSTOP, so that the masters can regain their leases.</summary>
    private const int CatchUpMs = 500;

    private readonly Process _parent;
    private readonly List<(string Role, int Id)> _children = [];

    /// <summary>Starts <c>akkakv local</c>, and waits until it is ready.</summary>
    /// <exception cref="InvalidOperationException">The process exited with an error.</exception>
    public LocalClusterProcesses(string program, int basePort, params string[] arguments)
        : this(program, basePort, environment: [], arguments)
    {
    }

    public LocalClusterProcesses(string program, int basePort, List<(string Name, string Value)> environment, string[] arguments)
    {
        RouterPort = basePort;
        var start = new ProcessStartInfo(program, ["local", "--base-port", $"{basePort}", .. arguments]) { RedirectStandardOutput = true };
        environment.ForEach(variable => start.Environment[variable.Name] = variable.Value);
        _parent = Process.Start(start)!;
        while (_parent.StandardOutput.ReadLine() is { } line)
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [("router" or "master" or "replica" or "sentinel") and var role, _, _, var id, ..])
            {
                _children.Add((role, int.Parse(id, CultureInfo.InvariantCulture)));
            }

            if (!line.StartsWith("Ready after", StringComparison.Ordinal))
            {
                continue;
            }

            _ = _parent.StandardOutput.ReadToEndAsync();
            return;
        }

        throw new InvalidOperationException("akkakv local did not start.");
    }

    public int RouterPort { get; }

    /// <summary>All processes of the local topology with their initial roles, including the launcher.</summary>
    public IEnumerable<(string Role, int Id)> Members => _children.Append(("launcher", _parent.Id));

    /// <summary>The processor time of all processes that started in a role.</summary>
    public TimeSpan ProcessorTime(string role) =>
        TimeSpan.FromSeconds(Average(role, process => ChildProcesses.ProcessorTime(process).TotalSeconds) * _children.Count(child => child.Role == role));

    /// <summary>The processor time of all processes that started in some roles.</summary>
    public TimeSpan TotalProcessorTime(params string[] roles) => TimeSpan.FromTicks(roles.Sum(role => ProcessorTime(role).Ticks));

    /// <summary>The port of the node that starts as a shard's master; shards count from 0.</summary>
    public int MasterPort(int shard) => RouterPort + 1 + (shard * ShardOffset);

    /// <summary>Averages a metric over the processes that were started with the given role, such as master or router.</summary>
    public double Average(string role, Func<Process, double> of) => _children.Where(child => child.Role == role).Average(child =>
    {
        using var process = Process.GetProcessById(child.Id);
        return of(process);
    });

    /// <summary>Kills the node that has started as a shard's master.</summary>
    public void KillMaster(int shard)
    {
        using var process = Process.GetProcessById(_children.Where(child => child.Role == "master").ElementAt(shard).Id);
        process.Kill();
    }

    /// <summary>Freezes all processes of the topology during another measurement, because they use processor time even when idle.</summary>
    public T FrozenDuring<T>(Func<T> measure)
    {
        Signal("-STOP", _children.Select(child => child.Id));
        try
        {
            return measure();
        }
        finally
        {
            Signal("-CONT", _children.Select(child => child.Id));
            Thread.Sleep(CatchUpMs);
        }
    }

    public void Dispose()
    {
        Signal("-TERM", [_parent.Id]);
        _parent.WaitForExit();
        _parent.Dispose();
    }

    private static void Signal(string signal, IEnumerable<int> processes)
    {
        using var kill = Process.Start("kill", [signal, .. processes.Select(id => $"{id}")]);
        kill.WaitForExit();
    }
}
