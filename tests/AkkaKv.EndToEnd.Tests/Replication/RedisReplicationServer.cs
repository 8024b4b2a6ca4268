using System.Diagnostics;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>A real redis-server that takes part in replication: on loopback, without files, and without its delay before a full resynchronisation.</summary>
internal sealed class RedisReplicationServer : IRespTestServer, IDisposable
{
    private readonly Process _process;
    private readonly string _folder = Directory.CreateTempSubdirectory("akkakv-peer-").FullName;

    private RedisReplicationServer(string[] arguments)
    {
        var start = new ProcessStartInfo("redis-server") { RedirectStandardOutput = true };
        foreach (var argument in (string[])[
            "--port", $"{Port}", "--bind", "127.0.0.1", "--dir", _folder, "--save", "", "--repl-diskless-sync-delay", "0",
            "--repl-diskless-load", "swapdb", .. arguments])
        {
            start.ArgumentList.Add(argument);
        }

        _process = Process.Start(start) ?? throw new InvalidOperationException("redis-server did not start");
        _process.OutputDataReceived += (_, line) => Log += line.Data + "\n";
        _process.BeginOutputReadLine();
    }

    public int Port { get; } = FreePorts.One();

    /// <summary>The log output of the redis-server.</summary>
    public string Log { get; private set; } = "";

    /// <summary>Starts a redis-server and waits until it answers.</summary>
    public static async Task<RedisReplicationServer> StartAsync(params string[] arguments)
    {
        var peer = new RedisReplicationServer(arguments);
        try
        {
            await Eventually.TrueAsync("redis-server", async () => !(await RespConnection.OnceAsync(peer.Port, "PING")).IsNull);
            return peer;
        }
        catch
        {
            peer.Dispose();
            throw;
        }
    }

    /// <summary>Sends the redis-server a signal by its name (STOP, CONT, …).</summary>
    public void Signal(string name) => TestProcess.Signal(_process.Id, name);

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.WaitForExit();
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
