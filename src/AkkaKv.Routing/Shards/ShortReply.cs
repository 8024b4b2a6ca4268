using AkkaKv.Protocol;

namespace AkkaKv.Routing.Shards;

/// <summary>A reply that a router passes on without a thought: one line or one short string, and no error.</summary>
internal static class ShortReply
{
    /// <summary>Strings of 10,000 bytes and more are not short.</summary>
    private const int DigitsMax = 4;

    private const int LineMax = 64;

    /// <summary>The length of the one that <paramref name="bytes"/> begin with; 0: it is something else, or not whole. Then it is for a <see cref="ReplyScanner"/>, which also knows what is no reply at all.</summary>
    public static int LengthAt(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [(byte)'$', (byte)'-', (byte)'1', (byte)'\r', (byte)'\n', ..] => 5,
        [(byte)'$', ..] => LengthOfString(bytes),
        [(byte)'+' or (byte)':' or (byte)'_' or (byte)',', ..] => bytes.IndexOf((byte)'\n') is > 1 and < LineMax and var end ? end + 1 : 0,
        _ => 0,
    };

    private static int LengthOfString(ReadOnlySpan<byte> bytes)
    {
        var (end, length) = (1, 0);
        for (; end <= DigitsMax && end < bytes.Length && char.IsAsciiDigit((char)bytes[end]); end++)
            length = (length * 10) + (bytes[end] - '0');
        var whole = end + 2 + length + 2;
        return end > 1 && whole <= bytes.Length && bytes[end] == '\r' ? whole : 0;
    }
}
