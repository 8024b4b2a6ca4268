using System.Buffers.Binary;
using System.Text;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Indexes;

/// <summary>The kinds of terms in the inverted index.</summary>
internal enum TermKind : byte
{
    /// <summary>A word that occurs in any of a document's TEXT fields.</summary>
    Word,

    /// <summary>A tag value in a particular TAG field.</summary>
    Tag,

    /// <summary>A word's stem, if the stem differs from the word.</summary>
    Stem,

    /// <summary>
    /// A special term that lists the documents in which a field declared with INDEXMISSING is absent, or will be absent once the field expires.
    /// </summary>
    Missing,

    /// <summary>The sound of a word in a PHONETIC field.</summary>
    Sound,
}

/// <summary>
/// Encodes a term of the inverted index as bytes: its kind, its field's number (0 for words, stems and sounds), then its text. This layout makes all tags of
/// one field sort next to each other.
/// </summary>
internal static class IndexTermEncoding
{
    public const int HeadLength = 3;
    public const int LengthMax = HeadLength + TagSplitter.TagLengthMax;

    public static ReadOnlySpan<byte> Write(TermKind kind, int field, ReadOnlySpan<byte> text, Span<byte> buffer)
    {
        buffer[0] = (byte)kind;
        BinaryPrimitives.WriteUInt16BigEndian(buffer[1..], (ushort)field);
        text.CopyTo(buffer[HeadLength..]);
        return buffer[..(HeadLength + text.Length)];
    }

    public static byte[] Of(TermKind kind, int field, ReadOnlySpan<byte> text)
    {
        byte[] name = new byte[HeadLength + text.Length];
        Write(kind, field, text, name);
        return name;
    }

    /// <summary>A term's text as Redis shows it, with one character for each byte.</summary>
    public static string Show(ReadOnlySpan<byte> name) =>
        KindOf(name) switch { TermKind.Stem => "+", TermKind.Sound => "<", _ => "" } + Encoding.Latin1.GetString(name[HeadLength..]);

    public static TermKind KindOf(ReadOnlySpan<byte> name) => (TermKind)name[0];
}
