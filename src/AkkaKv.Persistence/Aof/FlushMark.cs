using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace AkkaKv.Persistence.Aof;

/// <summary>The line <c>#FLUSH:TIME:KEYS</c>, which precedes a FLUSHALL or FLUSHDB in the append-only file. Redis and earlier releases skip it.</summary>
/// <param name="UnixMs">The time of the flush.</param>
/// <param name="Keys">The number of keys that all databases had before it.</param>
public readonly record struct FlushMark(long UnixMs, long Keys)
{
    private const long MinuteMs = 60 * 1000;
    private const long DayMs = 24 * 60 * MinuteMs;

    private static ReadOnlySpan<byte> Prefix => "#FLUSH:"u8;

    /// <summary>Parses a line, with or without its end; null if it is no such mark.</summary>
    public static FlushMark? Read(ReadOnlySpan<byte> line)
    {
        if (!line.StartsWith(Prefix) || !Utf8Parser.TryParse(line[Prefix.Length..], out long unixMs, out var digits))
        {
            return null;
        }

        return line[(Prefix.Length + digits)..] is [(byte)':', .. var rest] && Utf8Parser.TryParse(rest, out long keys, out _) ? new(unixMs, keys) : null;
    }

    /// <summary>The line with its end.</summary>
    public byte[] ToLine() => [.. Prefix, .. Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{UnixMs}:{Keys}\r\n"))];

    /// <summary>
    /// Whether the data from before this flush are worth more than those that were kept at an earlier one. They are not if the same accident goes on with
    /// the next database, or happens again before the data are back.
    /// </summary>
    public bool Replaces(FlushMark kept) => (UnixMs - kept.UnixMs) switch
    {
        < MinuteMs => Keys > kept.Keys,
        < DayMs => 2 * Keys >= kept.Keys,
        _ => true,
    };
}
