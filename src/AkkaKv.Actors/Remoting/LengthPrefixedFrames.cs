using System.Buffers.Binary;

namespace AkkaKv.Actors.Remoting;

/// <summary>The framing of messages between nodes: a four-byte little-endian length, then the payload.</summary>
internal static class LengthPrefixedFrames
{
    /// <summary>Size of the length prefix in bytes.</summary>
    public const int HeaderLength = 4;

    /// <summary>Writes one length-prefixed frame to the stream.</summary>
    public static ValueTask WriteAsync(Stream stream, ReadOnlySpan<byte> frame, CancellationToken cancellation)
    {
        var bytes = new byte[HeaderLength + frame.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, frame.Length);
        frame.CopyTo(bytes.AsSpan(HeaderLength));
        return stream.WriteAsync(bytes, cancellation);
    }

    /// <summary>Reads exactly one frame. Its length is checked before memory is allocated.</summary>
    /// <exception cref="EndOfStreamException">The other side has closed the connection.</exception>
    /// <exception cref="InvalidDataException">The frame is longer than <paramref name="lengthMax"/>, or empty.</exception>
    public static async Task<byte[]> ReadAsync(Stream stream, int lengthMax, CancellationToken cancellation)
    {
        var header = new byte[HeaderLength];
        await stream.ReadExactlyAsync(header, cancellation).ConfigureAwait(false);
        var frame = new byte[LengthOf(header, lengthMax)];
        await stream.ReadExactlyAsync(frame, cancellation).ConfigureAwait(false);
        return frame;
    }

    /// <summary>The payload length in a frame header.</summary>
    /// <exception cref="InvalidDataException">The frame's length is 0 or more than <paramref name="lengthMax"/>.</exception>
    public static int LengthOf(ReadOnlySpan<byte> header, int lengthMax)
    {
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        return length > 0 && length <= lengthMax
            ? (int)length
            : throw new InvalidDataException($"a frame of {length} bytes, where at most {lengthMax} are allowed");
    }
}
