using AkkaKv.Commands.Host;
using AkkaKv.Commands.Sessions;

namespace AkkaKv.Commands.Execution;

/// <summary>The work that the host has the engine do between requests: regularly, at the end of each turn, and in the extra turns that the engine asks for.</summary>
public sealed class Housekeeping(CommandEngine engine)
{
    private bool _turnRequested;

    /// <summary>
    /// What has to be done regularly, about ten times a second: removes expired keys, ends pauses and waits whose time is over, closes idle clients, measures rates.
    /// </summary>
    public void Cron(long nowMs)
    {
        if (!engine.Settings.PausesCron)
        {
            DoUpkeep(nowMs);
        }

        engine.FormerClients.Cron(nowMs);
        engine.Slots.Redirections.Look(nowMs);
        engine.Slots.Notices.Cron(engine.Cluster, nowMs);
        engine.Tracking.EndCommand();
        engine.Waiting.EndOverdue(nowMs);
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>
    /// The wall clock was set, forwards or backwards: what waits for a time to pass, and not for a date, goes on as if it had not been. Keys expire by the new time.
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

    /// <summary>Carries on with work that was left over so that nobody had to wait for it; the engine asks for it by <see cref="IServerControl.RequestTurn"/>.</summary>
    public void ContinueWork(long nowMs)
    {
        _turnRequested = false;
        engine.Upkeep.Continue(nowMs);
        engine.MemoryLimit.Continue(nowMs);
        engine.Defragmentation.Continue();
    }

    /// <summary>
    /// To be called between requests, at the end of each turn of the host's: does a little of the work that must keep pace with the requests, if there is some and its share of the time allows.
    /// </summary>
    public void EndTurn(long nowMs)
    {
        engine.ClientEviction.Keep();
        if (!engine.Settings.PausesCron)
        {
            engine.Upkeep.EndTurn(nowMs);
        }
    }

    /// <summary>Work is left over: the host shall call <see cref="ContinueWork"/>, once for all who ask.</summary>
    internal void RequestTurn()
    {
        if (!_turnRequested)
        {
            _turnRequested = true;
            engine.Server.RequestTurn();
        }
    }

    private void DoUpkeep(long nowMs)
    {
        engine.Upkeep.Cron(nowMs);
        engine.MemoryLimit.Continue(nowMs);
        engine.ClientEviction.Cron();
        engine.Defragmentation.Cron();
        engine.ServeAwaitedKeys(nowMs);
        engine.Statistics.RecordMemory(engine.MemoryLimit.CountedBytes + engine.Store.SnapshotMemory, nowMs / 1000);
        engine.Store.ReleaseSomeIdleMemory();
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
    }
}
