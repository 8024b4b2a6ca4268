using AkkaKv.Engine.Execution.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Platform;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// The engine's work between requests. The host calls it periodically, after each batch of requests, and whenever the engine asks for an extra call.
/// </summary>
public sealed class EngineBackgroundTasks(CommandEngine engine)
{
    private const long ManagedSurplusBytesMin = 1024 * 1024;

    private long _managedBytesMax;
    private bool _turnRequested;

    /// <summary>
    /// Periodic work, about ten times a second: removes expired keys, times out pauses and blocked commands, closes idle clients and samples rates.
    /// </summary>
    public void Cron(long nowMs)
    {
        if (!engine.Settings.PausesCron)
        {
            DoBackgroundWork(nowMs);
        }

        engine.CrossShard.Cron();
        engine.DemotedMasterClients.Cron(nowMs);
        engine.Slots.Redirections.Update(nowMs);
        engine.Slots.Notices.Cron(engine.Cluster, nowMs);
        engine.Tracking.EndCommand();
        engine.Waiting.EndOverdue(nowMs);
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>
    /// Adjusts timeouts after the wall clock jumped forwards or backwards, so that their remaining durations are unchanged. Keys expire by the new time.
    /// </summary>
    public void ClockWasSet(long byMs)
    {
        engine.Waiting.ClockWasSet(byMs);
        engine.Pause.ClockWasSet(byMs);
        foreach (ClientSession session in engine.Sessions.InAnyOrder)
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
        _turnRequested = false;
        engine.BackgroundWork.Continue(nowMs);
        engine.MemoryLimit.Continue(nowMs);
        engine.Defragmentation.Continue();
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>
    /// Call after each batch of requests or other work on the engine's thread. Does a little background work if any is pending and its time budget allows.
    /// </summary>
    public void EndTurn(long nowMs)
    {
        engine.CrossShard.EndTurn(nowMs);
        engine.ClientEviction.Enforce();
        if (!engine.Settings.PausesCron)
        {
            engine.BackgroundWork.EndTurn(nowMs);
        }
    }

    /// <summary>Asks the host to call <see cref="ContinueWork"/>. Repeated requests result in one call.</summary>
    internal void RequestTurn()
    {
        if (!_turnRequested)
        {
            _turnRequested = true;
            engine.Server.RequestTurn();
        }
    }

    /// <summary>Asks for a garbage collection when the state of clients and scripts has shrunk by half.</summary>
    private void ReportManagedSurplus()
    {
        long bytes = engine.Sessions.Bytes + MaxMemoryAccounting.SharedOverhead(engine);
        _managedBytesMax = Math.Max(_managedBytesMax, bytes);
        if (_managedBytesMax > (2 * bytes) + ManagedSurplusBytesMin)
        {
            _managedBytesMax = bytes;
            ManagedHeapTrimmer.NoteSurplus();
        }
    }

    private void DoBackgroundWork(long nowMs)
    {
        engine.BackgroundWork.Cron(nowMs);
        engine.MemoryLimit.Continue(nowMs);
        engine.ClientEviction.Cron();
        engine.Scripts.Cron(nowMs);
        engine.Results.Cron(nowMs);
        engine.Defragmentation.Cron();
        engine.ServeAwaitedKeys(nowMs);
        engine.Statistics.RecordMemory(engine.MemoryLimit.CountedBytes + engine.Store.SnapshotMemory, nowMs / 1000);
        engine.Store.ReleaseSomeIdleMemory();
        ReportManagedSurplus();
        engine.Statistics.Commands.Sample(engine.Statistics.CommandsProcessed, nowMs);
        engine.Statistics.Turns.Sample(engine.Statistics.TurnCount, nowMs);
        engine.Statistics.TurnMicroseconds.Sample((long)engine.Statistics.TurnTime.TotalMicroseconds, nowMs);
        ProcessCounters counters = engine.Server.GetCounters();
        engine.Statistics.InputBytes.Sample(counters.InputBytes, nowMs);
        engine.Statistics.ReplicationInputBytes.Sample(engine.Replication.InputBytes, nowMs);
        engine.Statistics.ReplicationOutputBytes.Sample(engine.Replication.OutputBytes, nowMs);
        engine.Statistics.OutputBytes.Sample(counters.OutputBytes, nowMs);
        engine.Statistics.ObservePauses(counters.CollectionPauses);
        engine.Closing.CloseIdleClients(nowMs);
        engine.Admission.Cron();
    }
}
