using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Benchmarks.Conditions;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>Three members of <c>akkakv start</c> on loopback addresses. They have the shipped settings, and another port for clients.</summary>
internal sealed class StartedMembers : IDisposable
{
    private const string Founder = "127.0.0.2";

    private readonly string _directory = Directory.CreateTempSubdirectory("akkakv-bench-").FullName;
    private readonly List<Process> _members = [];
    private readonly string _program;
    private readonly string[] _options;

    /// <param name="program">The akkakv program.</param>
    /// <param name="port">The port for clients. The members' other ports are fixed.</param>
    /// <param name="options">Further options of each member.</param>
    public StartedMembers(string program, int port, params string[] options)
    {
        (_program, _options) = (program, options);
        try
        {
            Start(Founder, port);
            Polling.Until("the first member", () => IsListening(Founder, port));
            foreach (var address in Hosts.Except([Founder]))
            {
                Start(address, port, "--join", Founder, "--token-file", Path.Combine(_directory, Founder, "join-token"));
            }

            Password = File.ReadAllText(Path.Combine(_directory, Founder, "password")).Trim();
            Polling.Until("a healthy cluster", () => IsHealthy(port));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The members' addresses. The master comes last.</summary>
    public static string[] Hosts { get; } = ["127.0.0.1", "127.0.0.3", Founder];

    public string Password { get; }

    /// <inheritdoc cref="ReplicatedServer.ProcessorTime"/>
    public TimeSpan ProcessorTime => TimeSpan.FromTicks(_members.Sum(member => ChildProcesses.ProcessorTime(member).Ticks));

    public long ResidentBytes => _members.Sum(member => ChildProcesses.ResidentBytes(member.Id));

    /// <summary>The path of a file of the member at 127.0.0.1.</summary>
    public string PathAtFirstHost(string name) => Path.Combine(_directory, Hosts[0], name);

    public void KillMaster() => _members[0].Kill();

    /// <summary>Stops the master's process. Its connections stay open and silent, as those of a machine that has lost its power or its network.</summary>
    public void FreezeMaster() => ChildProcesses.Freeze(_members[0].Id, isFrozen: true);

    public void Dispose()
    {
        foreach (var member in _members)
        {
            member.Kill();
            member.WaitForExit();
            member.Dispose();
        }

        Directory.Delete(_directory, recursive: true);
    }

    private void Start(string address, int port, params string[] arguments) => _members.Add(Run(
        ["start", "--data-dir", Path.Combine(_directory, address), "--advertise", address, "--set", $"akkakv.router.port={port}", .. _options, .. arguments],
        environment: []));

    private Process Run(string[] arguments, List<(string Name, string Value)> environment)
    {
        if (_members.Exists(member => member.HasExited))
        {
            throw new InvalidOperationException("A member of akkakv start has ended. Are its ports on 127.0.0.1 to 127.0.0.3 free?");
        }

        var start = new ProcessStartInfo(_program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        environment.ForEach(variable => start.Environment[variable.Name] = variable.Value);
        var process = Process.Start(start)!;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private bool IsHealthy(int port)
    {
        Thread.Sleep(TimeSpan.FromSeconds(1));
        using var status = Run(["status", $"127.0.0.1:{port}"], [("REDISCLI_AUTH", Password)]);
        status.WaitForExit();
        return status.ExitCode == 0;
    }

    private bool IsListening(string address, int port)
    {
        try
        {
            using var client = new TcpClient(address, port);
            return true;
        }
        catch (SocketException)
        {
            return _members[0].HasExited;
        }
    }
}
