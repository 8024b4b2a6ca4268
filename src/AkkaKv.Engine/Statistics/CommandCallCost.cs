using System.Runtime.CompilerServices;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Statistics;

/// <summary>The run time and traffic of one command.</summary>
/// <param name="Nanoseconds">The command's run time, excluding any time spent blocked.</param>
/// <param name="RequestBytes">The size of the request; 0 if a script made it.</param>
/// <param name="ReplyBytes">The size of the reply.</param>
internal readonly record struct CommandCallCost(long Nanoseconds, long RequestBytes, long ReplyBytes)
{
    /// <summary>The bytes of a RESP length header other than its digits: the type byte and CRLF.</summary>
    private const int HeaderBytes = 3;

    private const int LineEndBytes = 2;

    /// <summary>
    /// The size in bytes of a request in RESP array encoding, even if the client sent it as an inline command or it arrived in several reads.
    /// </summary>
    public static long SizeOf(in RequestArguments request) => request.RawLength is > 0 and int length ? length : EncodedSize(request);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static long EncodedSize(in RequestArguments request)
    {
        long bytes = HeaderBytes + Digits(request.Count);
        for (int i = 0; i < request.Count; i++)
        {
            int length = request[i].Length;
            bytes += HeaderBytes + Digits(length) + LineEndBytes + (long)length;
        }

        return bytes;
    }

    private static int Digits(int number)
    {
        int digits = 1;
        for (; number >= 10; number /= 10)
        {
            digits++;
        }

        return digits;
    }
}
