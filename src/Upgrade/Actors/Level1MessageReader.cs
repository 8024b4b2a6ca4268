using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace AkkaKv.Actors.Upgrade;

/// <summary>Reads what e796840 sends while it knows no feature level. That release always reads the schema, so these layouts are never written.</summary>
/// <remarks>
/// Its routers send them after each start, and its other processes with an empty directory, until a sentinel answers their announcement. A cluster that has no
/// id, such as sentinels that watch Redis servers, sends them for good. That cluster has no shards, so the messages about shards are not read.
/// Fields are in declaration order, integers little-endian, and strings UTF-8 with a 7-bit encoded length.
/// </remarks>
public abstract class Level1MessageReader(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <inheritdoc/>
    public override string Manifest(object o) => throw new NotSupportedException("No type is bound to this serializer.");

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => throw new NotSupportedException("No type is bound to this serializer.");

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes, writable: false));
        return Read(reader, manifest) ?? throw new SerializationException(
            $"The message '{manifest}' is from a process at feature level 1. If that lasts, finish the upgrade to 1.0.0 (e796840) first.");
    }

    /// <summary>Reads a string at the end of a message, where an empty one is left out.</summary>
    protected static string ReadTrailingString(BinaryReader reader) => reader.BaseStream.Position < reader.BaseStream.Length ? reader.ReadString() : "";

    /// <summary>Reads a message; null if the manifest is unknown.</summary>
    protected abstract object? Read(BinaryReader reader, string manifest);
}
