using System.Buffers.Binary;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Indexes;

/// <summary>The kinds of terms in the inverted index.</summary>
internal enum TermKind : byte
{
    /// <summary>A word of any text field.</summary>
    Word,

    /// <summary>A tag of one field.</summary>
    Tag,

    /// <summary>A word's stem, if the stem differs from the word.</summary>
    Stem,

    /// <summary>A marker term: a field with INDEXMISSING is absent from the document, or will be once the field expires.</summary>
    Missing,
}

/// <summary>
/// The name of a term: its kind, its field's number (0 for words and stems), and its text. So the tags of a field are neighbours in the order of names.
/// </summary>
internal static class TermName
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

    public static TermKind KindOf(ReadOnlySpan<byte> name) => (TermKind)name[0];
}
