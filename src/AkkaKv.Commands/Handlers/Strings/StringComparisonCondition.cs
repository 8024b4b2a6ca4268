using System.Buffers;
using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>IFEQ, IFNE, IFDEQ and IFDNE of SET and DELEX: comparisons with a string's value or with its digest.</summary>
/// <remarks>SET with GET and a digest of the wrong length gets one error. Redis sends two replies.</remarks>
internal static class StringComparisonCondition
{
    /// <summary>The length of a digest: the 64 bits of XXH3 in hexadecimal.</summary>
    public const int DigestLength = 16;

    /// <summary>Writes a value's hexadecimal digest into <paramref name="digest"/>, which has <see cref="DigestLength"/> bytes.</summary>
    public static void WriteDigest(ReadOnlySpan<byte> value, Span<byte> digest) =>
        Utf8Formatter.TryFormat(XxHash3.HashToUInt64(value), digest, out _, new StandardFormat('x', DigestLength));

    /// <summary>
    /// Evaluates the IFEQ, IFNE, IFDEQ or IFDNE condition in <paramref name="flags"/> against a string value. If a digest argument has the wrong length, writes
    /// an error reply and returns false.
    /// </summary>
    public static bool TryTest(CommandContext context, SetAndGetExFlags flags, ReadOnlySpan<byte> argument, ReadOnlySpan<byte> value, out bool holds)
    {
        holds = false;
        if ((flags & (SetAndGetExFlags.IfEqual | SetAndGetExFlags.IfNotEqual)) != 0)
        {
            holds = value.SequenceEqual(argument) == ((flags & SetAndGetExFlags.IfEqual) != 0);
            return true;
        }

        if (argument.Length != DigestLength)
        {
            return context.Refuse("ERR must be exactly 16 hexadecimal characters"u8);
        }

        Span<byte> digest = stackalloc byte[DigestLength];
        WriteDigest(value, digest);
        holds = Ascii.EqualsIgnoreCase(digest, argument) == ((flags & SetAndGetExFlags.IfDigestEqual) != 0);
        return true;
    }
}
