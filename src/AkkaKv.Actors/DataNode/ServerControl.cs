using System.Globalization;
using System.Text;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Moves;
using AkkaKv.Actors.Node;
using AkkaKv.Actors.Saving;
using AkkaKv.Actors.Saving.Aof;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Migrations;
using AkkaKv.Network;
using AkkaKv.Node;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Actors.DataNode;

/// <summary>The process around the engine: clocks, counters, and the way out.</summary>
/// <param name="machine">The clocks and the process.</param>
/// <param name="port">The port for clients.</param>
/// <param name="configurationFile">The configuration of Redis's that the node was started with; empty without one.</param>
/// <param name="traffic">What passed the sockets.</param>
/// <param name="shutdown">Ends the node; true: without waiting for its replicas.</param>
/// <param name="requestTurn">Has the engine called again soon.</param>
/// <param name="applySetting">Does what a changed setting means outside of the engine; returns why it cannot, or null.</param>
/// <param name="persistence">Saves the data.</param>
/// <param name="aof">The append-only file.</param>
internal sealed class ServerControl(
    Machine machine, int port, string configurationFile, TrafficCounters traffic, Action<bool> shutdown, Action requestTurn, Func<string, string, string?> applySetting, NodePersistence persistence,
    NodeAof aof) : IServerControl
{
    /// <summary>What the operating system says about the process is asked for at most this often; the engine asks ten times a second.</summary>
    private const long UsageAgeMaxMs = 1_000;

    private readonly IClock _clock = machine.Clock;
    private ProcessUsage _usage;
    private long _usageAt = long.MinValue;

    /// <summary>Serves other clients while a script runs for long.</summary>
    public Action WhileBusy { get; set; } = () => { };

    /// <summary>Takes what scripts and the engine have to say, with its level.</summary>
    public Action<int, string> Said { get; set; } = (_, _) => { };

    /// <summary>Ends the stream to the replicas, before the data are saved for the last time.</summary>
    public Action EndStream { get; set; } = () => { };

    /// <summary>Takes that back.</summary>
    public Action GoOn { get; set; } = () => { };

    /// <summary>Sends keys to another server.</summary>
    public Action<Migration> StartMigration { get; set; } = _ => { };

    bool IServerControl.BeginMigration(Migration migration)
    {
        StartMigration(migration);
        return true;
    }

    /// <summary>Has the present master execute a request.</summary>
    public Action<LateRequest> StartLateRequest { get; set; } = _ => { };

    bool IServerControl.PassesOn => true;

    void IServerControl.PassOn(LateRequest late) => StartLateRequest(late);

    /// <summary>Does what several changed settings mean together; returns why it cannot, or null.</summary>
    public Func<string?> SettingsEnd { get; set; } = () => null;

    /// <summary>Keeps what CONFIG SET has changed; returns an error's text, or null.</summary>
    public Func<string?> Rewrite { get; set; } = () => null;

    /// <summary>Tells the nodes of other shards of a message.</summary>
    public Action<byte[], byte[]> Published { get; set; } = (_, _) => { };

    void IServerControl.PublishElsewhere(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message) => Published(channel.ToArray(), message.ToArray());

    void IServerControl.ServeWhileBusy() => WhileBusy();

    void IServerControl.Log(int level, string message) => Said(level, message);

    /// <inheritdoc/>
    public ServerFacts Facts { get; } = new()
    {
        RunId = machine.Random.NextHex(40),
        ProcessId = machine.Process.Identity.Id,
        Port = port,
        ConfigurationFile = configurationFile,
        StartedAtMs = machine.Clock.UnixMs(),
        OperatingSystem = machine.Process.Identity.OperatingSystem,
        Executable = machine.Process.Identity.Executable,
        SystemMemory = machine.Process.Identity.MachineMemoryBytes,
        BuildId = typeof(ServerControl).Module.ModuleVersionId.ToString("n")[..16],
        MultiplexingApi = OperatingSystem.IsLinux() ? "epoll" : "socket-async-event-args",
        ProductVersion = typeof(ServerControl).Assembly.GetName().Version?.ToString(3) ?? "",
    };

    /// <inheritdoc/>
    public long TimestampNanoseconds => _clock.Nanoseconds;

    /// <inheritdoc/>
    public long UnixTimeMicroseconds => (_clock.UtcNow.UtcTicks - DateTime.UnixEpoch.Ticks) / TimeSpan.TicksPerMicrosecond;

    /// <inheritdoc/>
    public LoadingFacts? Loading { get; set; }

    /// <inheritdoc/>
    public ProcessCounters GetCounters()
    {
        var now = _clock.MonotonicMs;
        if (now - _usageAt >= UsageAgeMaxMs || _usageAt == long.MinValue)
            (_usage, _usageAt) = (machine.Process.MeasureUsage(), now);
        var (collections, pauses) = machine.Process.Collections;
        return new ProcessCounters(
            traffic.Received, traffic.Sent, _usage.ResidentBytes, _usage.ManagedBytes, _usage.UserTime.TotalSeconds, _usage.SystemTime.TotalSeconds, collections, pauses, traffic.Receives, traffic.Sends);
    }

    /// <inheritdoc/>
    public long ConnectionMemory => traffic.Held;

    /// <inheritdoc/>
    public PersistenceFacts GetPersistence() => persistence.Facts;

    /// <inheritdoc/>
    public SaveResult Save(SaveKind kind) => persistence.Save(kind);

    /// <summary>Moves slots to other shards; null: there are none.</summary>
    public SlotMover? Mover { get; set; }

    /// <inheritdoc/>
    public string? MoveSlots(IReadOnlyList<(IReadOnlyList<SlotRange> Slots, string ShardName)> moves, bool joinsWaiting) => Mover?.Move(moves, joinsWaiting);

    /// <inheritdoc/>
    public void AskForRole(string masterHost, int masterPort) => Mover?.AskForRole(new ShardNode(masterHost, masterPort));

    /// <inheritdoc/>
    public bool IsMoving(int slot) => Mover?.IsMoving(slot) ?? false;

    /// <inheritdoc/>
    public void LeaveCluster(bool leaves) => Mover?.Leave(leaves);

    /// <summary>Somebody wants this node to belong to another shard, or to none.</summary>
    public Action<PlaceChosen> PlaceChosen { get; set; } = _ => { };

    /// <summary>Another node is to join the cluster.</summary>
    public Action<ShardNode> Greeted { get; set; } = _ => { };

    /// <inheritdoc/>
    public void Greet(ShardNode other) => Greeted(other);

    /// <inheritdoc/>
    public void ChangePlace(string shardName, IReadOnlyList<ShardNode> nodes) => PlaceChosen(new PlaceChosen(new PlaceTold(shardName, nodes)));

    /// <inheritdoc/>
    public IReadOnlyList<SlotMoveReport> GetSlotMoves() => Mover?.Reports ?? [];

    /// <inheritdoc/>
    public void CancelSlotMoves() => Mover?.Cancel();

    /// <inheritdoc/>
    public void CancelSlotMove(int slot) => Mover?.Cancel(slot);

    /// <inheritdoc/>
    public string? MoveRefusal => Mover?.Refusal;

    /// <summary>Loads the append-only file in the place of the data.</summary>
    public Func<string?> LoadAof { get; set; } = () => null;

    string? IServerControl.LoadAof() => LoadAof();

    /// <inheritdoc/>
    public AofFacts GetAof() => aof.Facts;

    /// <inheritdoc/>
    public SaveResult RewriteAof() => aof.Rewrite();

    /// <inheritdoc/>
    public void AwaitFsync() => aof.AwaitFsync();

    /// <inheritdoc/>
    public string? AofWriteError => aof.WriteError;

    /// <inheritdoc/>
    public bool RefusesWrites => persistence.RefusesWrites;

    /// <inheritdoc/>
    public string? Reload(ReloadOptions options) => persistence.Reload(options);

    /// <inheritdoc/>
    public void DataSetFlushed() => persistence.DataSetFlushed();

    /// <inheritdoc/>
    public string? ApplySetting(string name, string value) =>
        name == "maxclients" ? OpenFileLimit.Refuse(machine.Process, int.Parse(value, CultureInfo.InvariantCulture)) : applySetting(name, value);

    /// <inheritdoc/>
    public string? EndSettings() => SettingsEnd();

    /// <inheritdoc/>
    public string? RewriteConfiguration() => Rewrite();

    /// <inheritdoc/>
    public string? Shutdown(ShutdownOptions options)
    {
        if (options.Abort)
            return "ERR No shutdown in progress.";
        EndStream();
        if ((aof.FlushAtEnd() is not null && !options.Force) || (persistence.SaveAtEnd(options.Save) is not null && !options.Force))
        {
            GoOn();
            return "ERR Errors trying to SHUTDOWN. Check logs.";
        }

        shutdown(options.Now);
        return null;
    }

    /// <inheritdoc/>
    public void FreeInBackground(IDisposable memory) => machine.Workers.Run(memory.Dispose);

    /// <inheritdoc/>
    public void FillRandom(Span<byte> bytes) => machine.Random.Fill(bytes);

    /// <inheritdoc/>
    public void RequestTurn() => requestTurn();

    /// <inheritdoc/>
    public void Sleep(TimeSpan time) => machine.Workers.WaitUntil(static () => false, time);

    /// <inheritdoc/>
    public bool TryReadAclFile(string path, out string textOrError)
    {
        try
        {
            textOrError = machine.Disk.ReadAllText(path, Encoding.Latin1);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            textOrError = exception.Message;
            return false;
        }
    }

    /// <inheritdoc/>
    public bool TryWriteAclFile(string path, string text)
    {
        try
        {
            DurableFiles.Rewrite(machine.Disk, path, Encoding.Latin1.GetBytes(text));
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Said(3, $"The file of users cannot be written: {exception.Message}");
            return false;
        }
    }
}
