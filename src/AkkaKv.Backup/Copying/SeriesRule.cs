using System.Text;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Copying;

/// <summary>The two keys of a time series' rule, in Latin-1.</summary>
internal readonly record struct SeriesRule(int Database, string Source, string Destination)
{
    public static SeriesRule Of(int database, ReadOnlySpan<byte> source, ReadOnlySpan<byte> destination) =>
        new(database, Encoding.Latin1.GetString(source), Encoding.Latin1.GetString(destination));

    /// <summary>Returns one message about rules that a copy's target does not apply, or none if there are no such rules.</summary>
    public static string[] DescribeStopped(IReadOnlyCollection<SeriesRule> rules)
    {
        if (rules.Count == 0)
        {
            return [];
        }

        var example = rules.MinBy(rule => rule.Source + rule.Destination, StringComparer.Ordinal);
        return
        [
            $"Time series have rules that stop at the target, because their keys are or were in different slots there ({rules.Count}, such as "
                + $"{Quote(example.Source)} to {Quote(example.Destination)}). Give the keys a common hash tag at the source, or add a placement rule to the "
                + "target and copy again",
        ];

        static string Quote(string key) => IncompatibleKey.Quote(Encoding.Latin1.GetBytes(key));
    }

    public int[] SlotsIn(KeyPlacement placement) =>
        [placement.SlotOf(Encoding.Latin1.GetBytes(Source)), placement.SlotOf(Encoding.Latin1.GetBytes(Destination))];

    /// <summary>Whether a server cannot apply the rule. <paramref name="placement"/> is null for a server without slots.</summary>
    public bool IsSplitBy(KeyPlacement? placement) => placement is not null && SlotsIn(placement) is [var one, var other] && one != other;
}
