using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Modules.Suggestions;

/// <summary>One suggestion. Suggestions are ordered by <see cref="Folded"/> and then by <see cref="Text"/>, so those with a prefix lie together.</summary>
internal readonly ref struct Suggestion(ReadOnlySpan<byte> folded, ReadOnlySpan<byte> text, float score, ReadOnlySpan<byte> payload)
{
    /// <summary>The most characters of a text, as in Redis.</summary>
    public const int CharactersMax = 255;

    /// <summary>Room for any text, also in lower case.</summary>
    public const int FoldedLengthMax = TextLengthMax * 3 / 2;

    private const int TextLengthMax = 4 * CharactersMax;

    /// <summary>The text in lower case.</summary>
    public ReadOnlySpan<byte> Folded { get; } = folded;

    public ReadOnlySpan<byte> Text { get; } = text;

    public float Score { get; } = score;

    /// <summary>Empty if there is none.</summary>
    public ReadOnlySpan<byte> Payload { get; } = payload;

    /// <summary>The bytes that the suggestion takes in a page.</summary>
    public int Size => Unsafe.SizeOf<Head>() + Folded.Length + Text.Length + Payload.Length;

    /// <summary>Whether a text is neither empty nor too long.</summary>
    public static bool Allows(ReadOnlySpan<byte> text) => text.Length is > 0 and <= TextLengthMax && EditDistanceWalk.CountCharacters(text) <= CharactersMax;

    /// <summary>A suggestion whose text <see cref="Allows"/>. The buffer takes its lower case.</summary>
    public static Suggestion Of(ReadOnlySpan<byte> text, float score, ReadOnlySpan<byte> payload, Span<byte> buffer) =>
        new(buffer[..CaseFolding.ToLower(text, buffer)], text, score, payload);

    /// <summary>Reads the suggestion at the start of <paramref name="bytes"/>.</summary>
    public static Suggestion Read(ReadOnlySpan<byte> bytes)
    {
        var head = MemoryMarshal.Read<Head>(bytes);
        var folded = bytes[Unsafe.SizeOf<Head>()..];
        var text = folded[head.FoldedLength..];
        return new Suggestion(folded[..head.FoldedLength], text[..head.TextLength], head.Score, text.Slice(head.TextLength, head.PayloadLength));
    }

    public void Write(Span<byte> bytes)
    {
        MemoryMarshal.Write(bytes, new Head((ushort)Folded.Length, (ushort)Text.Length, Payload.Length, Score));
        bytes = bytes[Unsafe.SizeOf<Head>()..];
        Folded.CopyTo(bytes);
        Text.CopyTo(bytes[Folded.Length..]);
        Payload.CopyTo(bytes[(Folded.Length + Text.Length)..]);
    }

    public int CompareTo(scoped ReadOnlySpan<byte> otherFolded, scoped ReadOnlySpan<byte> otherText) =>
        Folded.SequenceCompareTo(otherFolded) is not 0 and var order ? order : Text.SequenceCompareTo(otherText);

    private readonly record struct Head(ushort FoldedLength, ushort TextLength, int PayloadLength, float Score);
}
