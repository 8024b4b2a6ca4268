using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace AkkaKv.Definitions.Table;

/// <summary>Packs a command's name into one 64-bit integer, so that looking it up needs no loop over its letters.</summary>
internal static class CommandNamePacking
{
    /// <summary>
    /// The longest command name that fits entirely into its packed 64-bit form. Two names up to this length are equal, ignoring case, if their lengths and
    /// packed forms are equal.
    /// </summary>
    public const int LosslessLengthMax = sizeof(ulong);

    private const ulong EachByte = 0x0101010101010101;

    /// <summary>Packs the first and last four bytes of a command name into one 64-bit word, with ASCII letters in lower case.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong WordOf(ReadOnlySpan<byte> name)
    {
        ulong word = name.Length switch
        {
            >= 4 => BinaryPrimitives.ReadUInt32LittleEndian(name) | ((ulong)BinaryPrimitives.ReadUInt32LittleEndian(name[^4..]) << 32),
            > 0 => name[0] | ((ulong)name[name.Length / 2] << 8) | ((ulong)name[^1] << 16),
            _ => 0,
        };

        // Find the upper-case letters in all eight bytes at once. One addition sets a byte's top bit if the byte is 'A' or above; another sets it if the byte
        // is above 'Z'.
        ulong low = word & (0x7F * EachByte);
        ulong capitals = (low + ((0x80 - 'A') * EachByte)) & ~(low + ((0x7F - 'Z') * EachByte)) & ~word & (0x80 * EachByte);
        return word | (capitals >> 2);
    }
}
