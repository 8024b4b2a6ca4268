using AkkaKv.Commands.Parameters;

namespace AkkaKv.Commands.Host;

/// <summary>The process around the engine: its clocks, its addresses, and what only it can do. Called on the thread that runs the engine.</summary>
public interface IServerControl
{
    /// <summary>A monotonic clock in nanoseconds, for measuring run times.</summary>
    long TimestampNanoseconds { get; }

    /// <summary>The wall clock, Unix time in microseconds, for TIME and MONITOR.</summary>
    long UnixTimeMicroseconds { get; }

    /// <summary>What does not change while the process runs.</summary>
    ServerFacts Facts { get; }

    /// <summary>The certificates in force.</summary>
    TlsFacts Certificates => default;

    /// <summary>What the process and its sockets have used so far.</summary>
    ProcessCounters GetCounters();

    /// <summary>
    /// Bytes of the buffers that connections hold now, outside of the engine: requests that wait or are executed, replies that the network has not taken. Without those of replicas, and without
    /// those of connections that are closed, however late the engine hears of it. Asked for before every command while <c>maxmemory</c> is set.
    /// </summary>
    long ConnectionMemory => 0;

    /// <summary>The state of loading a data set; null when none is being loaded.</summary>
    LoadingFacts? Loading { get; }

    /// <summary>The state of saving.</summary>
    PersistenceFacts GetPersistence();

    /// <summary>SAVE or BGSAVE.</summary>
    SaveResult Save(SaveKind kind);

    /// <summary>BGSAVE CANCEL. The result is <see cref="SaveResult.Scheduled"/> if the save had not begun.</summary>
    SaveResult CancelSave() => SaveResult.NothingToCancel;

    /// <summary>The state of the append-only file.</summary>
    AofFacts GetAof() => new();

    /// <summary>BGREWRITEAOF.</summary>
    SaveResult RewriteAof() => SaveResult.Failed("ERR Can't execute an AOF background rewriting. Please check the server logs for more information.");

    /// <summary>Somebody waits for the disk: <see cref="HostEvents.FsyncProgressed"/> is to be called when it has taken more of the append-only file.</summary>
    void AwaitFsync()
    {
    }

    /// <summary>DEBUG LOADAOF: loads the append-only file in the place of the data. Returns an error's text, or null.</summary>
    string? LoadAof() => "ERR there is no append-only file to load";

    /// <summary>Whether writes are refused because saving fails (<c>stop-writes-on-bgsave-error</c>).</summary>
    bool RefusesWrites => false;

    /// <summary>Why writes are refused because the append-only file cannot be written; null: they are not.</summary>
    string? AofWriteError => null;

    /// <summary>DEBUG RELOAD: saves the data, and loads what was saved in their place or beside them. Returns an error's text, or null.</summary>
    string? Reload(ReloadOptions options) => "ERR there is no file to reload from";

    /// <summary>Keeps a copy of the node's data files before keys are deleted that may exist nowhere else. Returns why it could not, or null.</summary>
    string? KeepFilesAside() => null;

    /// <summary>FLUSHALL or FLUSHDB is about to remove keys: the last snapshot is to stay under another name.</summary>
    void KeepSnapshotBeforeFlush()
    {
    }

    /// <summary>FLUSHALL has removed all data: what is on the disk is not to come back.</summary>
    void DataSetFlushed()
    {
    }

    /// <summary>
    /// A setting was changed by CONFIG SET and is in force for the engine; do what it means outside. Returns why it
    /// cannot be done, in which case the engine takes it back, or null.
    /// </summary>
    string? ApplySetting(ConfigParameter setting);

    /// <summary>
    /// Every setting of one CONFIG SET was applied; do what depends on several of them together. Returns why it cannot be done, in which case the engine takes all of
    /// them back, or null.
    /// </summary>
    string? EndSettings() => null;

    /// <summary>CONFIG REWRITE. Returns an error's text, or null.</summary>
    string? RewriteConfiguration();

    /// <summary>SHUTDOWN. Returns an error's text, or null when the process will end: the connection gets no reply then.</summary>
    string? Shutdown(ShutdownOptions options);

    /// <summary>
    /// Frees detached memory (UNLINK, FLUSHALL ASYNC) where it does not hold up commands. Called from the engine's thread; done at once unless the
    /// host does better.
    /// </summary>
    void FreeInBackground(IDisposable memory) => memory.Dispose();

    /// <summary>
    /// The engine has work left over: call <see cref="Execution.Housekeeping.ContinueWork"/> as soon as what waits already has had its turn. Hosts that do not
    /// leave it to the next command and the next <see cref="Execution.Housekeeping.Cron"/>.
    /// </summary>
    void RequestTurn()
    {
    }

    /// <summary>A script or the engine has something to say to the operator; level 0 is for debugging, 1 verbose, 2 notable, 3 a warning.</summary>
    void Log(int level, string message)
    {
    }

    /// <summary>
    /// A script has run for so long that other clients are to be answered: give what they have sent to <see cref="CommandEngine.ExecuteWhileBusy"/> and send the
    /// output. Called again and again until the script ends; must return soon.
    /// </summary>
    void ServeWhileBusy()
    {
    }

    /// <summary>PUBLISH on a node of a cluster with shards: the listeners at the other shards are to get it, too.</summary>
    void PublishElsewhere(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message)
    {
    }

    /// <summary>
    /// Sends keys to another server, without holding anything up; at the end call <see cref="HostEvents.EndMigration"/>, never from inside this call. False: this
    /// host opens no connections.
    /// </summary>
    bool BeginMigration(Migrations.Migration migration) => false;

    /// <summary>Whether it can have the present master execute requests that come too late for this server.</summary>
    bool PassesOn => false;

    /// <summary>Has the present master execute a request, without holding anything up; at the end call <see cref="HostEvents.EndLateRequest"/>, never from inside this call.</summary>
    void PassOn(Execution.LateRequest late)
    {
    }

    /// <summary>Asks this node's master to give its role to this node.</summary>
    void AskForRole(string masterHost, int masterPort)
    {
    }

    /// <summary>Begins to move slots of this master to other shards, one move after the other. Returns why it cannot, or null.</summary>
    /// <param name="moves">The slots, and the shards that get them.</param>
    /// <param name="joinsWaiting">They may go together with others that wait for their turn.</param>
    string? MoveSlots(IReadOnlyList<(IReadOnlyList<Slots.SlotRange> Slots, string ShardName)> moves, bool joinsWaiting = false) => "ERR This host moves no slots";

    /// <summary>The error for a request to give slots away, if this master cannot; else null.</summary>
    string? MoveRefusal => null;

    /// <summary>Keeps one slot at this master, unless its move is being decided. Other slots go on moving.</summary>
    void CancelSlotMove(int slot)
    {
    }

    /// <summary>Whether a slot of this master is on its way to another shard, or is going to be.</summary>
    bool IsMoving(int slot) => false;

    /// <summary>This master's shard gives all of its slots to the others, little by little, or takes its share again.</summary>
    void LeaveCluster(bool leaves)
    {
    }

    /// <summary>Tells another node of this one's cluster, which it is to join.</summary>
    void Greet(Slots.ShardNode other)
    {
    }

    /// <summary>This node is to belong to another shard, or to none, and starts anew for that.</summary>
    /// <param name="shardName">The shard; empty: none.</param>
    /// <param name="nodes">The shard's nodes, the master first.</param>
    void ChangePlace(string shardName, IReadOnlyList<Slots.ShardNode> nodes)
    {
    }

    /// <summary>Serves CHECKPOINT; null: this host does not.</summary>
    ICheckpoints? Checkpoints => null;

    /// <summary>The tasks of CLUSTER MIGRATION; null: this host moves no slots.</summary>
    ISlotTasks? SlotTasks => null;

    /// <summary>The moves of this node, the newest one first.</summary>
    IReadOnlyList<SlotMoveReport> GetSlotMoves() => [];

    /// <summary>Ends all moves of this node that are not decided yet.</summary>
    void CancelSlotMoves()
    {
    }

    /// <summary>Fills <paramref name="bytes"/> with random bytes that nobody can guess, for passwords.</summary>
    void FillRandom(Span<byte> bytes);

    /// <summary>
    /// The text of the file of users, each character one byte; if it cannot be read false and the reason.
    /// </summary>
    bool TryReadAclFile(string path, out string textOrError)
    {
        textOrError = "files are not read here";
        return false;
    }

    /// <summary>Replaces the file of users as a whole. False if it cannot be written; the log says why.</summary>
    bool TryWriteAclFile(string path, string text) => false;

    /// <summary>DEBUG SLEEP: the only time the engine's thread may be put to sleep.</summary>
    void Sleep(TimeSpan time);
}

/// <summary>What does not change while the process runs.</summary>
public sealed record ServerFacts
{
    /// <summary>The product's own version.</summary>
    public string ProductVersion { get; init; } = "0.1.0";

    /// <summary>The run id: 40 hexadecimal digits, new at each start.</summary>
    public required string RunId { get; init; }

    /// <summary>The process id.</summary>
    public required int ProcessId { get; init; }

    /// <summary>The port for clients.</summary>
    public required int Port { get; init; }

    /// <summary>The moment of the start, Unix milliseconds.</summary>
    public required long StartedAtMs { get; init; }

    /// <summary>The operating system, as uname prints name, release and machine.</summary>
    public string OperatingSystem { get; init; } = "";

    /// <summary>What tells one build of the product from another, in hexadecimal digits.</summary>
    public string BuildId { get; init; } = "0";

    /// <summary>How the process waits for its sockets.</summary>
    public string MultiplexingApi { get; init; } = "";

    /// <summary>The executable's path.</summary>
    public string Executable { get; init; } = "";

    /// <summary>The configuration file's path; empty without one.</summary>
    public string ConfigurationFile { get; init; } = "";

    /// <summary>Physical memory of the machine in bytes; 0 when unknown.</summary>
    public long SystemMemory { get; init; }
}

/// <summary>What the process and its sockets have used so far.</summary>
/// <param name="InputBytes">Bytes received from clients and replication.</param>
/// <param name="OutputBytes">Bytes sent.</param>
/// <param name="ResidentBytes">Resident memory of the process.</param>
/// <param name="ManagedBytes">Memory of the managed heap.</param>
/// <param name="UserCpuSeconds">Processor time in user mode.</param>
/// <param name="SystemCpuSeconds">Processor time in the kernel.</param>
/// <param name="Collections">Garbage collections.</param>
/// <param name="CollectionPauses">How long they have stopped all threads altogether.</param>
/// <param name="Reads">Receives from sockets that brought something.</param>
/// <param name="Writes">Sends to sockets.</param>
public readonly record struct ProcessCounters(
    long InputBytes, long OutputBytes, long ResidentBytes, long ManagedBytes, double UserCpuSeconds, double SystemCpuSeconds,
    long Collections = 0, TimeSpan CollectionPauses = default, long Reads = 0, long Writes = 0);

/// <summary>The state of loading a data set.</summary>
/// <param name="StartedAtMs">Since when, Unix milliseconds.</param>
/// <param name="TotalBytes">The size, 0 when unknown.</param>
/// <param name="LoadedBytes">What is loaded.</param>
public sealed record LoadingFacts(long StartedAtMs, long TotalBytes, long LoadedBytes);

/// <summary>The state of saving.</summary>
public sealed record PersistenceFacts
{
    /// <summary>When the data set was last saved, Unix seconds; at first the moment of the start.</summary>
    public long LastSaveSeconds { get; init; }

    /// <summary>What <see cref="Execution.Propagation.Changes"/> was when the data set was last saved.</summary>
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

    /// <summary>Keys that the running background save will have written.</summary>
    public long CurrentSaveKeysTotal { get; init; }

    /// <summary>How many saves succeeded since the start.</summary>
    public long Saves { get; init; }

    /// <summary>Keys loaded from the file at the start.</summary>
    public long LoadedKeys { get; init; }

    /// <summary>Keys of the file that had expired at the start.</summary>
    public long ExpiredKeysAtLoad { get; init; }
}

/// <summary>How to save.</summary>
public enum SaveKind
{
    /// <summary>SAVE: at once, and everybody waits.</summary>
    Foreground,

    /// <summary>BGSAVE: beside the requests.</summary>
    Background,

    /// <summary>As soon as it can be begun, beside the requests: BGSAVE inside a transaction.</summary>
    Later,

    /// <summary>BGSAVE SCHEDULE: beside the requests, at once or when what runs in the background is done.</summary>
    BackgroundOrLater,
}

/// <summary>What became of a wish to save.</summary>
/// <param name="Error">The error's text, with its code, or null.</param>
/// <param name="IsScheduled">It will be begun later.</param>
public readonly record struct SaveResult(string? Error, bool IsScheduled)
{
    /// <summary>Done, or begun.</summary>
    public static SaveResult Done => default;

    /// <summary>It will be begun later.</summary>
    public static SaveResult Scheduled => new(null, true);

    /// <summary>No save runs or is scheduled.</summary>
    public static SaveResult NothingToCancel => Failed("ERR Background saving is currently not in progress or scheduled");

    /// <summary>It cannot be.</summary>
    public static SaveResult Failed(string error) => new(error, false);
}

/// <summary>How DEBUG RELOAD loads the data.</summary>
/// <param name="Saves">Save them first; otherwise the file is loaded that is there.</param>
/// <param name="Flushes">What is loaded takes the place of the data; otherwise both are there at the end.</param>
/// <param name="Merges">Of a key that is there already the file's value holds; otherwise that is an error.</param>
public readonly record struct ReloadOptions(bool Saves, bool Flushes, bool Merges);

/// <summary>How to end the server.</summary>
/// <param name="Save">Save first; null: if saving is configured.</param>
/// <param name="Now">Do not wait for lagging replicas.</param>
/// <param name="Force">End although saving fails.</param>
/// <param name="Abort">Take back a shutdown that waits.</param>
public sealed record ShutdownOptions(bool? Save, bool Now, bool Force, bool Abort);
