using AkkaKv.Definitions.Table;
using AkkaKv.Router;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>Fails the simulation if a router's client of a shard with a quorum gets UNKNOWNOUTCOME in a case that docs/failover.md does not list.</summary>
internal sealed class UnknownOutcomeChecker(WorkloadContext context)
{
    /// <summary>A router has registered at a shard when the shard has acknowledged its writes for this long.</summary>
    private const long RegisteredAfterMs = 1_500;

    /// <summary>After such a pause between a router's acknowledged writes, the shard may have dropped its registration.</summary>
    private const long PauseMaxMs = 30_000;

    /// <summary>The router's <c>park-timeout</c>, less the drift of its clock.</summary>
    private static readonly long OutageMs = new RouterLimits().ParkTimeoutMs * 94 / 100;

    /// <summary>The first and the last write that each router has acknowledged. With shards, a hash tag stands for its shard.</summary>
    private readonly Dictionary<(string Router, string Tag), (long FirstMs, long LastMs)> _acknowledged = [];
    private readonly Dictionary<string, long> _silenceReportedAtMs = [];

    /// <summary>The number of writes at routers whose outcome had to be known.</summary>
    public long Checked { get; private set; }

    public void OnRouterStarting(string router)
    {
        foreach (var key in _acknowledged.Keys.Where(key => key.Router == router).ToArray())
        {
            _acknowledged.Remove(key);
        }
    }

    /// <summary>Notes that a master has not responded to a router for <c>park-timeout</c>. That outage may have begun before a request was sent.</summary>
    public void OnSilentMaster(string router) => _silenceReportedAtMs[router] = context.Queue.NowMs;

    public void Check(RequestResult result)
    {
        if (!context.Target.RecoversReplies || !result.Request.IsWrite
            || !context.Target.Routers.Any(router => $"{router.Host}:{router.Port}" == result.Server))
        {
            return;
        }

        var key = (result.Server, TagOf(result.Request));
        var isKnown = _acknowledged.TryGetValue(key, out var span) && result.EndedMs - span.LastMs < PauseMaxMs && !context.MayHaveLostSince(span.FirstMs);
        if (isKnown && Math.Min(span.LastMs, result.SentMs) - span.FirstMs >= RegisteredAfterMs && result.Request.Commands.All(HasOnlyRecordedEffects))
        {
            Checked++;
            if (ReplyClassifier.IsError(result.Reply, "UNKNOWNOUTCOME ") && !IsListed(result))
            {
                throw new InvariantViolation("unknown outcome", $"{result}: the manual does not list this case");
            }
        }

        if (result.Outcome == RequestOutcome.Executed)
        {
            _acknowledged[key] = (isKnown ? span.FirstMs : result.EndedMs, result.EndedMs);
        }
    }

    private static bool HasOnlyRecordedEffects(string[] command) =>
        command[0] is "WATCH" or "MULTI" or "EXEC"
        || CommandTable.Default.Find(System.Text.Encoding.ASCII.GetBytes(command[0])) is { HasRecordedResult: true } or { IsPlainRead: true };

    private bool IsListed(RequestResult result) => result.EndedMs - result.SentMs >= OutageMs
        || _silenceReportedAtMs.GetValueOrDefault(result.Server, long.MinValue) >= result.SentMs
        || result.Reply!.Text.Contains("may have taken effect at some", StringComparison.Ordinal);

    private string TagOf(WorkloadRequest request) => context.Target.HasShards
        ? request.Commands.SelectMany(command => command).FirstOrDefault(word => word.StartsWith(WorkloadContext.KeyPrefix, StringComparison.Ordinal))
            ?.Split('}')[0] ?? $"{request}"
        : "";
}
