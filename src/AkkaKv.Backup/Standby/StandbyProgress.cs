using System.Globalization;
using AkkaKv.Backup.Targets;

namespace AkkaKv.Backup.Standby;

/// <summary>How far a standby has got. Each transaction stores this in its shard's marker key, so the record is exactly as durable as the data.</summary>
/// <remarks>
/// A step takes the standby from one point to the next. Its commands come from the primary's logs in a fixed order, so they have the same numbers for every
/// follower. A marker names both points, and how many of the commands its own slots have. A follower that takes over repeats the step without those.
/// The end of a step is written to every shard before the next one begins, so markers that are further apart show that a shard has lost writes.
/// </remarks>
/// <param name="generation">The standby's generation.</param>
internal sealed class StandbyProgress(long generation)
{
    /// <summary>For the slots of the present step: the number of the first command that they may lack.</summary>
    private readonly List<(SlotSet Slots, long Commands)> _applied = [];
    private (SlotSet Slots, long Commands)[] _inherited = [];
    private long _commands;

    public long Generation => generation;

    /// <summary>The last point that all shards have; null if there is none.</summary>
    public StandbyPosition? At { get; private set; }

    /// <summary>The point that is being applied; null between two steps.</summary>
    public StandbyPosition? Next { get; private set; }

    /// <summary>Whether another follower could go on from the markers.</summary>
    public bool IsResumable { get; private set; }

    /// <summary>Whether the standby has exactly the data of <see cref="At"/>.</summary>
    public bool IsWhole => IsResumable && Next is null;

    /// <summary>Takes over from the markers of an earlier follower. Returns false, and changes nothing, if they do not tell what the standby has.</summary>
    public bool TryInherit(IEnumerable<JobMarkerKeyValue> markers)
    {
        var records = markers.Select(marker => Parse(marker.Progress)).ToList();
        if (records.Count == 0 || records.Contains(null))
        {
            return false;
        }

        var at = records.Select(record => record!.At).MinBy(position => position.Step)!;
        var (applied, next) = (new List<(SlotSet Slots, long Commands)>(), default(StandbyPosition));
        foreach (var record in records.OfType<MarkerRecord>())
        {
            var isAhead = record.At.Step > at.Step;
            if (isAhead && (record.At.Step > at.Step + 1 || record.Next is not null))
            {
                return false;
            }

            next ??= isAhead ? record.At : record.Next;
            applied.AddRange(record.Applied.Select(part => (part.Slots, isAhead ? long.MaxValue : part.Commands)));
        }

        if (!new SlotSet(applied.SelectMany(part => part.Slots.Ranges)).IsAll)
        {
            return false;
        }

        Reach(at);
        (Next, _inherited) = (next, [.. applied.Where(part => part.Commands > 0)]);
        _applied.AddRange(_inherited);
        return true;
    }

    /// <summary>Begins where a switch has left the cluster. Returns false, and changes nothing, if a marker of this generation has gone beyond that.</summary>
    public bool TryBegin(StandbyPosition start, IEnumerable<JobMarkerKeyValue> markers)
    {
        if (!markers.All(marker => Parse(marker.Progress) is { Next: null } record && record.At.Step == start.Step))
        {
            return false;
        }

        Reach(start);
        return true;
    }

    public void Begin(StandbyPosition next) => Next = next;

    /// <summary>Records that all shards have exactly a point's data.</summary>
    public void Reach(StandbyPosition at)
    {
        (At, Next, IsResumable, _inherited, _commands) = (at, null, true, [], 0);
        _applied.Clear();
    }

    /// <summary>Called before a write that has no number in the step, or after a loss. Until the step ends, another follower would have to copy all.</summary>
    public void Invalidate() => IsResumable = false;

    /// <summary>Numbers a batch's commands, and marks those that an earlier follower has applied. Returns the number after the last one.</summary>
    public long Number(CommandBatch batch)
    {
        foreach (var (slots, commands) in _inherited)
        {
            for (var index = 0; index < batch.Count && _commands + index < commands; index++)
            {
                batch[index].IsApplied |= slots.Has(batch.SlotsOf(index)[0]);
            }
        }

        return _commands += batch.Count;
    }

    /// <summary>Records that some slots have all of their commands before the given number.</summary>
    public void NoteApplied(SlotSet slots, long commands)
    {
        _applied.RemoveAll(part => part.Commands <= commands && part.Slots.Equals(slots));
        _applied.Add((slots, commands));
    }

    /// <summary>What a shard's marker says in a transaction that gives its slots the commands before the given number. Empty if nothing is certain.</summary>
    public string Describe(SlotSet slots, long commands)
    {
        var parts = _applied.Where(part => part.Commands > commands).Select(part => (Slots: part.Slots.Intersect(slots), part.Commands))
            .Where(part => !part.Slots.IsEmpty).Append((Slots: slots, Commands: commands))
            .Select(part => string.Create(CultureInfo.InvariantCulture, $"{part.Slots}:{part.Commands}"));
        return IsResumable ? $"{At}>{Next}>{string.Join(';', parts)}" : "";
    }

    private static MarkerRecord? Parse(string text)
    {
        if (text.Split('>') is not [var first, var second, var parts] || StandbyPosition.Parse(first) is not { } at)
        {
            return null;
        }

        var record = new MarkerRecord(at, StandbyPosition.Parse(second), []);
        foreach (var part in parts.Split(';'))
        {
            if (part.Split(':') is not [var ranges, var number] || !SlotSet.TryParse(ranges, out var slots)
                || !long.TryParse(number, CultureInfo.InvariantCulture, out var commands))
            {
                return null;
            }

            record.Applied.Add((slots, commands));
        }

        return record;
    }

    private sealed record MarkerRecord(StandbyPosition At, StandbyPosition? Next, List<(SlotSet Slots, long Commands)> Applied);
}
