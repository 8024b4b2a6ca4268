using System.Runtime.CompilerServices;
using System.Text;

namespace AkkaKv.Benchmarks.Load;

/// <summary>Counts the RESP2 replies of one connection, however they are split, and skips the content of bulk strings unread.</summary>
internal sealed class ReplyCounter
{
    private byte _type;
    private int _number;
    private int _bytesToSkip;
    private int _valuesLeft = 1;

    /// <summary>Scans the received bytes, and returns the number of replies that they complete.</summary>
    /// <exception cref="InvalidOperationException">A reply is an error, nil or an empty array: the server did not do the work that is measured.</exception>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Count(ReadOnlySpan<byte> bytes)
    {
        var (type, number, skip, values) = (_type, _number, _bytesToSkip, _valuesLeft);
        var (at, replies) = (0, 0);
        while (at < bytes.Length)
        {
            if (skip == 0)
            {
                if (type == 0)
                {
                    (type, number) = (bytes[at++], 0);
                }

                if (type is not ((byte)'+' or (byte)':' or (byte)'$' or (byte)'*'))
                {
                    throw Refusal(bytes[(at - 1)..]);
                }

                // Parse the number in the reply's header line; it is used only as a length. A minus sign needs no special case: its character code is below the
                // digits', so the length of a nil reply comes out negative.
                for (; at < bytes.Length && bytes[at] != '\n'; at++)
                {
                    if (bytes[at] != '\r')
                    {
                        number = (number * 10) + bytes[at] - '0';
                    }
                }

                if (at++ == bytes.Length)
                {
                    break;
                }

                if (type == '$')
                {
                    skip = number >= 0 ? number + 2 : throw Refusal("nil"u8);
                }
                else if (type == '*')
                {
                    values += number > 0 ? number : throw Refusal("an empty array"u8);
                }

                type = 0;
            }

            var skipped = Math.Min(skip, bytes.Length - at);
            at += skipped;
            skip -= skipped;
            if (skip == 0 && --values == 0)
            {
                (values, replies) = (1, replies + 1);
            }
        }

        (_type, _number, _bytesToSkip, _valuesLeft) = (type, number, skip, values);
        return replies;
    }

    private static InvalidOperationException Refusal(ReadOnlySpan<byte> reply) => new($"The server answered {Encoding.ASCII.GetString(reply).Split('\r')[0]}");
}
