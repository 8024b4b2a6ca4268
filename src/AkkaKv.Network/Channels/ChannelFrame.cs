using System.Buffers.Binary;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Channels;

internal enum ChannelFrameKind : byte
{
    Open = 1,

    /// <summary>The header is followed by so many bytes of the channel.</summary>
    Data = 2,

    /// <summary>The sender has read so many bytes, and has room for as many more.</summary>
    Credit = 3,

    /// <summary>The sender will neither send nor read any more.</summary>
    Close = 4,
}

/// <summary>The header of a frame on a connection that carries channels. <c>docs/internals/link.md</c> has the protocol.</summary>
internal readonly record struct ChannelFrame(ChannelFrameKind Kind, uint Channel, int Bytes = 0)
{
    public const int HeaderBytes = 9;

    /// <summary>How many unread bytes the end that opens a channel may have sent. A router keeps unanswered requests anyway, within its own limits.</summary>
    public const int RequestWindowBytes = 4 * 1024 * 1024;

    /// <summary>The same for the other direction. A router stops reading a channel only when it holds as much for that client already.</summary>
    public const int ReplyWindowBytes = 1024 * 1024;

    public bool IsValid => Kind switch
    {
        ChannelFrameKind.Open or ChannelFrameKind.Close => Bytes == 0,
        ChannelFrameKind.Data or ChannelFrameKind.Credit => Bytes is > 0 and <= RequestWindowBytes,
        _ => false,
    };

    public static ChannelFrame Read(ReadOnlySpan<byte> header) =>
        new((ChannelFrameKind)header[0], BinaryPrimitives.ReadUInt32LittleEndian(header[1..]), BinaryPrimitives.ReadInt32LittleEndian(header[5..]));

    public void WriteTo(OutputBuffer output)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        header[0] = (byte)Kind;
        BinaryPrimitives.WriteUInt32LittleEndian(header[1..], Channel);
        BinaryPrimitives.WriteInt32LittleEndian(header[5..], Bytes);
        output.Write(header);
    }
}
