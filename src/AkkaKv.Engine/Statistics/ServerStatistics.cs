using AkkaKv.Definitions.Table;

namespace AkkaKv.Engine.Statistics;

/// <summary>The counters that INFO reports. CONFIG RESETSTAT resets them.</summary>
public sealed class ServerStatistics
{
    private readonly CommandStatistics[] _commands;
    private readonly LatencyHistogram?[] _histograms;
    private readonly Dictionary<string, long> _errors = [];
    private TimeSpan _pausesSeen;
    private long _queryLimitDisconnections;

    internal ServerStatistics(int commandCount)
    {
        _commands = new CommandStatistics[commandCount];
        _histograms = new LatencyHistogram?[commandCount];
    }

    /// <summary>The number of commands executed.</summary>
    public long CommandsProcessed { get; internal set; }

    /// <summary>The number of connections accepted.</summary>
    public long ConnectionsReceived { get; set; }

    /// <summary>Connections refused because of maxclients.</summary>
    public long ConnectionsRejected { get; set; }

    /// <summary>The number of reads that found their key.</summary>
    public long KeyspaceHits { get; internal set; }

    /// <summary>The number of reads of missing keys.</summary>
    public long KeyspaceMisses { get; internal set; }

    /// <summary>Keys removed because they expired.</summary>
    public long ExpiredKeys { get; internal set; }

    /// <summary>Fields of hashes removed because they expired.</summary>
    public long ExpiredFields { get; internal set; }

    /// <summary>How often an expiry cycle ran out of time before it ran out of expired keys.</summary>
    public long ExpiryCyclesCutShort { get; internal set; }

    /// <summary>The time spent on background expiry, in nanoseconds.</summary>
    public long ExpiryCycleNanoseconds { get; internal set; }

    /// <summary>The number of keys evicted to stay within <c>maxmemory</c>.</summary>
    public long EvictedKeys { get; internal set; }

    /// <summary>The number of scripts of EVAL that were evicted from the script cache.</summary>
    public long EvictedScripts { get; internal set; }

    /// <summary>Clients disconnected because all clients together took too much memory.</summary>
    public long EvictedClients { get; internal set; }

    /// <summary>How often this node, as a replica, has lost its master's stream since its start.</summary>
    public long LostReplicaLinks { get; set; }

    /// <summary>The links to other shards' masters that this node has lost since its start.</summary>
    public long LostMasterLinks { get; set; }

    /// <summary>Clients disconnected because of <c>client-query-buffer-limit</c>.</summary>
    public long QueryLimitDisconnections => Volatile.Read(ref _queryLimitDisconnections);

    /// <summary>Clients other than replicas that were disconnected because of <c>client-output-buffer-limit</c>.</summary>
    public long OutputLimitDisconnections { get; set; }

    /// <summary>
    /// The values of the network, replication and file counters at the last CONFIG RESETSTAT. These counters cannot be reset, so the values serve as a
    /// baseline.
    /// </summary>
    internal NonResettableCounters CountersAtReset { get; private set; }

    /// <summary>The number of error replies sent.</summary>
    public long ErrorReplies { get; internal set; }

    /// <summary>Commands of the master that this replica could not execute.</summary>
    public long UnexpectedErrorReplies { get; set; }

    /// <summary>The highest sampled memory usage, in bytes.</summary>
    public long PeakMemory { get; private set; }

    /// <summary>The time of the memory peak, in Unix seconds.</summary>
    public long PeakMemoryAtSeconds { get; private set; }

    /// <summary>
    /// An upper bound on the longest garbage collection pause: the largest total pause time between two calls of <see cref="ObservePauses"/>.
    /// </summary>
    public TimeSpan LongestCollectionPause { get; private set; }

    /// <summary>The longest event loop cycle on the keyspace thread, during which all other clients waited.</summary>
    public TimeSpan LongestTurn { get; set; }

    /// <summary>The most processor time used in one event loop cycle; measured only while <c>latency-monitor-threshold</c> is set.</summary>
    public TimeSpan LongestTurnProcessorTime { get; set; }

    /// <summary>The number of event loop cycles on the keyspace thread. Each runs one batch of requests or one unit of other work.</summary>
    public long TurnCount { get; set; }

    /// <summary>The total duration of all event loop cycles on the keyspace thread.</summary>
    public TimeSpan TurnTime { get; set; }

    /// <summary>Event loop cycles per second on the keyspace thread, over the last seconds.</summary>
    public RateMeter Turns { get; } = new();

    /// <summary>Microseconds per second that the keyspace thread spent in event loop cycles.</summary>
    public RateMeter TurnMicroseconds { get; } = new();

    /// <summary>Whether this master has lately had little time left, by the measure of its load reports.</summary>
    public bool IsBusy { get; set; }

    /// <summary>The sample to which requests are added; null while none is taken.</summary>
    public RequestSample? Sample { get; set; }

    /// <summary>The sample to which the keys of scripts and transactions are added; null while none is taken.</summary>
    internal KeyUseSample? KeyUses { get; set; }

    /// <summary>Executed commands per second over the last seconds.</summary>
    public RateMeter Commands { get; } = new();

    /// <summary>Received bytes per second over the last seconds.</summary>
    public RateMeter InputBytes { get; } = new();

    /// <summary>Bytes per second received from masters.</summary>
    public RateMeter ReplicationInputBytes { get; } = new();

    /// <summary>Bytes per second sent to replicas.</summary>
    public RateMeter ReplicationOutputBytes { get; } = new();

    /// <summary>Sent bytes per second over the last seconds.</summary>
    public RateMeter OutputBytes { get; } = new();

    /// <summary>The number of error replies for each error prefix, such as ERR.</summary>
    public IReadOnlyDictionary<string, long> Errors => _errors;

    /// <summary>The call statistics of one command.</summary>
    public CommandStatistics Of(CommandRow row) => _commands[row.Id];

    /// <summary>The run times of one command (<c>latency-tracking</c>); null if it has not run.</summary>
    public LatencyHistogram? HistogramOf(CommandRow row) => _histograms[row.Id];

    /// <summary>Counts a client that was disconnected because of <c>client-query-buffer-limit</c>. Safe to call from any thread.</summary>
    public void RecordQueryLimitDisconnection() => Interlocked.Increment(ref _queryLimitDisconnections);

    internal void RecordLatency(CommandRow row, long nanoseconds) => (_histograms[row.Id] ??= new LatencyHistogram()).Record(nanoseconds);

    internal void RecordCall(CommandRow row, long nanoseconds, bool failed)
    {
        ref CommandStatistics command = ref _commands[row.Id];
        command.Calls++;
        command.Nanoseconds += nanoseconds;
        command.Failed += failed ? 1 : 0;
        CommandsProcessed++;
    }

    /// <summary>
    /// Adds to a command's statistics the time spent serving it after it was unblocked, and whether it failed. The call itself was counted when the command
    /// blocked.
    /// </summary>
    internal void RecordServed(CommandRow row, long nanoseconds, bool failed)
    {
        ref CommandStatistics command = ref _commands[row.Id];
        command.Nanoseconds += nanoseconds;
        command.Failed += failed ? 1 : 0;
    }

    /// <summary>Updates the longest garbage collection pause from the process's total pause time so far. Called several times a second.</summary>
    internal void ObservePauses(TimeSpan total)
    {
        TimeSpan since = total - _pausesSeen;
        _pausesSeen = total;
        LongestCollectionPause = since > LongestCollectionPause ? since : LongestCollectionPause;
    }

    internal void RecordRejected(CommandRow row) => _commands[row.Id].Rejected++;

    internal void RecordError(ReadOnlySpan<byte> code)
    {
        // As in Redis 7.2, keep statistics for only a limited number of distinct error prefixes; any more would be noise.
        const int codesMax = 128;
        ErrorReplies++;
        string name = System.Text.Encoding.UTF8.GetString(code);
        if (_errors.Count < codesMax || _errors.ContainsKey(name))
        {
            _errors[name] = _errors.GetValueOrDefault(name) + 1;
        }
    }

    internal void RecordMemory(long bytes, long unixSeconds)
    {
        if (bytes > PeakMemory)
        {
            PeakMemory = bytes;
            PeakMemoryAtSeconds = unixSeconds;
        }
    }

    internal void Reset(in NonResettableCounters outside)
    {
        CountersAtReset = outside;
        foreach (RateMeter meter in (RateMeter[])[Commands, InputBytes, OutputBytes, ReplicationInputBytes, ReplicationOutputBytes, Turns, TurnMicroseconds])
        {
            meter.Reset();
        }

        Array.Clear(_commands);
        Array.Clear(_histograms);
        _errors.Clear();
        CommandsProcessed = 0;
        ConnectionsReceived = 0;
        ConnectionsRejected = 0;
        KeyspaceHits = 0;
        KeyspaceMisses = 0;
        ExpiredKeys = 0;
        ExpiredFields = 0;
        ExpiryCyclesCutShort = 0;
        ExpiryCycleNanoseconds = 0;
        EvictedKeys = 0;
        EvictedScripts = 0;
        EvictedClients = 0;
        Volatile.Write(ref _queryLimitDisconnections, 0);
        OutputLimitDisconnections = 0;
        ErrorReplies = 0;
        UnexpectedErrorReplies = 0;
        LongestCollectionPause = TimeSpan.Zero;
        TurnCount = 0;
        TurnTime = TimeSpan.Zero;
        LongestTurn = TimeSpan.Zero;
        LongestTurnProcessorTime = TimeSpan.Zero;
    }
}

/// <summary>The call statistics of one command: calls, run time, failures and rejections.</summary>
public struct CommandStatistics
{
    /// <summary>How many times the command ran.</summary>
    public long Calls { get; internal set; }

    /// <summary>The command's total run time.</summary>
    public long Nanoseconds { get; internal set; }

    /// <summary>How many times the command replied with an error.</summary>
    public long Failed { get; internal set; }

    /// <summary>How many times the command was rejected before it ran.</summary>
    public long Rejected { get; internal set; }
}
