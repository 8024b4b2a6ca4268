using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Statistics;

/// <summary>Records each command call exactly once in the command statistics, the command logs (such as SLOWLOG) and the hot key tracking.</summary>
/// <remarks>
/// A command that blocks on keys runs once before and once after its wait, and is recorded with the sum of both times when it replies. Redis 7.0 counts the
/// call when it blocks, and logs nothing after a timeout. Redis 8.8 counts and logs the call when the wait ends, for whatever reason.
/// </remarks>
internal sealed class CommandCallRecorder(
    ServerSettings settings, IServerControl server, RandomSequence random, ShardScope scope, ServerStatistics statistics, CommandLog slowLog)
{
    public CommandLog LargeRequests { get; } = new(settings, Setting.LargeRequestLogMaxLength);

    public CommandLog LargeReplies { get; } = new(settings, Setting.LargeReplyLogMaxLength);

    /// <summary>The hot key collection that HOTKEYS START began, running or stopped; null if there is none.</summary>
    public HotKeys? HotKeys { get; set; }

    public void StartHotKeys(HotKeysOptions options, long nowMs) => HotKeys = new HotKeys(server, random, scope, options, nowMs);

    /// <summary>
    /// Records a command call in the statistics and command logs. Used for a command that has replied, or that has blocked without waiting for keys.
    /// </summary>
    public void RecordCompletedCall(ClientSession session, CommandRow row, in RequestArguments request, in CommandCallCost cost, bool failed, long nowMs)
    {
        // The cluster's own requests would drown those of a quiet application.
        if ((row == KnownCommands.Routed && session.Router is not null) || (session.IsMember && (session.IsSentinel || session.Kind == SessionKind.Replica)))
        {
            return;
        }

        statistics.RecordCall(row, cost.Nanoseconds, failed);
        Log(session, row, request, cost, nowMs);
    }

    /// <summary>Updates the command statistics when a command blocks to wait for keys.</summary>
    public void BeganWait(BlockedOnKeys wait, long nanoseconds)
    {
        wait.Nanoseconds = nanoseconds;
        if (!settings.RepliesAsRedis8)
        {
            statistics.RecordCall(wait.Row, nanoseconds, failed: false);
        }
    }

    /// <summary>
    /// Records the statistics of a blocked command that has now replied. <paramref name="nanoseconds"/> is its execution time after the wait.
    /// </summary>
    public void EndedWait(ClientSession session, BlockedOnKeys wait, long nanoseconds, long replyBytes, bool failed, long nowMs)
    {
        RequestArguments request = wait.Request.View;
        var cost = new CommandCallCost(wait.Nanoseconds + nanoseconds, CommandCallCost.SizeOf(request), replyBytes);
        session.Traffic.ReplyBytes += replyBytes;
        if (settings.RepliesAsRedis8)
        {
            statistics.RecordCall(wait.Row, cost.Nanoseconds, failed);
        }
        else
        {
            statistics.RecordServed(wait.Row, nanoseconds, failed);
        }

        Log(session, wait.Row, request, cost, nowMs);
    }

    /// <summary>Records a blocked command whose wait was ended by a timeout or CLIENT UNBLOCK.</summary>
    public void RecordAbortedWait(ClientSession session, bool failed)
    {
        if (settings.RepliesAsRedis8 && session.Blocked is BlockedOnKeys wait)
        {
            EndedWait(session, wait, nanoseconds: 0, replyBytes: 0, failed, server.UnixTimeMicroseconds / 1000);
        }
    }

    /// <summary>Whether an amount reaches a logging threshold. The comparison is unsigned, so that a negative threshold is never reached.</summary>
    private static bool Reaches(long amount, long threshold) => (ulong)amount >= (ulong)threshold;

    private void Log(ClientSession session, CommandRow row, in RequestArguments request, in CommandCallCost cost, long nowMs)
    {
        session.Traffic.Commands++;
        if (settings.LatencyTracking)
        {
            statistics.RecordLatency(row, cost.Nanoseconds);
        }

        long microseconds = cost.Nanoseconds / 1000;
        if (Reaches(microseconds, settings.SlowLogSlowerThanMicroseconds))
        {
            slowLog.Record(row, request, session, microseconds, nowMs);
        }

        if (Reaches(cost.RequestBytes, settings.LargeRequestBytes) && cost.RequestBytes > 0)
        {
            LargeRequests.Record(row, request, session, cost.RequestBytes, nowMs);
        }

        if (Reaches(cost.ReplyBytes, settings.LargeReplyBytes))
        {
            LargeReplies.Record(row, request, session, cost.ReplyBytes, nowMs);
        }

        HotKeys?.Record(row, request, cost, nowMs);
    }
}
