namespace AkkaKv.Actors.Remoting;

/// <summary>An optional string at the end of a message. Earlier releases stop reading before it, so it needs no new manifest.</summary>
internal static class TrailingField
{
    /// <summary>Writes nothing for an empty string.</summary>
    public static void Write(BinaryWriter writer, string value)
    {
        if (value.Length > 0)
            writer.Write(value);
    }

    /// <summary>Returns an empty string at the end of the message.</summary>
    public static string Read(BinaryReader reader) => reader.BaseStream.Position < reader.BaseStream.Length ? reader.ReadString() : "";
}
