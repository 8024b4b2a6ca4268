using System.Buffers;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>Encodes requests as RESP arrays of bulk strings: what a client sends, and the form in which writes are propagated.</summary>
public static class RequestWriter
{
    /// <summary>Room for any length header, in bytes.</summary>
    public const int LengthBytesMax = OutputBuffer.GapSize;

    /// <summary>A request argument up to this many bytes is written together with its RESP length header and CRLF in a single buffer write.</summary>
    private const int ShortArgumentMax = 256;

    /// <summary>Begins a request of <paramref name="count"/> arguments, the command name included.</summary>
    public static void WriteHeader(IBufferWriter<byte> output, int count) => WriteLength(output, (byte)'*', count);

    /// <summary>Writes one argument of a request as a bulk string.</summary>
    public static void WriteArgument(IBufferWriter<byte> output, ReadOnlySpan<byte> argument)
    {
        if (argument.Length <= ShortArgumentMax)
        {
            Span<byte> room = output.GetSpan(OutputBuffer.GapSize + argument.Length + 2);
            int header = ReplyWriter.WriteHeader(room, (byte)'$', argument.Length);
            argument.CopyTo(room[header..]);
            "\r\n"u8.CopyTo(room[(header + argument.Length)..]);
            output.Advance(header + argument.Length + 2);
            return;
        }

        WriteLength(output, argument.Length);
        Copy(output, argument);
        output.Write("\r\n"u8);
    }

    /// <summary>Writes an argument's length header. The caller then writes the bytes and a line end.</summary>
    public static void WriteLength(IBufferWriter<byte> output, int length) => WriteLength(output, (byte)'$', length);

    /// <summary>Writes that header into a span with room for <see cref="LengthBytesMax"/> bytes, and returns its size.</summary>
    public static int WriteLength(Span<byte> target, int length) => ReplyWriter.WriteHeader(target, (byte)'$', length);

    /// <summary>Writes the decimal digits of <paramref name="argument"/> as one argument.</summary>
    public static void WriteArgument(IBufferWriter<byte> output, long argument)
    {
        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        System.Buffers.Text.Utf8Formatter.TryFormat(argument, digits, out int length);
        WriteArgument(output, digits[..length]);
    }

    /// <summary>Writes a request of text arguments, as UTF-8.</summary>
    public static void Write(IBufferWriter<byte> output, params ReadOnlySpan<string> arguments)
    {
        WriteHeader(output, arguments.Length);
        foreach (string argument in arguments)
        {
            WriteLength(output, (byte)'$', Encoding.UTF8.GetByteCount(argument));
            Encoding.UTF8.GetBytes(argument, output);
            output.Write("\r\n"u8);
        }
    }

    /// <summary>Writes a parsed request: its original bytes if available, otherwise encoded again.</summary>
    public static void Write(IBufferWriter<byte> output, in RequestArguments request)
    {
        if (!request.Raw.IsEmpty)
        {
            Copy(output, request.Raw);
            return;
        }

        WriteHeader(output, request.Count);
        for (int i = 0; i < request.Count; i++)
        {
            WriteArgument(output, request[i]);
        }
    }

    private static void Copy(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes)
    {
        if (output is OutputBuffer buffer)
        {
            // Call OutputBuffer's own Write method, which puts a large write into a separate segment.
            buffer.Write(bytes);
        }
        else
        {
            output.Write(bytes);
        }
    }

    private static void WriteLength(IBufferWriter<byte> output, byte type, long length)
    {
        output.Advance(ReplyWriter.WriteHeader(output.GetSpan(OutputBuffer.GapSize), type, length));
    }
}
