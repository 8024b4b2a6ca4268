using System.Text;

namespace AkkaKv.Definitions.Access;

/// <summary>Converts ACL rules, names and patterns between bytes and text, with one character per byte.</summary>
internal static class AclByteStringConverter
{
    public static string Of(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>Whether the text contains white space or a zero byte, which ACL names and patterns must not.</summary>
    public static bool HasSpaces(ReadOnlySpan<char> text) => text.IndexOfAny(" \t\n\v\f\r\0") >= 0;
}
