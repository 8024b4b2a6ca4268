using AkkaKv.Commands;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Commands.Harness;

/// <summary>
/// A data node without sockets, actors and clocks: a store, an engine, and hosts that the test controls. Time stands still until
/// <see cref="NowMs"/> is set.
/// </summary>
internal sealed class TestNode : IDisposable
{
    private int _nextPort = 50001;
    private readonly List<TestClient> _connected = [];
    private TestClient? _client;

    public TestNode(ServerSettings? settings = null, KeyValueStore? store = null)
    {
        Settings = settings ?? new ServerSettings();
        Store = store ?? new KeyValueStore(Settings.Databases, hashSeed: 0x5EED);
        Engine = BuiltInCommands.CreateEngine(Store, Settings, Server, Replication, Replication, randomSeed: 42);
        Server.MeasureConnections = MeasureConnections;
    }

    /// <summary>The current time as seen by the test node's commands, in Unix milliseconds.</summary>
    public long NowMs { get; set; } = 1_700_000_000_000;

    public ServerSettings Settings { get; }

    public FakeServer Server { get; } = new();

    public FakeReplication Replication { get; } = new();

    public KeyValueStore Store { get; }

    public CommandEngine Engine { get; }

    /// <summary>The default connection, opened on first use.</summary>
    public TestClient Client => _client ??= Connect();

    /// <summary>Takes the commands that were propagated since this property was last read, omitting SELECT 0.</summary>
    public string[] Propagated => [.. Replication.TakePropagated().Where(command => command != "SELECT 0")];

    public TestClient Connect()
    {
        var client = new TestClient(this, $"127.0.0.1:{_nextPort++}");
        _connected.Add(client);
        return client;
    }

    /// <inheritdoc cref="TestClient.Do"/>
    public RespValue Do(params string[] arguments) => Client.Do(arguments);

    /// <inheritdoc cref="TestClient.Ask"/>
    public string Ask(params string[] arguments) => Client.Ask(arguments);

    /// <inheritdoc cref="TestClient.Line"/>
    public string Line(string line) => Client.Line(line);

    /// <summary>Advances the test node's clock and runs the engine's periodic tasks.</summary>
    public void Advance(long milliseconds)
    {
        NowMs += milliseconds;
        Engine.Housekeeping.Cron(NowMs);
    }

    private long MeasureConnections()
    {
        long bytes = 0;
        foreach (TestClient client in _connected)
        {
            bytes += client.HeldBytes;
        }

        return bytes;
    }

    public void Dispose()
    {
        Engine.Dispose();
        Store.Dispose();
    }
}
