using System.Buffers.Text;
using System.Text;

namespace AkkaKv.Persistence.Aof;

/// <summary>
/// The replication position of the data, stored in the append-only file as a line that begins with #, which other servers skip. In a shard with a quorum, such
/// a line follows each batch of commands, so that a killed node knows its offset after the restart.
/// </summary>
/// <param name="History">The replication id, 40 hexadecimal digits.</param>
/// <param name="Offset">The replication offset.</param>
/// <param name="Database">The database that the replication stream has selected.</param>
public readonly record struct AofPosition(string History, long Offset, int Database)
{
    /// <summary>The maximum length of a replication position line in the append-only file.</summary>
    public const int LineLengthMax = 96;

    private static ReadOnlySpan<byte> FullPrefix => "#PLACE:"u8;

    private static ReadOnlySpan<byte> ShortPrefix => "#AT:"u8;

    /// <summary>Writes the replication position as an annotation line and returns its length.</summary>
    /// <param name="line">The destination buffer, of at least <see cref="LineLengthMax"/> bytes.</param>
    /// <param name="isShort">Whether to omit the replication id and the database, which equal those of the previous line.</param>
    public int Write(Span<byte> line, bool isShort)
    {
        var prefix = isShort ? ShortPrefix : FullPrefix;
        prefix.CopyTo(line);
        Utf8Formatter.TryFormat(Offset, line[prefix.Length..], out var length);
        length += prefix.Length;
        if (!isShort)
        {
            line[length++] = (byte)':';
            Utf8Formatter.TryFormat(Database, line[length..], out var digits);
            length += digits;
            line[length++] = (byte)':';
            length += Encoding.ASCII.GetBytes(History, line[length..]);
        }

        "\r\n"u8.CopyTo(line[length..]);
        return length + 2;
    }

    /// <summary>Parses an annotation, including its line end. Returns false if it is not a replication position.</summary>
    /// <param name="line">The annotation line to parse.</param>
    /// <param name="before">
    /// The replication position from the previous annotation line. It supplies the replication id and database if this line has only an offset.
    /// </param>
    /// <param name="position">The parsed replication position.</param>
    public static bool TryRead(ReadOnlySpan<byte> line, AofPosition? before, out AofPosition position)
    {
        position = default;
        line = line.TrimEnd("\r\n"u8);
        if (line.StartsWith(ShortPrefix) && before is { } known && Utf8Parser.TryParse(line[ShortPrefix.Length..], out long offset, out var used)
            && used == line.Length - ShortPrefix.Length)
        {
            position = known with { Offset = offset };
            return true;
        }

        if (!line.StartsWith(FullPrefix))
        {
            return false;
        }

        var words = Encoding.ASCII.GetString(line[FullPrefix.Length..]).Split(':');
        if (words.Length != 3 || !long.TryParse(words[0], out offset) || !int.TryParse(words[1], out var database))
        {
            return false;
        }

        position = new AofPosition(words[2], offset, database);
        return true;
    }
}
