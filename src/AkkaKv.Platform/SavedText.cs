using System.Text;

namespace AkkaKv.Platform;

/// <summary>Undoes what editors and shells on Windows do to a text file whose bytes matter, such as one with passwords.</summary>
public static class SavedText
{
    /// <summary>Removes a byte order mark, and converts the UTF-16 that it announces. Other bytes stay as they are, even if they are not valid UTF-8.</summary>
    public static byte[] ToUtf8(byte[] text) => text switch
    {
        [0xEF, 0xBB, 0xBF, ..] => text[3..],
        [0xFF, 0xFE, ..] => Encoding.Convert(Encoding.Unicode, Encoding.UTF8, text[2..]),
        [0xFE, 0xFF, ..] => Encoding.Convert(Encoding.BigEndianUnicode, Encoding.UTF8, text[2..]),
        _ => text,
    };

    /// <summary>Reads a small file as <see cref="ToUtf8"/> does, into a string with one character for each byte.</summary>
    public static string ReadByteString(IDisk disk, string path) => Encoding.Latin1.GetString(ToUtf8(disk.ReadAllBytes(path)));
}
