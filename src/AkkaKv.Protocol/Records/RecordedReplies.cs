using System.Numerics;

namespace AkkaKv.Protocol.Records;

/// <summary>
/// The encoding of the replies to consecutive requests: each is preceded by its length as a varint. The length 0 stands for a request that may have been
/// executed, but whose reply was not kept.
/// </summary>
public static class RecordedReplies
{
    /// <summary>The longest reply that is kept, in bytes.</summary>
    public const int ReplyBytesMax = 2 * 1024 * 1024;

    private const int VarintBytesMax = 5;

    /// <summary>The size of a length in bytes.</summary>
    public static int SizeOfLength(int length) => (BitOperations.Log2((uint)length) / 7) + 1;

    /// <summary>Writes a length, and returns its size in bytes.</summary>
    public static int WriteLength(Span<byte> target, int length)
    {
        var size = 0;
        for (; length >= 0x80; length >>= 7)
        {
            target[size++] = (byte)(length | 0x80);
        }

        target[size] = (byte)length;
        return size + 1;
    }

    /// <summary>Removes the first reply from <paramref name="rest"/>. Returns false, and removes nothing, at the end or at damaged bytes.</summary>
    public static bool TryTake(scoped ref ReadOnlySpan<byte> rest, out ReadOnlySpan<byte> reply)
    {
        reply = default;
        var length = 0L;
        for (var size = 1; size <= Math.Min(VarintBytesMax, rest.Length); size++)
        {
            length |= (long)(rest[size - 1] & 0x7f) << (7 * (size - 1));
            if (rest[size - 1] >= 0x80)
            {
                continue;
            }

            if (length > rest.Length - size)
            {
                return false;
            }

            reply = rest.Slice(size, (int)length);
            rest = rest[(size + (int)length)..];
            return true;
        }

        return false;
    }

    /// <summary>The number of replies; -1 if the bytes are damaged.</summary>
    public static int Count(ReadOnlySpan<byte> replies)
    {
        var count = 0;
        while (TryTake(ref replies, out _))
        {
            count++;
        }

        return replies.IsEmpty ? count : -1;
    }
}
