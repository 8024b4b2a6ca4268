using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Platform;

namespace AkkaKv.Engine.Host;

/// <summary>The server process as the engine sees it: clocks, addresses, files and other I/O. Called on the engine's thread.</summary>
public interface IServerControl
{
    /// <summary>A monotonic clock in nanoseconds, for measuring run times.</summary>
    long TimestampNanoseconds { get; }

    /// <summary>The wall clock, Unix time in microseconds, for TIME and MONITOR.</summary>
    long UnixTimeMicroseconds { get; }

    /// <summary>Facts about the process that are fixed at startup.</summary>
    ServerProcessInfo Facts { get; }

    /// <summary>The TLS certificates currently in use.</summary>
    TlsCertificatesInfo Certificates => default;

    /// <summary>The process's resource usage and network traffic so far.</summary>
    ProcessCounters GetCounters();

    /// <summary>
    /// The bytes in connection buffers, which the command engine does not own: pending or executing requests, and unsent replies. Replicas are not counted, nor
    /// are closed connections, even if the engine has not yet learned of the close. It is read before every command while <c>maxmemory</c> is set.
    /// </summary>
    long ConnectionMemory => 0;

    /// <summary>The state of loading a data set; null when none is being loaded.</summary>
    LoadingProgressInfo? Loading { get; }

    /// <summary>The space on the disk of a machine of <c>akkakv start</c>, as last measured; null if it is unknown.</summary>
    DiskSpace? GetDiskSpace() => null;

    /// <summary>The state of RDB snapshot saving.</summary>
    RdbSaveInfo GetPersistence();

    /// <summary>Saves an RDB snapshot, for SAVE or BGSAVE.</summary>
    SaveResult Save(SaveKind kind);

    /// <summary>Cancels a background save, for BGSAVE CANCEL. The result is <see cref="SaveResult.Scheduled"/> if the save had not begun.</summary>
    SaveResult CancelSave() => SaveResult.NothingToCancel;

    /// <summary>The state of the append-only file.</summary>
    AofStatusInfo GetAof() => new();

    /// <summary>Starts or schedules a rewrite of the append-only file, for BGREWRITEAOF.</summary>
    SaveResult RewriteAof() => SaveResult.Failed("ERR Can't execute an AOF background rewriting. Please check the server logs for more information.");

    /// <summary>
    /// Requests a call of <c>EngineHostEventHandler.FsyncProgressed</c> after the next fsync of the append-only file, because a client is waiting.
    /// </summary>
    void AwaitFsync()
    {
    }

    /// <summary>Like <see cref="AwaitFsync"/>, and begins the fsync at once, if imported slots must be on the disk. Returns false if they need not.</summary>
    bool TryFsyncImport() => false;

    /// <summary>DEBUG LOADAOF: replaces the data with the contents of the append-only file. Returns an error, or null.</summary>
    string? LoadAof() => "ERR there is no append-only file to load";

    /// <summary>Whether writes are refused because saving fails (<c>stop-writes-on-bgsave-error</c>).</summary>
    bool RefusesWrites => false;

    /// <summary>Whether a failed or stalled disk keeps the node from taking writes, or would if it were a master.</summary>
    bool CannotWrite => false;

    /// <summary>Whether the node's disk does not respond, in any role. That includes a background fsync, which holds no write back yet.</summary>
    bool IsDiskStalled => false;

    /// <summary>Why writes are refused because the append-only file cannot be written; null: they are not.</summary>
    string? AofWriteError => null;

    /// <summary>DEBUG RELOAD: saves the data and loads it again, replacing or merging. Returns an error, or null.</summary>
    string? Reload(DebugReloadOptions options) => "ERR there is no file to reload from";

    /// <summary>Keeps a copy of the node's data files before keys are deleted that may exist nowhere else. Calls back with an error or null.</summary>
    void KeepFilesAside(Action<string?> done) => done(null);

    /// <summary>Keeps the last snapshot under another name before FLUSHALL or FLUSHDB removes keys.</summary>
    void KeepSnapshotBeforeFlush()
    {
    }

    /// <summary>Keeps the append-only file as it is before a FLUSHALL or FLUSHDB, if the node has keys and takes no snapshots.</summary>
    void KeepAofBeforeFlush(long keys)
    {
    }

    /// <summary>Called after FLUSHALL, so that the host can keep the flushed data from being loaded again.</summary>
    void DataSetFlushed()
    {
    }

    /// <summary>Applies a CONFIG SET change outside the engine. Returns null, or an error, in which case the engine rolls the change back.</summary>
    string? ApplySetting(ConfigParameter setting);

    /// <summary>
    /// Applies effects that depend on several settings, at the end of a CONFIG SET. Returns null, or an error, in which case the engine rolls back all of its
    /// changes.
    /// </summary>
    string? EndSettings() => null;

    /// <summary>Writes the current settings to the configuration file, for CONFIG REWRITE. Returns an error's text, or null.</summary>
    string? RewriteConfiguration();

    /// <summary>Shuts the server down, for SHUTDOWN. Returns an error's text, or null if the process will end; the client then gets no reply.</summary>
    string? Shutdown(ShutdownOptions options);

    /// <summary>
    /// Frees detached memory (UNLINK, FLUSHALL ASYNC) without delaying commands. Called on the engine's thread. The default implementation frees it at once.
    /// </summary>
    void FreeInBackground(IDisposable memory) => memory.Dispose();

    /// <summary>
    /// Requests a call of <c>EngineBackgroundTasks.ContinueWork</c> after the messages already queued. If the host ignores this, the work
    /// waits for the next command or <c>EngineBackgroundTasks.Cron</c>.
    /// </summary>
    void RequestTurn()
    {
    }

    /// <summary>Writes a log line for a script or the engine. Levels: 0 debug, 1 verbose, 2 notice, 3 warning.</summary>
    void Log(int level, string message)
    {
    }

    /// <summary>
    /// Serves other clients during a long-running script: pass their requests to <see cref="CommandEngine.ExecuteWhileBusy"/> and send the output. Called
    /// repeatedly until the script ends; must return quickly.
    /// </summary>
    void ServeWhileBusy()
    {
    }

    /// <summary>Whether the node must stop even if a script does not end.</summary>
    bool InterruptsScripts => false;

    /// <summary>Whether another node has taken this master's place, so that a running script can have no lasting effect.</summary>
    bool IsReplacedMaster => false;

    /// <summary>Forwards a PUBLISH to the subscribers on the other shards.</summary>
    void PublishElsewhere(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message)
    {
    }

    /// <summary>
    /// Starts sending keys to another server without blocking. Call <c>EngineHostEventHandler.EndMigration</c> when done, never from inside this call.
    /// Returns false if this host cannot open connections.
    /// </summary>
    bool BeginMigration(Migrations.RunningKeyMigration migration) => false;

    /// <summary>Whether this server can forward its clients' requests to the new master after a planned failover.</summary>
    bool CanForwardToSuccessor => false;

    /// <summary>
    /// Forwards a request to the new master without blocking. Call <c>EngineHostEventHandler.CompleteForwardedRequest</c> when done, never from inside
    /// this call.
    /// </summary>
    void ForwardToSuccessor(ForwardedClientRequest late)
    {
    }

    /// <summary>Asks this replica's master for a planned failover that makes this replica the master.</summary>
    void AskForRole(string masterHost, int masterPort)
    {
    }

    /// <summary>Begins to move slots of this master to other shards, one move after the other. Returns why it cannot, or null.</summary>
    /// <param name="moves">The slot moves to make, each as slot ranges and the name of their target shard.</param>
    /// <param name="joinsWaiting">Whether the slot moves may be merged with moves that are already queued.</param>
    string? MoveSlots(IReadOnlyList<(IReadOnlyList<Slots.SlotRange> Slots, string ShardName)> moves, bool joinsWaiting = false) =>
        "ERR This host moves no slots";

    /// <summary>The error if this master cannot move slots away; otherwise null.</summary>
    string? MoveRefusal => null;

    /// <summary>Cancels the move of one slot, unless the sentinels are already deciding it. Other slots keep moving.</summary>
    void CancelSlotMove(int slot)
    {
    }

    /// <summary>Whether a slot of this master is being moved, or is queued for a move.</summary>
    bool IsMoving(int slot) => false;

    /// <summary>
    /// Starts or cancels the gradual move of all this shard's slots to other shards. After cancelling, the shard gets its share of the slots again.
    /// </summary>
    void LeaveCluster(bool leaves)
    {
    }

    /// <summary>Invites another node to join this node's cluster.</summary>
    void Greet(Slots.ShardNode other)
    {
    }

    /// <summary>Assigns this node to another shard, or to none, and restarts it.</summary>
    /// <param name="shardName">The name of the node's new shard; empty for none.</param>
    /// <param name="nodes">The shard's nodes, the master first.</param>
    void ChangeAssignment(string shardName, IReadOnlyList<Slots.ShardNode> nodes)
    {
    }

    /// <summary>The handler of CHECKPOINT; null if this host does not serve the command.</summary>
    ICheckpointCommandHost? Checkpoints => null;

    /// <summary>The slot migration tasks that CLUSTER MIGRATION manages; null if this server cannot move slots.</summary>
    ISlotMigrationTasks? SlotTasks => null;

    /// <summary>The slot moves that this node has started, newest first.</summary>
    IReadOnlyList<SlotMoveReport> GetSlotMoves() => [];

    /// <summary>Cancels all of this node's slot moves that are not decided yet.</summary>
    void CancelSlotMoves()
    {
    }

    /// <summary>Fills <paramref name="bytes"/> with cryptographically random bytes, for passwords.</summary>
    void FillRandom(Span<byte> bytes);

    /// <summary>Performs a file operation that a request needs before it runs. Calls back in a later message, or at once if it needs no disk.</summary>
    void Prepare(FilePreparation step, Action<FilePreparationResult> done) => done(new("files are not used here"));

    /// <summary>Replaces the ACL file. Returns false, and logs the reason, if it cannot be written.</summary>
    bool TryWriteAclFile(string path, string text) => false;

    /// <summary>Blocks the engine's thread for DEBUG SLEEP, the only case in which that thread may sleep.</summary>
    void Sleep(TimeSpan time);
}

/// <summary>Facts about the server process that are fixed at startup.</summary>
public sealed record ServerProcessInfo
{
    /// <summary>AkkaKv's own version, as opposed to the Redis version that it reports.</summary>
    public string ProductVersion { get; init; } = "";

    /// <summary>The run id: 40 hexadecimal digits, new at each start.</summary>
    public required string RunId { get; init; }

    /// <summary>The process id.</summary>
    public required int ProcessId { get; init; }

    /// <summary>The port for clients.</summary>
    public required int Port { get; init; }

    /// <summary>When the server process started, in Unix milliseconds.</summary>
    public required long StartedAtMs { get; init; }

    /// <summary>The operating system, as uname prints name, release and machine.</summary>
    public string OperatingSystem { get; init; } = "";

    /// <summary>The build's id, in hexadecimal digits.</summary>
    public string BuildId { get; init; } = "0";

    /// <summary>The name of the API with which the process waits for socket events, for INFO.</summary>
    public string MultiplexingApi { get; init; } = "";

    /// <summary>The executable's path.</summary>
    public string Executable { get; init; } = "";

    /// <summary>The configuration file's path; empty without one.</summary>
    public string ConfigurationFile { get; init; } = "";

    /// <summary>Physical memory of the machine in bytes; 0 when unknown.</summary>
    public long SystemMemory { get; init; }
}

/// <summary>The process's resource usage and network traffic so far.</summary>
/// <param name="InputBytes">Bytes received from clients and replication.</param>
/// <param name="OutputBytes">The bytes sent over the network.</param>
/// <param name="ResidentBytes">Resident memory of the process.</param>
/// <param name="ManagedBytes">Memory of the managed heap.</param>
/// <param name="UserCpuSeconds">Processor time in user mode.</param>
/// <param name="SystemCpuSeconds">Processor time in the kernel.</param>
/// <param name="Collections">The number of garbage collections.</param>
/// <param name="CollectionPauses">The total time for which garbage collections have stopped all threads.</param>
/// <param name="Reads">Socket reads that returned data.</param>
/// <param name="Writes">The number of socket writes.</param>
public readonly record struct ProcessCounters(
    long InputBytes, long OutputBytes, long ResidentBytes, long ManagedBytes, double UserCpuSeconds, double SystemCpuSeconds,
    long Collections = 0, TimeSpan CollectionPauses = default, long Reads = 0, long Writes = 0)
{
    /// <summary>The memory that the managed heap holds, including its free space.</summary>
    public long ManagedHeldBytes { get; init; }

    /// <summary>Freed native blocks that have not been returned to the operating system yet.</summary>
    public long RetainedBytes { get; init; }
}

/// <summary>The state of loading a data set.</summary>
/// <param name="StartedAtMs">When loading began, in Unix milliseconds.</param>
/// <param name="TotalBytes">The size in bytes of the data set being loaded; 0 if unknown.</param>
/// <param name="LoadedBytes">The bytes loaded so far.</param>
public sealed record LoadingProgressInfo(long StartedAtMs, long TotalBytes, long LoadedBytes);

/// <summary>The state of RDB snapshot saving.</summary>
public sealed record RdbSaveInfo
{
    /// <summary>When the data set was last saved, Unix seconds; at first the moment of the start.</summary>
    public long LastSaveSeconds { get; init; }

    /// <summary>The total number of changes to the data set (<c>WriteCommandPropagator.Changes</c>) as of the last save.</summary>
    public long ChangesAtLastSave { get; init; }

    /// <summary>Whether a background save runs.</summary>
    public bool SaveInProgress { get; init; }

    /// <summary>Whether the last save succeeded.</summary>
    public bool LastSaveOk { get; init; } = true;

    /// <summary>How long the last background save took; -1 if there was none.</summary>
    public long LastSaveDurationSeconds { get; init; } = -1;

    /// <summary>How long the running background save has taken; -1 if there is none.</summary>
    public long CurrentSaveDurationSeconds { get; init; } = -1;

    /// <summary>Keys that the running background save has written.</summary>
    public long CurrentSaveKeys { get; init; }

    /// <summary>The total number of keys in the running background save.</summary>
    public long CurrentSaveKeysTotal { get; init; }

    /// <summary>How many saves succeeded since the start.</summary>
    public long Saves { get; init; }

    /// <summary>The number of keys loaded from the snapshot file at startup.</summary>
    public long LoadedKeys { get; init; }

    /// <summary>The number of keys in the snapshot file that had already expired at startup.</summary>
    public long ExpiredKeysAtLoad { get; init; }
}

/// <summary>Whether a snapshot is saved in the foreground, in the background or later.</summary>
public enum SaveKind
{
    /// <summary>SAVE: runs at once and blocks all clients.</summary>
    Foreground,

    /// <summary>BGSAVE: runs in the background.</summary>
    Background,

    /// <summary>BGSAVE inside a transaction: runs in the background as soon as it can start.</summary>
    Later,

    /// <summary>BGSAVE SCHEDULE: runs in the background, at once or after the current background job.</summary>
    BackgroundOrLater,
}

/// <summary>The result of a request to save a snapshot or rewrite the AOF.</summary>
/// <param name="Error">The error reply, including its prefix; null on success.</param>
/// <param name="IsScheduled">Whether the save will start later.</param>
public readonly record struct SaveResult(string? Error, bool IsScheduled)
{
    /// <summary>The result for a save that has finished, or has started in the background.</summary>
    public static SaveResult Done => default;

    /// <summary>The save will start later.</summary>
    public static SaveResult Scheduled => new(null, true);

    /// <summary>The error for BGSAVE CANCEL when no save is running or scheduled.</summary>
    public static SaveResult NothingToCancel => Failed("ERR Background saving is currently not in progress or scheduled");

    /// <summary>Creates the result of a save that was refused or has failed.</summary>
    public static SaveResult Failed(string error) => new(error, false);
}

/// <summary>How DEBUG RELOAD loads the data.</summary>
/// <param name="Saves">Whether to save first; otherwise the existing file is loaded.</param>
/// <param name="Flushes">Whether the loaded data replaces the current data; otherwise it is added.</param>
/// <param name="Merges">Whether the file's value overwrites an existing key; otherwise a duplicate is an error.</param>
public readonly record struct DebugReloadOptions(bool Saves, bool Flushes, bool Merges);
