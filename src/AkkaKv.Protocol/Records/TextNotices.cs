using System.Buffers.Text;
using System.Text;

namespace AkkaKv.Protocol.Records;

/// <summary>The texts after <c>REPLCONF capa</c> that stand for three kinds of record in the archives and streams of earlier releases.</summary>
internal static class TextNotices
{
    /// <summary>Returns null for any other capability.</summary>
    public static StreamRecord? Read(ReadOnlySpan<byte> capability)
    {
        if (capability.SequenceEqual("slot-move"u8))
        {
            return new() { SlotMove = true };
        }

        if (TextAfterNumber(capability, "flush "u8, out var unixMs) is { } client)
        {
            return new() { Flush = new() { UnixMs = unixMs, Client = client.Trim() } };
        }

        return TextAfterNumber(capability, "quorum:"u8, out var epoch)?.Split(':', 3) is ["", var readmitted, var members]
            ? new() { QuorumMark = new() { Epoch = epoch, Readmitted = readmitted, Members = { members.Split(',', StringSplitOptions.RemoveEmptyEntries) } } }
            : null;
    }

    private static string? TextAfterNumber(ReadOnlySpan<byte> text, ReadOnlySpan<byte> prefix, out long number)
    {
        number = 0;
        return text.StartsWith(prefix) && Utf8Parser.TryParse(text[prefix.Length..], out number, out var digits)
            ? Encoding.UTF8.GetString(text[(prefix.Length + digits)..])
            : null;
    }
}
