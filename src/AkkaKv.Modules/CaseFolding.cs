using System.Buffers;
using System.Text;

namespace AkkaKv.Modules;

/// <summary>Converts text to lower case by Unicode's rules. Bytes that are not valid UTF-8 stay as they are.</summary>
internal static class CaseFolding
{
    private const int CharacterLengthMax = 4;

    // The capital I with a dot above is the only letter whose lower case is two code points. .NET's own conversion leaves it unchanged.
    private const int DottedCapitalI = 0x130;

    /// <summary>
    /// The maximum length in bytes of the lower-case form of a text of <paramref name="length"/> bytes. A few letters grow from two bytes to three when
    /// converted.
    /// </summary>
    public static int LengthMax(int length) => length + (length / 2);

    /// <summary>Converts as many whole characters of <paramref name="text"/> to lower case as fit the destination, and returns the length written.</summary>
    public static int ToLower(ReadOnlySpan<byte> text, Span<byte> destination)
    {
        OperationStatus status = Ascii.ToLower(text[..Math.Min(text.Length, destination.Length)], destination, out int length);
        if (status == OperationStatus.Done)
        {
            return length;
        }

        int position = length;
        while (position < text.Length && TryAppend(text, ref position, destination, ref length))
        {
        }

        return length;
    }

    /// <summary>
    /// Appends the lower-case form of the character at <paramref name="position"/> to the destination, and advances past the character. Returns false and
    /// changes nothing if the destination is too small.
    /// </summary>
    public static bool TryAppend(ReadOnlySpan<byte> text, ref int position, Span<byte> destination, ref int length)
    {
        Span<byte> lower = stackalloc byte[CharacterLengthMax];
        if (Rune.DecodeFromUtf8(text[position..], out Rune rune, out int read) != OperationStatus.Done)
        {
            (read, lower[0]) = (1, text[position]);
            lower = lower[..1];
        }
        else
        {
            lower = lower[..(rune.Value == DottedCapitalI ? Encoding.UTF8.GetBytes("i\u0307", lower) : Rune.ToLowerInvariant(rune).EncodeToUtf8(lower))];
        }

        if (!lower.TryCopyTo(destination[length..]))
        {
            return false;
        }

        position += read;
        length += lower.Length;
        return true;
    }
}
