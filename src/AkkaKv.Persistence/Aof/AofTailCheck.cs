using AkkaKv.Platform;

namespace AkkaKv.Persistence.Aof;

/// <summary>
/// Finds out why the end of an incremental append-only file is unreadable. A killed process leaves a truncated file, whereas only a loss of power or damage
/// leaves zeros.
/// </summary>
/// <remarks>
/// A file that something else has shortened looks like an interrupted write. So do fsynced sectors of the last block that turn into zeros across a reboot.
/// </remarks>
public static class AofTailCheck
{
    /// <summary>
    /// Whether the file has zeros where a checksummed block should be. A block that is merely truncated may end in zeros that belong to its values.
    /// </summary>
    /// <param name="file">The increment file to examine.</param>
    /// <param name="offset">The offset at which the file's last complete block ends; less than the file's size.</param>
    /// <exception cref="IOException">The disk reported an I/O error.</exception>
    public static bool IsZeroed(IDiskFile file, long offset)
    {
        if (TornBlockDetector.IsAt(file, offset))
        {
            return true;
        }

        var size = file.Length;
        Span<byte> bytes = stackalloc byte[AofChecksum.LineLengthMax];
        if (file.Read(bytes[..1], size - 1) == 0 || bytes[0] != 0)
        {
            return false;
        }

        // Report a zeroed tail only if the unreadable part of the file starts with a checksum line or with zeros. Without a checksum line, it is unknown how
        // long the commands were meant to be.
        var rest = bytes[..file.Read(bytes, offset)];
        if (rest is not [(byte)'#' or 0, ..])
        {
            return false;
        }

        var line = rest[..(rest.IndexOf((byte)'\n') + 1)];
        return line.IsEmpty || (AofChecksum.TryRead(line, offset, out var block) && block.Length <= size - offset - line.Length);
    }
}
