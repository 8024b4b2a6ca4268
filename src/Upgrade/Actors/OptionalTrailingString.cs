namespace AkkaKv.Actors.Upgrade;

/// <summary>
/// An optional string at the end of a message between nodes. Earlier releases ignore the extra bytes, so adding one needs no new Akka serializer manifest.
/// </summary>
internal static class OptionalTrailingString
{
    /// <summary>Writes an optional string at the end of a message, or nothing if the string is empty.</summary>
    public static void Write(BinaryWriter writer, string value)
    {
        if (value.Length > 0)
        {
            writer.Write(value);
        }
    }

    /// <summary>Writes two optional strings. The first is omitted only if both are empty.</summary>
    public static void Write(BinaryWriter writer, string first, string second)
    {
        if (first.Length > 0 || second.Length > 0)
        {
            writer.Write(first);
        }

        Write(writer, second);
    }

    /// <summary>Reads an optional trailing string; returns an empty string if the message has ended.</summary>
    public static string Read(BinaryReader reader) => reader.BaseStream.Position < reader.BaseStream.Length ? reader.ReadString() : "";
}
