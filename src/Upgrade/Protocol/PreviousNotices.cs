using System.Buffers.Text;
using System.Text;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Protocol.Upgrade;

/// <summary>The texts that the previous release sends and reads after <c>REPLCONF capa</c>, in place of three kinds of record.</summary>
internal static class PreviousNotices
{
    public static byte[] Write(StreamRecord record) => Encoding.UTF8.GetBytes(record switch
    {
        { HasSlotMove: true } => "slot-move",
        { Flush: { } flush } => FormattableString.Invariant($"flush {flush.UnixMs} {flush.Client}"),
        { QuorumMark: { } mark } => FormattableString.Invariant($"quorum:{mark.Epoch}:{mark.Readmitted}:{string.Join(',', mark.Members)}"),
        _ => throw new ArgumentException($"The previous release has no form of {record.KindCase}.", nameof(record)),
    });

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
