using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.Tests.Commands.Harness;

/// <summary>A fake host process for the command engine. The test controls its clocks and answers.</summary>
internal sealed class FakeServer : IServerControl
{
    private long _timestamp;

    public long TimestampNanoseconds
    {
        get => _timestamp += NanosecondsPerLook;
        set => _timestamp = value;
    }

    /// <summary>The shard that the node was last ordered to join; empty: none.</summary>
    public string? ChosenShard { get; private set; }

    /// <summary>How much time passes at each reading of the clock.</summary>
    public long NanosecondsPerLook { get; set; }

    /// <summary>How often the engine asked for its background work to be scheduled again.</summary>
    public int TurnsRequested { get; private set; }

    public long UnixTimeMicroseconds { get; set; } = 1_700_000_000_123_456;

    public ServerProcessInfo Facts { get; set; } = new()
    {
        RunId = new string('a', 40),
        ProcessId = 4711,
        Port = 7001,
        StartedAtMs = 1_699_999_990_000,
        OperatingSystem = "Linux 6.1 x86_64",
        Executable = "/opt/akkakv/akkakv",
    };

    public ProcessCounters Counters { get; set; } = new(1000, 2000, 50_000_000, 8_000_000, 1.5, 0.5);

    /// <summary>Supplies the value that <see cref="ConnectionMemory"/> returns.</summary>
    public Func<long> MeasureConnections { get; set; } = () => 0;

    public long ConnectionMemory => MeasureConnections();

    public LoadingProgressInfo? Loading { get; set; }

    public RdbSaveInfo Persistence { get; set; } = new() { LastSaveSeconds = 1_699_999_990 };

    public List<string> AppliedSettings { get; } = [];

    /// <summary>The error that <see cref="ApplySetting"/> and the fake server's other operations return; null makes them succeed.</summary>
    public string? Refusal { get; set; }

    /// <summary>The requests forwarded to the current master; null: this host opens no connections.</summary>
    public List<ForwardedClientRequest>? PassedOn { get; set; }

    public ShutdownOptions? ShutdownRequested { get; private set; }

    public List<SaveKind> Saves { get; } = [];

    public int Flushes { get; private set; }

    public bool RefusesWrites { get; set; }

    public bool CannotWrite { get; set; }

    public string? AofWriteError { get; set; }

    public AofStatusInfo Aof { get; set; } = new();

    /// <summary>How often a command has asked to be notified of an fsync.</summary>
    public int FsyncsAwaited { get; private set; }

    public SaveResult AofRewrite { get; set; } = SaveResult.Done;

    /// <summary>Objects handed over to be freed in the background; the test disposes of them.</summary>
    public List<IDisposable> Freeing { get; } = [];

    public TimeSpan Slept { get; private set; }

    public ProcessCounters GetCounters() => Counters;

    /// <summary>The exception that LASTSAVE throws, to simulate a defect inside a command.</summary>
    public Exception? Defect { get; set; }

    public RdbSaveInfo GetPersistence() => Defect is null ? Persistence : throw Defect;

    /// <summary>Simulates the actions of other clients while a script is busy.</summary>
    public Action? WhileBusy { get; set; }

    public void ServeWhileBusy() => WhileBusy?.Invoke();

    public SaveResult Save(SaveKind kind)
    {
        Saves.Add(kind);
        return new SaveResult(Refusal, Refusal is null && kind == SaveKind.Later);
    }

    public AofStatusInfo GetAof() => Aof;

    public SaveResult RewriteAof() => AofRewrite;

    public void AwaitFsync() => FsyncsAwaited++;

    public void DataSetFlushed() => Flushes++;

    public string? ApplySetting(ConfigParameter setting)
    {
        AppliedSettings.Add(setting.Name);
        return Refusal;
    }

    public string? RewriteConfiguration() => Refusal;

    public string? Shutdown(ShutdownOptions options)
    {
        ShutdownRequested = options;
        return Refusal;
    }

    /// <summary>The key migrations that the engine has started. The test completes them itself.</summary>
    public List<RunningKeyMigration> Migrations { get; } = [];

    /// <summary>Whether the fake server lets MIGRATE start a key migration.</summary>
    public bool CanMigrate { get; set; } = true;

    public bool BeginMigration(RunningKeyMigration migration)
    {
        if (CanMigrate)
        {
            Migrations.Add(migration);
        }

        return CanMigrate;
    }

    public void FreeInBackground(IDisposable memory) => Freeing.Add(memory);

    public List<string> Warnings { get; } = [];

    public void Log(int level, string message)
    {
        if (level == 3)
        {
            Warnings.Add(message);
        }
    }

    public void RequestTurn() => TurnsRequested++;

    /// <summary>Ends the last request to keep the files aside, with an error or null. Null if there was no such request.</summary>
    public Action<string?>? EndKeepAside { get; private set; }

    public void KeepFilesAside(Action<string?> done) => EndKeepAside = done;

    public void FillRandom(Span<byte> bytes) => Random.Shared.NextBytes(bytes);

    public void Sleep(TimeSpan time)
    {
        Slept += time;
        TimestampNanoseconds += (long)time.TotalNanoseconds;
    }

    bool IServerControl.CanForwardToSuccessor => PassedOn is not null;

    void IServerControl.ForwardToSuccessor(ForwardedClientRequest late) => PassedOn!.Add(late);

    public void ChangeAssignment(string shardName, IReadOnlyList<AkkaKv.Slots.ShardNode> nodes) => ChosenShard = shardName;
}
