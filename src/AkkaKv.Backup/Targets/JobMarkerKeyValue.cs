using System.Globalization;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// The value of the progress marker key that a restore or copy keeps in database 0 of each destination shard. The key shows operators that the job is
/// unfinished, and tells the job which of its transactions the shard applied last.
/// </summary>
/// <param name="Job">The kind of job that set the marker key: "restore" or "copy".</param>
/// <param name="Description">A description of the job's source, for operators.</param>
/// <param name="Run">A random id of the restore or copy process that writes this progress marker key on the target.</param>
internal sealed record JobMarkerKeyValue(string Job, string Description, string Run)
{
    public const string KeyPattern = "akkakv:*";
    private const string Separator = " | ";

    /// <summary>
    /// A number that grows with each transaction of the restore or copy, so that the progress marker key never has the same value for two different states of
    /// the target.
    /// </summary>
    public long Sequence { get; init; }

    /// <summary>How many progress marker keys the restore or copy has set on the target, so that a reader can detect a missing one.</summary>
    public long Marks { get; init; }

    public bool IsComplete { get; init; }

    /// <summary>Sentences that name what a copy has left out of its source; empty if there is nothing.</summary>
    public string LeftOut { get; init; } = "";

    /// <summary>
    /// For a suspended restore or copy: the position that it had reached, and the total number of keys in the destination at that time. Null if the job is not
    /// suspended.
    /// </summary>
    public (string Position, long Keys)? Suspension { get; init; }

    /// <summary>At a standby: the Unix time up to which it has the primary's writes, which INFO shows; 0 while it has no whole copy. Otherwise null.</summary>
    public long? PointMs { get; init; }

    /// <summary>At a standby: see <see cref="Standby.StandbyProgress.Describe"/>.</summary>
    public string Progress { get; init; } = "";

    public static string KeyOf(string job, int slot) =>
        string.Create(CultureInfo.InvariantCulture, $"akkakv:{(job == "copy" ? "copy-in-progress" : "restore-incomplete")}:{{{SlotHashTags.Of(slot)}}}");

    /// <summary>
    /// Parses the value of a key that marks an unfinished restore or copy. A value in an unrecognised format is treated as marking an unknown restore.
    /// </summary>
    public static JobMarkerKeyValue Parse(string text)
    {
        if (text.Split(Separator, 3) is not [_, var fields, var description])
        {
            return new JobMarkerKeyValue("restore", "", "");
        }

        var values = fields.Split(' ').Select(field => field.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1]);
        return new JobMarkerKeyValue(Text("job") ?? "restore", description, Text("run") ?? "")
        {
            Sequence = Number("sequence"),
            Marks = Number("marks"),
            IsComplete = Text("loaded") == "yes",
            Progress = Text("progress") ?? "",
            LeftOut = Uri.UnescapeDataString(Text("left-out") ?? ""),
            Suspension = Text("suspended") is { } position ? (Uri.UnescapeDataString(position), Number("keys")) : null,
        };

        string? Text(string name) => values[name].FirstOrDefault();

        long Number(string name) => long.TryParse(Text(name), CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>
    /// Builds the status of an unfinished restore or copy from the progress marker keys that it left in the destination's shards. Returns null if there are no
    /// marker keys.
    /// </summary>
    public static UnfinishedJobMarker? Summarize(IEnumerable<string> texts, IReadOnlyList<TargetShard> shards)
    {
        var marks = texts.Select(Parse).ToList();
        if (marks is not [var first, ..])
        {
            return null;
        }

        var areAllThere = marks.Count >= marks.Max(mark => mark.Marks);
        var isUnchanged = areAllThere && shards.All(shard => shard.MasterInfo.Imports)
            && first.Suspension?.Keys == shards.Sum(shard => shard.MasterInfo.Keys) - marks.Count
            && marks.All(mark => mark.Run == first.Run && mark.Suspension == first.Suspension);
        return new UnfinishedJobMarker(
            first.Job, first.Description, isUnchanged ? first.Suspension?.Position : null, areAllThere && marks.All(mark => mark.IsComplete),
            marks.MaxBy(mark => mark.LeftOut.Length)!.LeftOut);
    }

    public override string ToString()
    {
        var advice = PointMs is not null ? "This cluster is a standby. Nothing expires here until 'akkakv standby switch' or 'akkakv standby promote'."
            : Job == "copy" ? "This is the target of 'akkakv copy'. Nothing expires here until the cutover or 'akkakv copy --promote'."
            : "The data are incomplete: 'akkakv restore' is running or was interrupted. If it has ended, run it again.";
        var suspension = Suspension is var (position,
            keys) ? string.Create(CultureInfo.InvariantCulture, $" suspended={Uri.EscapeDataString(position)} keys={keys}") : "";
        var leftOut = LeftOut.Length > 0 ? $" left-out={Uri.EscapeDataString(LeftOut)}" : "";
        var standby = PointMs is null ? "" : string.Create(CultureInfo.InvariantCulture, $" point={PointMs} progress={Progress}");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{advice}{Separator}job={Job} run={Run} sequence={Sequence} marks={Marks} "
                + $"loaded={(IsComplete ? "yes" : "no")}{suspension}{standby}{leftOut}{Separator}{Description}");
    }
}
