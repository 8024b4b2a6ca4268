using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>
/// Fails the simulation if a router's client of a shard with a quorum gets UNKNOWNOUTCOME in a case that docs/reference/router.md does not list.
/// </summary>
internal sealed class UnknownOutcomeChecker(WorkloadContext context)
{
    /// <summary>A shard has reached the feature level, and the routers have learnt of it, when it has acknowledged writes for this long.</summary>
    private const long RecordsAfterMs = 1_500;

    /// <summary>The first and the last write that any router has acknowledged. With shards, a hash tag stands for its shard.</summary>
    private readonly Dictionary<string, (long FirstMs, long LastMs)> _acknowledged = [];
    private readonly Dictionary<string, long> _silenceReportedAtMs = [];

    /// <summary>The number of writes at routers whose outcome had to be known.</summary>
    public long Checked { get; private set; }

    /// <summary>Whether any node has raised its feature level. A founder that keeps crashing acknowledges writes for seconds before that.</summary>
    public bool HasLevelRisen { get; set; }

    /// <summary>The router's <c>park-timeout</c>, less the drift of its clock.</summary>
    private long OutageMs => context.Target.ParkTimeoutMs * 94 / 100;

    /// <summary>Notes that a master has not responded to a router for <c>park-timeout</c>. That outage may have begun before a request was sent.</summary>
    public void OnSilentMaster(string router) => _silenceReportedAtMs[router] = context.Queue.NowMs;

    public void Check(RequestResult result)
    {
        if (!context.Target.RecoversReplies || !result.Request.IsWrite
            || !context.Target.Routers.Any(router => $"{router.Host}:{router.Port}" == result.Server))
        {
            return;
        }

        var key = TagOf(result.Request);
        var isKnown = _acknowledged.TryGetValue(key, out var span) && !context.MayHaveLostSince(span.FirstMs);
        if (isKnown && Math.Min(span.LastMs, result.SentMs) - span.FirstMs >= RecordsAfterMs && !result.Request.Commands.Any(IsListed))
        {
            Checked++;
            if (ReplyClassifier.IsError(result.Reply, "UNKNOWNOUTCOME ") && !IsListed(result))
            {
                throw new InvariantViolation("unknown outcome", $"{result}: the manual does not list this case");
            }
        }

        if (result.Outcome == RequestOutcome.Executed && HasLevelRisen)
        {
            _acknowledged[key] = (isKnown ? span.FirstMs : result.EndedMs, result.EndedMs);
        }
    }

    /// <summary>Whether the manual lists a command: a change of the catalog, administration, MIGRATE or FT.CURSOR.</summary>
    private static bool IsListed(string[] command) =>
        CommandTable.Default.FindForCall(new OwnedRequestArguments([.. command.Take(2).Select(Encoding.UTF8.GetBytes)]).View)
            is { HasRecordedResult: false } row
        && (row.ChangesCatalog || row.Has(CommandFlags.Admin) || (row.Parent ?? row).Name is "migrate" or "ft.cursor");

    private bool IsListed(RequestResult result) => result.EndedMs - result.SentMs >= OutageMs
        || _silenceReportedAtMs.GetValueOrDefault(result.Server, long.MinValue) >= result.SentMs
        || result.Reply!.Text.Contains("may have taken effect at some", StringComparison.Ordinal);

    private string TagOf(WorkloadRequest request) => context.Target.HasShards
        ? request.Commands.SelectMany(command => command).FirstOrDefault(word => word.StartsWith(WorkloadContext.KeyPrefix, StringComparison.Ordinal))
            ?.Split('}')[0] ?? $"{request}"
        : "";
}
