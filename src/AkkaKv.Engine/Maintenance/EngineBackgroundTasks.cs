using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Feeds;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Platform;

namespace AkkaKv.Engine.Maintenance;

/// <summary>
/// The engine's work between requests. The host calls it periodically, after each batch of requests, and whenever the engine asks for an extra call.
/// </summary>
public sealed class EngineBackgroundTasks
{
    private const long ManagedSurplusBytesMin = 1024 * 1024;

    private readonly KeyValueStore _store;
    private readonly ServerSettings _settings;
    private readonly IServerControl _server;
    private readonly IReplicationControl _replication;
    private readonly SessionRegistry _sessions;
    private readonly ShardScope _scope;
    private readonly CommandPauseState _pause;
    private readonly TurnRequests _turns;
    private readonly SlotMoveNotifier _moveNotices;
    private readonly ServerStatistics _statistics;
    private readonly TrackingTable _trackingTable;
    private readonly ConnectionAdmission _admission;
    private readonly BlockedSessions _waiting;
    private readonly ClientSessionCloser _closer;
    private readonly DemotedMasterClients _demotedClients;
    private readonly MaxMemoryAccounting _memory;
    private readonly BlockedCommandRunner _blockedCommands;
    private readonly ScriptEngine _scripts;
    private readonly RouterResults _results;
    private readonly RequestsAwaitingRedirection _redirections;
    private readonly MaxMemoryEnforcer _memoryLimit;
    private readonly ClientEviction _clientEviction;
    private readonly CrossShardTransactions _crossShard;
    private readonly BackgroundWork _backgroundWork;
    private readonly Defragmentation _defragmentation;
    private readonly FeedDelivery _feedDelivery;
    private long _managedBytesMax;

    internal EngineBackgroundTasks(
        KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, SessionRegistry sessions, ShardScope scope,
        CommandPauseState pause, TurnRequests turns, SlotMoveNotifier moveNotices, ServerStatistics statistics, TrackingTable trackingTable,
        ConnectionAdmission admission, BlockedSessions waiting, ClientSessionCloser closer, DemotedMasterClients demotedClients, MaxMemoryAccounting memory,
        BlockedCommandRunner blockedCommands, ScriptEngine scripts, RouterResults results, RequestsAwaitingRedirection redirections,
        MaxMemoryEnforcer memoryLimit, ClientEviction clientEviction, CrossShardTransactions crossShard, BackgroundWork backgroundWork,
        Defragmentation defragmentation, FeedDelivery feedDelivery)
    {
        _store = store;
        _settings = settings;
        _server = server;
        _replication = replication;
        _sessions = sessions;
        _scope = scope;
        _pause = pause;
        _turns = turns;
        _moveNotices = moveNotices;
        _statistics = statistics;
        _trackingTable = trackingTable;
        _admission = admission;
        _waiting = waiting;
        _closer = closer;
        _demotedClients = demotedClients;
        _memory = memory;
        _blockedCommands = blockedCommands;
        _scripts = scripts;
        _results = results;
        _redirections = redirections;
        _memoryLimit = memoryLimit;
        _clientEviction = clientEviction;
        _crossShard = crossShard;
        _backgroundWork = backgroundWork;
        _defragmentation = defragmentation;
        _feedDelivery = feedDelivery;
    }

    /// <summary>
    /// Periodic work, about ten times a second: removes expired keys, times out pauses and blocked commands, closes idle clients and samples rates.
    /// </summary>
    public void Cron(long nowMs)
    {
        if (!_settings.PausesCron)
        {
            DoBackgroundWork(nowMs);
        }

        _crossShard.Cron();
        _demotedClients.Cron(nowMs);
        _redirections.Update(nowMs);
        _moveNotices.Cron(_scope.Cluster, nowMs);
        _trackingTable.EndCommand();
        _waiting.EndOverdue(nowMs);
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>
    /// Adjusts timeouts after the wall clock jumped forwards or backwards, so that their remaining durations are unchanged. Keys expire by the new time.
    /// </summary>
    public void ClockWasSet(long byMs)
    {
        _waiting.ClockWasSet(byMs);
        _pause.ClockWasSet(byMs);
        foreach (ClientSession session in _sessions.InAnyOrder)
        {
            session.LastInteractionMs += byMs;
            session.CreatedAtMs += byMs;
        }
    }

    /// <summary>
    /// Continues background work that was cut short to keep latency low. The engine requests this call through <see cref="IServerControl.RequestTurn"/>.
    /// </summary>
    public void ContinueWork(long nowMs)
    {
        _turns.BeginTurn();
        _backgroundWork.Continue(nowMs);
        _memoryLimit.Continue(nowMs);
        _defragmentation.Continue();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>
    /// Call after each batch of requests or other work on the engine's thread. Does a little background work if any is pending and its time budget allows.
    /// </summary>
    public void EndTurn(long nowMs)
    {
        _crossShard.EndTurn(nowMs);
        if (_feedDelivery.Continue(nowMs))
        {
            _blockedCommands.ServeAwaitedKeys(nowMs);
            _trackingTable.EndCommand();
            _waiting.ResumeReady(nowMs);
        }

        _clientEviction.Enforce();
        if (!_settings.PausesCron)
        {
            _backgroundWork.EndTurn(nowMs);
        }
    }

    /// <summary>Asks for a garbage collection when the state of clients and scripts has shrunk by half.</summary>
    private void ReportManagedSurplus()
    {
        long bytes = _sessions.Bytes + _memory.SharedOverhead;
        _managedBytesMax = Math.Max(_managedBytesMax, bytes);
        if (_managedBytesMax > (2 * bytes) + ManagedSurplusBytesMin)
        {
            _managedBytesMax = bytes;
            ManagedHeapTrimmer.NoteSurplus();
        }
    }

    private void DoBackgroundWork(long nowMs)
    {
        _backgroundWork.Cron(nowMs);
        _feedDelivery.Cron(nowMs);
        _memoryLimit.Continue(nowMs);
        _clientEviction.Cron();
        _scripts.Cron(nowMs);
        _results.Cron(nowMs);
        _defragmentation.Cron();
        _blockedCommands.ServeAwaitedKeys(nowMs);
        _statistics.RecordMemory(_memory.CountedBytes + _store.SnapshotMemory, nowMs / 1000);
        _store.ReleaseSomeIdleMemory();
        ReportManagedSurplus();
        _statistics.Commands.Sample(_statistics.CommandsProcessed, nowMs);
        _statistics.Turns.Sample(_statistics.TurnCount, nowMs);
        _statistics.TurnMicroseconds.Sample((long)_statistics.TurnTime.TotalMicroseconds, nowMs);
        ProcessCounters counters = _server.GetCounters();
        _statistics.InputBytes.Sample(counters.InputBytes, nowMs);
        _statistics.ReplicationInputBytes.Sample(_replication.InputBytes, nowMs);
        _statistics.ReplicationOutputBytes.Sample(_replication.OutputBytes, nowMs);
        _statistics.OutputBytes.Sample(counters.OutputBytes, nowMs);
        _statistics.ObservePauses(counters.CollectionPauses);
        _closer.CloseIdleClients(nowMs);
        _admission.Cron();
    }
}
