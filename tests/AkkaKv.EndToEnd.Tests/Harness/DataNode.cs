using AkkaKv.EndToEnd.Tests.Harness;

// In the root namespace of the tests, because the namespace AkkaKv.DataNode would hide a type that a using directive imports.
namespace AkkaKv.EndToEnd.Tests;

/// <summary>A real <c>akkakv node</c> with the role data on a free port, with a state directory of its own.</summary>
public sealed class DataNode : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly string[] _sets;
    private readonly IReadOnlyDictionary<string, string> _environment;

    private DataNode(int port, IReadOnlyDictionary<string, string> environment, string[] sets)
    {
        Port = port;
        _sets = sets;
        _environment = environment;
        Process = Launch();
    }

    /// <summary>The node's RESP port, on loopback.</summary>
    public int Port { get; }

    /// <summary>The directory of the node's files, which exists once the node has started.</summary>
    public string Folder => Path.Combine(_directory.FullName, $"127.0.0.1-{Port}");

    /// <summary>The node's current process, which <see cref="RestartAsync"/> replaces.</summary>
    public TestProcess Process { get; private set; }

    /// <summary>Starts a node and waits until it answers. Settings are given as for --set.</summary>
    public static Task<DataNode> StartAsync(params string[] sets) => StartAtAsync(FreePorts.One(), sets);

    /// <summary>Starts a node on a port that was used before, and waits until it answers.</summary>
    public static Task<DataNode> StartAtAsync(int port, params string[] sets) => StartAsync(new Dictionary<string, string>(), port, sets);

    /// <summary>Starts a node with extra environment variables, and waits until it answers.</summary>
    public static Task<DataNode> StartAsync(IReadOnlyDictionary<string, string> environment, params string[] sets) =>
        StartAsync(environment, FreePorts.One(), sets);

    private static async Task<DataNode> StartAsync(IReadOnlyDictionary<string, string> environment, int port, string[] sets)
    {
        var node = new DataNode(port, environment, sets);
        try
        {
            await node.WaitReadyAsync();
            return node;
        }
        catch
        {
            node.Dispose();
            throw;
        }
    }

    /// <summary>Starts a replica of a node and waits until its link is up.</summary>
    public static async Task<DataNode> StartReplicaAsync(int masterPort, params string[] sets)
    {
        DataNode replica = await StartAsync([$"akkakv.replication.replicaof=127.0.0.1:{masterPort}", .. sets]);
        await Eventually.TrueAsync($"the link of replica {replica.Port} to {masterPort}", async () =>
            await RespConnection.InfoAsync(replica.Port, "replication", "master_link_status") == "up");
        return replica;
    }

    /// <summary>Opens a client connection to the node.</summary>
    public Task<RespConnection> ConnectAsync() => RespConnection.OpenAsync(Port);

    /// <summary>Sends one request on a connection of its own.</summary>
    public Task<Protocol.RespValue> CallAsync(params string[] request) => RespConnection.OnceAsync(Port, request);

    /// <summary>Restarts the node after its process has ended, with the same settings and state.</summary>
    public async Task RestartAsync()
    {
        await RelaunchAsync();
        await WaitReadyAsync();
    }

    /// <summary>Restarts the node without waiting for it to answer, for tests in which the start may fail.</summary>
    public async Task RelaunchAsync()
    {
        await Process.EndAsync();
        Process.Dispose();
        Process = Launch();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Process.Dispose();
        _directory.Dispose();
    }

    private TestProcess Launch() => TestProcess.AkkaKv(_environment, [
        "node", .. _sets.Prepend($"akkakv.data-dir={_directory.FullName}").Prepend($"akkakv.gateway.port={Port}").SelectMany(set => new[] { "--set", set }),
    ]);

    private Task WaitReadyAsync() => Eventually.TrueAsync($"node {Port}", async () =>
    {
        if (Process.HasEnded)
        {
            Assert.Fail($"the node ended with {Process.ExitCode}:\n{Process.Output}");
        }

        return (await RespConnection.OnceAsync(Port, "PING")).Text == "PONG";
    });
}
