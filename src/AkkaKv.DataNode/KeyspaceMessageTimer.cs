using AkkaKv.Engine;
using AkkaKv.Platform;

namespace AkkaKv.DataNode;

/// <summary>
/// Measures how long the keyspace takes for each message, during which all clients wait, for INFO's <c>turn_max_usec</c> and <c>eventloop_*</c>. While
/// <c>latency-monitor-threshold</c> is set it also measures each message's processor time, which costs a system call. A slow message with little processor time
/// was delayed by the machine.
/// </summary>
internal sealed class KeyspaceMessageTimer(CommandEngine engine, IClock clock, IProcess process)
{
    private long _begunAt;
    private long _processorTime;

    /// <summary>Starts timing a keyspace message, and returns the clock's time in nanoseconds.</summary>
    public long Begin()
    {
        _processorTime = engine.Settings.LatencyMonitorThresholdMs > 0 ? process.ThreadProcessorNanoseconds : 0;
        return _begunAt = clock.Nanoseconds;
    }

    /// <summary>Stops timing the keyspace message. Must be called on the thread that started the timing.</summary>
    public void End()
    {
        var statistics = engine.Statistics;
        var elapsed = clock.Since(_begunAt);
        statistics.TurnCount++;
        statistics.TurnTime += elapsed;
        if (elapsed > statistics.LongestTurn)
        {
            statistics.LongestTurn = elapsed;
        }

        if (_processorTime == 0)
        {
            return;
        }

        var used = TimeSpan.FromTicks((process.ThreadProcessorNanoseconds - _processorTime) / TimeSpan.NanosecondsPerTick);
        if (used > statistics.LongestTurnProcessorTime)
        {
            statistics.LongestTurnProcessorTime = used;
        }
    }
}
