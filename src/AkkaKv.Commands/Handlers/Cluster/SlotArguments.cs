using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>Parses hash slot numbers from a request's arguments. A method that returns false or null has already written the error reply.</summary>
internal static class SlotArguments
{
    public static bool TryRead(CommandContext context, int index, out int slot)
    {
        bool isSlot = DecimalNumber.TryParse(context.Args[index], out long number) && number is >= 0 and < KeySlot.Count;
        slot = isSlot ? (int)number : 0;
        if (!isSlot)
        {
            context.Reply.Error("ERR Invalid or out of range slot"u8);
        }

        return isSlot;
    }

    /// <summary>
    /// Parses slot ranges from argument <paramref name="first"/> to the end, then sorts and merges them. The caller has checked that the arguments come in
    /// pairs.
    /// </summary>
    public static List<SlotRange>? ReadRanges(CommandContext context, int first)
    {
        for (int i = first; i < context.Args.Count; i++)
        {
            if (!TryRead(context, i, out _))
            {
                return null;
            }
        }

        var ranges = new List<SlotRange>();
        bool[] isNamed = new bool[KeySlot.Count];
        for (int i = first; i < context.Args.Count; i += 2)
        {
            TryRead(context, i, out int start);
            TryRead(context, i + 1, out int end);
            if (start > end)
            {
                context.Reply.Error($"ERR start slot number {start} is greater than end slot number {end}");
                return null;
            }

            Span<bool> named = isNamed.AsSpan(start..(end + 1));
            if (named.Contains(true))
            {
                context.Reply.Error($"ERR Slot {start + named.IndexOf(true)} specified multiple times");
                return null;
            }

            named.Fill(true);
            ranges.Add(new SlotRange(start, end));
        }

        return SlotRange.Join(ranges);
    }

    /// <summary>Enumerates the slots of the ranges.</summary>
    public static IEnumerable<int> Each(IEnumerable<SlotRange> ranges) => ranges.SelectMany(range => Enumerable.Range(range.First, range.Count));
}
