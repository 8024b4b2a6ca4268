using System.Text;
using Google.Protobuf;

namespace AkkaKv.Protocol.Records;

/// <summary>Encodes the records of <c>records.proto</c>, which carry what no Redis command can express.</summary>
/// <remarks>
/// A record is the command <c>REPLCONF capa record:PAYLOAD</c>. Redis ignores capabilities that it does not know, also in a transaction and in an append-only
/// file. So a node whose replicas may be Redis servers sends only notices this way; state needs <see cref="FeatureLevels.StreamRecords"/>.
/// </remarks>
public static class StreamRecords
{
    /// <summary>Describes a record that cannot be read, in errors and log lines.</summary>
    public const string Unreadable = "a record that is damaged, or of a kind that only a later release knows";

    private static ReadOnlySpan<byte> Prefix => "record:"u8;

    /// <summary>The command that carries a record.</summary>
    public static OwnedRequestArguments Encode(StreamRecord record) => new("REPLCONF"u8.ToArray(), "capa"u8.ToArray(), [.. Prefix, .. record.ToByteArray()]);

    /// <summary>Writes the command that carries a record. A small one needs no allocation.</summary>
    public static void Write(OutputBuffer target, StreamRecord record)
    {
        const int stackBytesMax = 1024;
        var length = Prefix.Length + record.CalculateSize();
        var capability = length <= stackBytesMax ? stackalloc byte[length] : new byte[length];
        Prefix.CopyTo(capability);
        record.WriteTo(capability[Prefix.Length..]);
        target.Write("*3\r\n$8\r\nREPLCONF\r\n$4\r\ncapa\r\n"u8);
        RequestWriter.WriteArgument(target, capability);
    }

    /// <summary>Whether a command carries a record.</summary>
    /// <param name="command">Any command.</param>
    /// <param name="record">The record; null if it is <see cref="Unreadable"/>, which the caller must report.</param>
    public static bool TryDecode(in RequestArguments command, out StreamRecord? record)
    {
        record = null;
        return command.Count == 3 && Ascii.EqualsIgnoreCase(command[0], "REPLCONF"u8) && Ascii.EqualsIgnoreCase(command[1], "capa"u8)
            && TryDecode(command[2], out record);
    }

    /// <summary>As <see cref="TryDecode(in RequestArguments, out StreamRecord)"/>, for the argument after <c>capa</c>.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> capability, out StreamRecord? record)
    {
        var isRecord = capability.StartsWith(Prefix);
        record = isRecord ? Parse(capability[Prefix.Length..]) : TextNotices.Read(capability);
        return isRecord || record is not null;
    }

    /// <summary>Parses a payload; null if it is <see cref="Unreadable"/>.</summary>
    public static StreamRecord? Parse(ReadOnlySpan<byte> payload)
    {
        try
        {
            return StreamRecord.Parser.ParseInput(payload) is { KindCase: not StreamRecord.KindOneofCase.None } record ? record : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Writes a record's command up to its payload, which the caller adds with a line end.</summary>
    internal static void WriteStart(OutputBuffer output, int payloadLength)
    {
        output.Write("*3\r\n$8\r\nREPLCONF\r\n$4\r\ncapa\r\n"u8);
        RequestWriter.WriteLength(output, Prefix.Length + payloadLength);
        output.Write(Prefix);
    }

    /// <summary>The payload of a REPLCONF that begins as <see cref="WriteStart"/> writes it; empty for any other.</summary>
    internal static ReadOnlySpan<byte> PayloadOf(scoped in RequestArguments replconf) =>
        replconf.Count == 3 && replconf[1].SequenceEqual("capa"u8) && replconf[2].StartsWith(Prefix) ? replconf[2][Prefix.Length..] : default;
}
