using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Reports;

namespace AkkaKv.Sentinel.Requests;

/// <summary>
/// Writes the reply to SENTINEL TIMELINE: the failovers that this sentinel ran, newest first, in the field-value format of SENTINEL MASTERS. Each stage that a
/// failover reached is listed with its time in milliseconds, counted from the old master's last reply or, for a manual failover, from the request.
/// </summary>
internal static class FailoverTimelineReply
{
    public static void Write(MasterMonitorState state, ReplyWriter reply)
    {
        reply.Array(state.Timelines.Count);
        foreach (var timeline in Enumerable.Reverse(state.Timelines))
        {
            Write(MasterReportBuilder.Of(timeline, state.Now - state.AheadOfHostMs), reply);
        }
    }

    private static void Write(FailoverReport failover, ReplyWriter reply)
    {
        reply.Map(6 + failover.Steps.Count);
        Write("epoch", failover.Epoch, reply);
        Write("from", failover.From.ToString(), reply);
        Write("to", failover.To?.ToString() ?? "", reply);
        Write("manual", failover.Manual ? "yes" : "no", reply);
        Write("outcome", failover.Outcome, reply);
        Write("began-ms-ago", failover.BeganMsAgo, reply);
        foreach (var (name, ms) in failover.Steps)
        {
            Write(name, ms, reply);
        }
    }

    private static void Write(string name, string value, ReplyWriter reply)
    {
        reply.Bulk(name);
        reply.Bulk(value);
    }

    private static void Write(string name, long value, ReplyWriter reply)
    {
        reply.Bulk(name);
        reply.BulkInteger(value);
    }
}
