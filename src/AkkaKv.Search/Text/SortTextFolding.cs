using System.Buffers;
using System.Collections.Frozen;
using System.Text;
using AkkaKv.Modules;

namespace AkkaKv.Search.Text;

/// <summary>Applies Unicode's full case folding, as Redis does to the values of SORTABLE fields: "Fuß" and "FUSS" both become "fuss".</summary>
internal static class SortTextFolding
{
    // Each entry is a lower-case letter and then its folded form in the Unicode Character Database. Cherokee, which folds to upper case, is left out.
    private const string Entries =
        "\u00B5\u03BC \u00DFss \u0149\u02BCn \u017Fs \u01F0j\u030C \u0345\u03B9 \u0390\u03B9\u0308\u0301 \u03B0\u03C5\u0308\u0301 "
        + "\u03C2\u03C3 \u03D0\u03B2 \u03D1\u03B8 \u03D5\u03C6 \u03D6\u03C0 \u03F0\u03BA \u03F1\u03C1 \u03F5\u03B5 \u0587\u0565\u0582 "
        + "\u1C80\u0432 \u1C81\u0434 \u1C82\u043E \u1C83\u0441 \u1C84\u0442 \u1C85\u0442 \u1C86\u044A \u1C87\u0463 \u1C88\uA64B \u1E96h\u0331 "
        + "\u1E97t\u0308 \u1E98w\u030A \u1E99y\u030A \u1E9Aa\u02BE \u1E9B\u1E61 \u1F50\u03C5\u0313 \u1F52\u03C5\u0313\u0300 "
        + "\u1F54\u03C5\u0313\u0301 \u1F56\u03C5\u0313\u0342 \u1F80\u1F00\u03B9 \u1F81\u1F01\u03B9 \u1F82\u1F02\u03B9 \u1F83\u1F03\u03B9 "
        + "\u1F84\u1F04\u03B9 \u1F85\u1F05\u03B9 \u1F86\u1F06\u03B9 \u1F87\u1F07\u03B9 \u1F90\u1F20\u03B9 \u1F91\u1F21\u03B9 "
        + "\u1F92\u1F22\u03B9 \u1F93\u1F23\u03B9 \u1F94\u1F24\u03B9 \u1F95\u1F25\u03B9 \u1F96\u1F26\u03B9 \u1F97\u1F27\u03B9 "
        + "\u1FA0\u1F60\u03B9 \u1FA1\u1F61\u03B9 \u1FA2\u1F62\u03B9 \u1FA3\u1F63\u03B9 \u1FA4\u1F64\u03B9 \u1FA5\u1F65\u03B9 "
        + "\u1FA6\u1F66\u03B9 \u1FA7\u1F67\u03B9 \u1FB2\u1F70\u03B9 \u1FB3\u03B1\u03B9 \u1FB4\u03AC\u03B9 \u1FB6\u03B1\u0342 "
        + "\u1FB7\u03B1\u0342\u03B9 \u1FBE\u03B9 \u1FC2\u1F74\u03B9 \u1FC3\u03B7\u03B9 \u1FC4\u03AE\u03B9 \u1FC6\u03B7\u0342 "
        + "\u1FC7\u03B7\u0342\u03B9 \u1FD2\u03B9\u0308\u0300 \u1FD3\u03B9\u0308\u0301 \u1FD6\u03B9\u0342 \u1FD7\u03B9\u0308\u0342 "
        + "\u1FE2\u03C5\u0308\u0300 \u1FE3\u03C5\u0308\u0301 \u1FE4\u03C1\u0313 \u1FE6\u03C5\u0342 \u1FE7\u03C5\u0308\u0342 "
        + "\u1FF2\u1F7C\u03B9 \u1FF3\u03C9\u03B9 \u1FF4\u03CE\u03B9 \u1FF6\u03C9\u0342 \u1FF7\u03C9\u0342\u03B9 \uFB00ff \uFB01fi \uFB02fl "
        + "\uFB03ffi \uFB04ffl \uFB05st \uFB06st \uFB13\u0574\u0576 \uFB14\u0574\u0565 \uFB15\u0574\u056B \uFB16\u057E\u0576 "
        + "\uFB17\u0574\u056D ";

    private static readonly FrozenDictionary<int, byte[]> Folded =
        Entries.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToFrozenDictionary(entry => (int)entry[0], entry => Encoding.UTF8.GetBytes(entry[1..]));

    /// <summary>The maximum length of the folded text. A letter of two bytes can become three such letters.</summary>
    public static int LengthMax(ReadOnlySpan<byte> text) => Ascii.IsValid(text) ? text.Length : 3 * text.Length;

    /// <summary>Writes the folded text to a destination of <see cref="LengthMax"/> bytes, and returns its length.</summary>
    public static int Fold(ReadOnlySpan<byte> text, Span<byte> destination)
    {
        Ascii.ToLower(text, destination, out int length);
        int position = length;
        for (int start = length; position < text.Length && CaseFolding.TryAppend(text, ref position, destination, ref length); start = length)
        {
            if (Rune.DecodeFromUtf8(destination[start..length], out Rune lower, out _) == OperationStatus.Done
                && Folded.TryGetValue(lower.Value, out byte[]? folded))
            {
                folded.CopyTo(destination[start..]);
                length = start + folded.Length;
            }
        }

        return length;
    }

    /// <summary>A folded copy of <paramref name="text"/>.</summary>
    public static byte[] Fold(ReadOnlySpan<byte> text)
    {
        byte[] folded = new byte[LengthMax(text)];
        Array.Resize(ref folded, Fold(text, folded));
        return folded;
    }
}
