using System.Globalization;

namespace AkkaKv.Slots;

/// <summary>Consecutive slots that were assigned to their shard in the same map version.</summary>
/// <param name="Range">The consecutive slots of the span.</param>
/// <param name="Since">The slot map version that assigned the slots to their shard; 1 means that they never had another owner.</param>
/// <param name="IsHandedOver">Whether the slots' previous shard handed them over itself, with all their keys; see <see cref="SlotMove"/>.</param>
public readonly record struct SlotSpan(SlotRange Range, long Since, bool IsHandedOver = false)
{
    /// <summary>Parses a slot span from the text that <see cref="ToString"/> wrote.</summary>
    /// <exception cref="FormatException">The text is not a slot span.</exception>
    public static SlotSpan Parse(string text)
    {
        var parts = text.TrimEnd('!').Split('@', 2);
        return new SlotSpan(
            SlotRange.Parse(parts[0]), parts.Length == 1 ? 1 : long.Parse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture), text.EndsWith('!'));
    }

    /// <summary>
    /// Formats the slot span as <c>0-5460</c>, as <c>7-9@3</c> if the slots were assigned in slot map version 3, or as <c>7-9@3!</c> if their previous shard
    /// also handed them over with all their keys.
    /// </summary>
    public override string ToString() =>
        Since == 1 ? Range.ToString() : string.Create(CultureInfo.InvariantCulture, $"{Range}@{Since}{(IsHandedOver ? "!" : "")}");
}
