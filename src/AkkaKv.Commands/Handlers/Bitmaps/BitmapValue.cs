using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>Helpers for the commands that write bits.</summary>
internal static class BitmapValue
{
    /// <summary>
    /// Opens a key's value, creating or extending it to hold the bit at <paramref name="lastBit"/>. If the key is not a string, writes the error and returns
    /// false.
    /// </summary>
    /// <param name="context">The running command.</param>
    /// <param name="key">The key of the bitmap to open.</param>
    /// <param name="lastBit">The highest bit that will be written.</param>
    /// <param name="value">Receives the bitmap's bytes, to be changed in place. A write to an earlier byte must be announced to the database.</param>
    /// <param name="grown">Whether the bitmap was created or extended, which counts as a change even if no bit flips.</param>
    public static bool TryOpen(CommandContext context, ReadOnlySpan<byte> key, long lastBit, out Span<byte> value, out bool grown)
    {
        value = default;
        grown = false;
        if (!context.TryWriteString(key, out KeyValueEntry entry))
        {
            return false;
        }

        int length = entry.Exists ? entry.StringValue.Length : 0;
        int needed = Math.Max(length, (int)(lastBit >> 3) + 1);
        grown = needed > length;
        value = context.OpenString(key, needed, written: BytesOf(lastBit, bitCount: 1));
        return true;
    }

    /// <summary>The bytes that hold a range of bits.</summary>
    public static Range BytesOf(long firstBit, int bitCount) => (int)(firstBit >> 3)..(int)((firstBit + bitCount + 7) >> 3);

    /// <summary>Parses an argument as a bit offset. On failure, writes the error and returns false.</summary>
    public static bool TryParseBitOffset(this CommandContext context, int argument, int fieldBits, out long offset)
    {
        if (BitOffset.TryParse(context.Args[argument], fieldBits, context.SizeLimit(), out offset))
        {
            return true;
        }

        return context.Refuse(BitOffset.OutOfRange);
    }
}
