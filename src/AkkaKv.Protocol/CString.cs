namespace AkkaKv.Protocol;

/// <summary>Redis passes some arguments and replies to functions of C, for which a text ends at its first zero byte.</summary>
public static class CString
{
    /// <summary>The text before its first zero byte; all of it if there is none.</summary>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> text) => text.IndexOf((byte)0) is >= 0 and var end ? text[..end] : text;
}
