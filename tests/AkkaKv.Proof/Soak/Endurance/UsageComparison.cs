using System.Text;
using AkkaKv.Proof.Checkers;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>Compares what the members use at rest at the end with what they used after the warm-up. Using less is no fault.</summary>
/// <remarks>
/// A process that has run throughout in the same role is compared with itself. Any other is compared with the highest figure that a member had in its present
/// role, because each copy and each vote has a cost, and a young process needs less than a warm one.
/// If no member had that role, it is compared with itself too.
/// </remarks>
internal sealed class UsageComparison(IReadOnlyList<MemberUsage> early, IReadOnlyList<MemberUsage> late)
{
    /// <summary>A fifth.</summary>
    public const double GrowthMax = 1.2;

    private static readonly (string Name, Func<MemberUsage, double> Of)[] Figures =
    [
        ("resident memory, MB", usage => usage.ResidentMb),
        ("threads", usage => usage.Threads),
        ("descriptors", usage => usage.Descriptors),
        ("disk use, MB", usage => usage.DiskMb),
        ("idle processor time, ms/s", usage => usage.ProcessorMsPerSecond),
    ];

    /// <summary>A violation for each figure that has grown by more than a fifth, and one if no process could have shown a leak.</summary>
    public IEnumerable<ConsistencyViolation> Violations()
    {
        if (!late.Any(usage => usage.Role.Copies > 0 && early.Any(before => before.ProcessId == usage.ProcessId)))
        {
            yield return new ConsistencyViolation("growth", "", "no process with data has run from the first measurement to the last");
        }

        foreach (MemberUsage usage in late)
        {
            foreach ((string name, Func<MemberUsage, double> figure) in Figures)
            {
                if (figure(usage) > GrowthMax * Reference(usage, figure))
                {
                    yield return new ConsistencyViolation("growth", usage.Member, $"{name}: {Change(usage, figure)}");
                }
            }
        }
    }

    /// <summary>The comparison as a table in Markdown.</summary>
    public override string ToString()
    {
        string[] columns = ["member", "role", "age, minutes", "compared with", .. Figures.Select(figure => figure.Name)];
        var text = new StringBuilder($"| {string.Join(" | ", columns)} |\n|{string.Concat(columns.Select(_ => "---|"))}\n");
        foreach (MemberUsage usage in late)
        {
            string references = IsUnchanged(usage) ? "the same process" : string.Join(", ", References(usage).Select(reference => reference.Member));
            string changes = string.Join(" | ", Figures.Select(figure => Change(usage, figure.Of)));
            text.Append($"| {usage.Member} | {usage.Role} | {usage.Age.TotalMinutes:0} | {references} | {changes} |\n");
        }

        return text.ToString();
    }

    private bool IsUnchanged(MemberUsage usage) =>
        early.Any(before => (before.Member, before.ProcessId, before.Role) == (usage.Member, usage.ProcessId, usage.Role));

    private IEnumerable<MemberUsage> References(MemberUsage usage)
    {
        MemberUsage itself = early.Single(before => before.Member == usage.Member);
        return IsUnchanged(usage) ? [itself] : early.Where(before => before.Role == usage.Role).DefaultIfEmpty(itself);
    }

    private double Reference(MemberUsage usage, Func<MemberUsage, double> figure) => References(usage).Max(figure);

    private string Change(MemberUsage usage, Func<MemberUsage, double> figure)
    {
        (double before, double after) = (Reference(usage, figure), figure(usage));
        return $"{before:0.#} → {after:0.#} ({100 * ((after / before) - 1):+0;-0;0} %)";
    }
}
