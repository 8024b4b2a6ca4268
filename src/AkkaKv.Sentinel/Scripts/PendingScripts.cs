using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Scripts;

/// <summary>Writes the reply to SENTINEL PENDING-SCRIPTS.</summary>
internal static class PendingScripts
{
    public static void Write(IReadOnlyList<ScriptJob> jobs, long now, ReplyWriter reply)
    {
        reply.Array(jobs.Count);
        foreach (var job in jobs)
        {
            reply.Map(5);
            reply.Bulk("argv");
            reply.Array(job.Arguments.Count);
            foreach (var argument in job.Arguments)
            {
                reply.Bulk(argument);
            }

            reply.Bulk("flags");
            reply.Bulk(job.IsRunning ? "running" : "scheduled");
            reply.Bulk("pid");
            reply.BulkInteger(job.ProcessId);
            reply.Bulk(job.IsRunning ? "run-time" : "run-delay");
            reply.BulkInteger(job.IsRunning ? now - (job.StartAt ?? now) : Math.Max(0, (job.StartAt ?? now) - now));
            reply.Bulk("retry-num");
            reply.BulkInteger(job.Tries);
        }
    }
}
