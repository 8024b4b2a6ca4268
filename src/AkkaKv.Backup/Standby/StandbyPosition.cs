using System.Globalization;
using AkkaKv.Backup.Archives;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Standby;

/// <summary>A restore point in the terms of the primary's replication streams, which mean the same to a follower on any machine.</summary>
/// <param name="Step">Counts the points that the standby has applied.</param>
/// <param name="TimeMs">The point's Unix time.</param>
/// <param name="Shards">The primary's shards that had slots.</param>
internal sealed record StandbyPosition(long Step, long TimeMs, IReadOnlyList<ShardStreamPosition> Shards)
{
    /// <summary>Reads the form of <see cref="ToString"/>; null if the text is no position.</summary>
    public static StandbyPosition? Parse(string text)
    {
        if (text.Split(';') is not [var step, var time, var rules, _, ..] parts || Number(step) is not { } number || Number(time) is not { } timeMs)
        {
            return null;
        }

        var placement = KeyPlacement.Parse(Uri.UnescapeDataString(rules));
        var shards = new List<ShardStreamPosition>();
        foreach (var shard in parts[3..])
        {
            if (shard.Split(':') is not [var name, var id, var at, var selected, var owned]
                || Number(at) is not { } offset || Number(selected) is not { } database || !SlotSet.TryParse(owned, out var slots))
            {
                return null;
            }

            shards.Add(new(Uri.UnescapeDataString(name), new(id, offset, (int)database), slots.In(placement)));
        }

        return new StandbyPosition(number, timeMs, shards);

        static long? Number(string word) => long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;
    }

    /// <summary>The position as one word.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Step};{TimeMs};{Uri.EscapeDataString(Shards[0].Slots.Placement.ToString())};{string.Join(';', Shards)}");
}

/// <summary>One shard's part of a <see cref="StandbyPosition"/>.</summary>
internal sealed record ShardStreamPosition(string Shard, ReplicationStreamPosition Stream, SlotSet Slots)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Uri.EscapeDataString(Shard)}:{Stream.ReplicationId}:{Stream.Offset}:{Stream.Database}:{Slots}");
}
