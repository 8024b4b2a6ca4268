using Google.Protobuf;

namespace AkkaKv.Protocol.Records;

/// <summary>Parses protobuf messages that come from another process or a file.</summary>
public static class ProtobufInput
{
    /// <summary>Parses a message, with one kind of exception for all malformed input.</summary>
    /// <remarks>A nested length near 2^31 overflows the library's limit, which then reads past the end of the input.</remarks>
    /// <exception cref="InvalidDataException">The bytes are no such message.</exception>
    public static T ParseInput<T>(this MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : IMessage<T>
    {
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or IndexOutOfRangeException or ArgumentOutOfRangeException)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }
}
