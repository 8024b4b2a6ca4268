using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>A server that this run started on a free loopback port, with a directory of its own; Dispose ends it and removes the directory.</summary>
internal sealed class ServerProcess : IDisposable
{
    private const string RedisName = "redis-server";
    private const string OurName = "akkakv";

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);

    private readonly string _directory;
    private readonly string _program;
    private readonly string[] _arguments;
    private readonly Queue<string> _lastLines = [];
    private Process _process = null!;

    private ServerProcess(string name, int port, string program, string directory, string[] arguments)
    {
        if (ComparedServerExecutables.Find(program) is null)
        {
            Directory.Delete(directory);
            throw new InvalidOperationException(
                $"{program} is not there{(name == OurName ? "; build src/AkkaKv.Server, or name the program with --akkakv PATH" : "")}.");
        }

        (Name, Port, _program, _directory, _arguments) = (name, port, program, directory, arguments);
        AppDomain.CurrentDomain.ProcessExit += OnExit;
        Start();
    }

    public string Name { get; }

    /// <summary>Whether the server is an AkkaKv process.</summary>
    public bool IsOurs => Name == OurName;

    public int Port { get; }

    public int Id => _process.Id;

    /// <summary>The time from the start of the server process to its first PONG.</summary>
    public TimeSpan StartTime { get; private set; }

    /// <summary>Processor time that the server has used so far.</summary>
    public TimeSpan ProcessorTime => ChildProcesses.ProcessorTime(_process);

    /// <summary>The processor time of the server's optimising JIT thread; see <see cref="ChildProcesses.CompilerTime"/>.</summary>
    public TimeSpan CompilerTime => ChildProcesses.CompilerTime(_process.Id);

    /// <summary>Resident memory of the server, in bytes.</summary>
    public long ResidentBytes
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>Starts redis-server without persistence, and otherwise with its defaults.</summary>
    /// <param name="settings">Extra command-line arguments for the server.</param>
    public static ServerProcess StartRedis(params string[] settings) => StartPeer(RedisName, settings);

    /// <summary>Starts a server that takes redis-server's command line, without persistence.</summary>
    public static ServerProcess StartPeer(string program, params string[] settings)
    {
        var (port, directory) = (FreePort(), Directory.CreateTempSubdirectory("akkakv-bench-").FullName);
        return new ServerProcess(
            program, port, program, directory,
            ["--port", $"{port}", "--bind", "127.0.0.1", "--save", "", "--appendonly", "no", "--dir", directory, .. settings]);
    }

    /// <summary>Starts Garnet with its defaults, but with scripts turned on.</summary>
    /// <param name="program">The garnet-server program.</param>
    public static ServerProcess StartGarnet(string program)
    {
        var (port, directory) = (FreePort(), Directory.CreateTempSubdirectory("akkakv-bench-").FullName);
        return new ServerProcess(ComparedServerExecutables.Garnet, port, program, directory, ["--bind", "127.0.0.1", "--port", $"{port}", "--lua"]);
    }

    /// <summary>Starts a <see cref="Rates.NoOpServer"/>.</summary>
    public static ServerProcess StartFloor()
    {
        var (port, directory) = (FreePort(), Directory.CreateTempSubdirectory("akkakv-bench-").FullName);
        return new ServerProcess("floor", port, ChildProcesses.Self, directory, ["floor", $"{port}"]);
    }

    /// <summary>Starts a stand-alone AkkaKv data node.</summary>
    /// <param name="program">The akkakv program.</param>
    /// <param name="settings">Extra AkkaKv settings, each as path=value.</param>
    public static ServerProcess StartAkkaKv(string program, params string[] settings)
    {
        var (port, directory) = (FreePort(), Directory.CreateTempSubdirectory("akkakv-bench-").FullName);
        return new ServerProcess(
            OurName, port, program, directory,
            ["node", "--set", $"akkakv.gateway.port={port}", "--set", $"akkakv.data-dir={directory}",
                .. settings.SelectMany(setting => (string[])["--set", setting])]);
    }

    /// <summary>Starts an AkkaKv node of any role. Its settings are given without <c>akkakv.</c>, and must make it listen on the port.</summary>
    public static ServerProcess StartNode(string program, int port, IEnumerable<string> settings)
    {
        var directory = Directory.CreateTempSubdirectory("akkakv-bench-").FullName;
        return new ServerProcess(
            OurName, port, program, directory,
            ["node", .. settings.Append($"data-dir={directory}").SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]);
    }

    /// <summary>Kills the process and restarts it in the same directory. <see cref="StartTime"/> then includes loading its files.</summary>
    public void StartAgain()
    {
        End();
        _process.Dispose();
        Start();
    }

    /// <summary>Freezes or resumes the process.</summary>
    public void Freeze(bool isFrozen) => ChildProcesses.Freeze(_process.Id, isFrozen);

    /// <summary>Repeats some requests until .NET no longer optimizes their code.</summary>
    public void WarmUp(Action requests)
    {
        const int periodsMax = 30;
        var period = TimeSpan.FromMilliseconds(500);
        for (var count = 0; count < periodsMax; count++)
        {
            var before = CompilerTime;
            for (var clock = Stopwatch.StartNew(); clock.Elapsed < period;)
            {
                requests();
            }

            if (count > 0 && CompilerTime - before < period / 250)
            {
                return;
            }
        }
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        End();
        _process.Dispose();
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private void Start()
    {
        _process = new Process { StartInfo = new ProcessStartInfo(_program) { RedirectStandardOutput = true, RedirectStandardError = true } };
        foreach (var argument in _arguments)
        {
            _process.StartInfo.ArgumentList.Add(argument);
        }

        // Drain the server's output so that it never blocks on a full pipe, and keep it for reporting a failed start.
        _process.OutputDataReceived += (_, line) => Keep(line.Data);
        _process.ErrorDataReceived += (_, line) => Keep(line.Data);
        var started = Stopwatch.GetTimestamp();
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        try
        {
            AwaitPong();
            StartTime = Stopwatch.GetElapsedTime(started);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private void OnExit(object? sender, EventArgs arguments) => End();

    private void End()
    {
        if (_process.HasExited)
        {
            return;
        }

        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
    }

    private void AwaitPong()
    {
        var waiting = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                using var connection = new RespConnection(Port);
                connection.Call("PING");
                return;
            }
            catch (Exception exception) when (exception is SocketException or IOException || exception.Message.Contains("LOADING", StringComparison.Ordinal))
            {
                if (_process.HasExited || waiting.Elapsed > StartLimit)
                {
                    throw new InvalidOperationException($"{Name} did not answer on port {Port}:\n{LastLines()}", exception);
                }

                Thread.Sleep(1);
            }
        }
    }

    private void Keep(string? line)
    {
        if (line == null)
        {
            return;
        }

        lock (_lastLines)
        {
            _lastLines.Enqueue(line);
            if (_lastLines.Count > 20)
            {
                _lastLines.Dequeue();
            }
        }
    }

    private string LastLines()
    {
        lock (_lastLines)
        {
            return string.Join('\n', _lastLines);
        }
    }
}
