using AkkaKv.Node.Operations;

namespace AkkaKv.Node.Health;

/// <summary>The failovers and events of all sentinels, newest first.</summary>
internal static class FailoverHistory
{
    /// <summary>The outcome of a failover that has succeeded.</summary>
    public const string Switched = "switched";

    private const int EntriesMax = 100;

    /// <summary>Identical events within this time count as one event reported by several sentinels.</summary>
    private const long SameEventMs = 2_000;

    /// <summary>An automatic attempt to replace a master counts as part of a failover that replaces the same master within this time.</summary>
    private const long SameFailoverMs = 30_000;

    /// <summary>
    /// Lists the failovers. All failed attempts of a shard are merged into one entry, except those that were part of a successful failover.
    /// </summary>
    public static FailoverStatus[] Failovers(HealthCheckInput facts)
    {
        var attempts =
            from view in facts.Views
            from master in view.Masters
            from one in master.Failovers
            select new FailoverStatus(master.Name, one.From, one.To, one.IsManual, one.Outcome, one.Epoch, Ago(facts, view, one.AtUnixMs), 1, one.Steps);
        var successes = attempts.Where(one => one.Outcome == Switched).ToLookup(one => one.Shard);
        return
        [
            .. attempts.Where(one => one.Outcome == Switched || !successes[one.Shard].Any(success => IsPartOf(one, success)))
                .GroupBy(one => (one.Shard, one.Outcome == Switched ? one.Epoch : -1))
                .Select(like => like.MaxBy(one => one.Epoch)! with { Count = like.Count() })
                .OrderBy(one => one.AgoMs).ThenByDescending(one => one.Epoch).Take(EntriesMax),
        ];
    }

    public static PublishedSentinelEvent[] Events(HealthCheckInput facts)
    {
        var kept = new List<PublishedSentinelEvent>();
        var all = facts.Views.SelectMany(
            view => Enumerable.Reverse(view.Events).Select(one => new PublishedSentinelEvent(Ago(facts, view, one.AtUnixMs), one.Name, one.Text)));
        foreach (var one in all.OrderBy(one => one.AgoMs))
        {
            if (kept.Count < EntriesMax && !kept.Exists(later => later.Name == one.Name && later.Text == one.Text && one.AgoMs - later.AgoMs < SameEventMs))
            {
                kept.Add(one);
            }
        }

        return [.. kept];
    }

    /// <summary>Whether a failed attempt lost the election that a successful failover won, or came shortly before it, as after a split vote.</summary>
    private static bool IsPartOf(FailoverStatus attempt, FailoverStatus success) => attempt.From == success.From
        && (attempt.Epoch == success.Epoch || (attempt.Epoch < success.Epoch && !attempt.Manual && attempt.AgoMs - success.AgoMs < SameFailoverMs));

    /// <summary>
    /// The age of a sentinel's event in milliseconds. It is measured against that sentinel's clock if the sentinel reported its current time.
    /// </summary>
    private static long Ago(HealthCheckInput facts, SentinelOutlook view, long atUnixMs) =>
        Math.Max(0, (view.NowUnixMs > 0 ? view.NowUnixMs : facts.NowUnixMs) - atUnixMs);
}
