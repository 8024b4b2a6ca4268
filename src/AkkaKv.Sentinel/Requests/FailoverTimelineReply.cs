using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// SENTINEL TIMELINE: the failovers that this sentinel ran, newest first, as fields like those of SENTINEL MASTERS. Each step's field is the milliseconds since
/// the failover began: at the old master's last reply or, for a manual failover, at the request. Steps that were not reached are left out.
/// </summary>
internal static class FailoverTimelineReply
{
    public static void Write(MasterMonitorState state, ReplyWriter reply)
    {
        reply.Array(state.Timelines.Count);
        foreach (var timeline in Enumerable.Reverse(state.Timelines))
        {
            Write(FailoverReport.Of(timeline, state.Now), reply);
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
