namespace AkkaKv.Actors.Remoting;

/// <summary>An optional string at the end of a message. Earlier releases stop reading before it, so it needs no new manifest.</summary>
internal static class TrailingField
{
    /// <summary>Writes nothing for an empty string.</summary>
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

    /// <summary>Returns an empty string at the end of the message.</summary>
    public static string Read(BinaryReader reader) => reader.BaseStream.Position < reader.BaseStream.Length ? reader.ReadString() : "";
}
