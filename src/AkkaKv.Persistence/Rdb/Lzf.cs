using System.Runtime.CompilerServices;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Decompressor of the LZF format, in which Redis stores long strings. A control byte below 32 announces that many plus one
/// literal bytes; any other announces a copy from the output already written: three bits of length, thirteen bits of distance,
/// and a further length byte when the three bits are all set.
/// </summary>
public static class Lzf
{
    private const int LiteralLimit = 32;
    private const int LongLength = 7;
    private const int ShortestCopy = 2;

    /// <summary>
    /// The maximum LZF compression ratio: a 3-byte back-reference expands to at most 264 bytes. A declared uncompressed length above this ratio is refused
    /// before memory is allocated for it.
    /// </summary>
    public const int MaxExpansion = 88;

    /// <summary>
    /// Decompresses <paramref name="source"/> so that it fills <paramref name="destination"/> exactly. False if the source is
    /// truncated, points before the beginning of the output, or produces another length; the destination is then undefined.
    /// </summary>
    /// <remarks>The attribute keeps the runtime from profiling this loop for a thousand calls, which would slow down the loading of large values.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static bool TryDecompress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        var read = 0;
        var written = 0;
        while (read < source.Length)
        {
            var control = (int)source[read++];
            if (control < LiteralLimit)
            {
                var literals = control + 1;
                if (literals > source.Length - read || literals > destination.Length - written)
                {
                    return false;
                }

                source.Slice(read, literals).CopyTo(destination[written..]);
                read += literals;
                written += literals;
                continue;
            }

            var length = control >> 5;
            if (length == LongLength)
            {
                if (read == source.Length)
                {
                    return false;
                }

                length += source[read++];
            }

            length += ShortestCopy;
            if (read == source.Length)
            {
                return false;
            }

            var from = written - (((control & 0x1f) << 8) | source[read++]) - 1;
            if (from < 0 || length > destination.Length - written)
            {
                return false;
            }

            // An LZF back-reference may overlap its own output: if the distance is shorter than the length, the bytes repeat. Copy in non-overlapping chunks,
            // each twice as long as the one before.
            for (var end = written + length; written < end;)
            {
                var count = Math.Min(end - written, written - from);
                destination.Slice(from, count).CopyTo(destination[written..]);
                written += count;
            }
        }

        return written == destination.Length;
    }
}
