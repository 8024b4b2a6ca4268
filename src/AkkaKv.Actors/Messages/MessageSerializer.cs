using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using AkkaKv.Protocol.Records;
using Google.Protobuf;
using Wire = AkkaKv.Cluster.Wire;

namespace AkkaKv.Actors.Messages;

/// <summary>Serialises the messages between nodes by the schema in <c>messages.proto</c>.</summary>
/// <remarks>
/// New fields and kinds need no new version; the manifest changes only if old readers would misunderstand a message. It is never resolved as a type name.
/// The library compares each length with the bytes that are left before it allocates anything.
/// </remarks>
public sealed class MessageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <summary>The serializer's id on the wire.</summary>
    public const int Id = 7005;

    /// <summary>The manifest of every message: the version of the schema.</summary>
    public const string Version = "1";

    /// <inheritdoc/>
    public override int Identifier => Id;

    /// <summary>Serialises a message.</summary>
    public static byte[] Write(object message) => MessageEncoder.Encode(message).ToByteArray();

    /// <summary>Reads a message.</summary>
    /// <exception cref="SerializationException">It is malformed or of an unknown kind. Akka.Remote then drops it, and keeps the connection.</exception>
    public static object Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return MessageDecoder.Decode(Wire.Envelope.Parser.ParseInput(bytes));
        }
        catch (Exception e) when (e is IOException or InvalidDataException or FormatException)
        {
            throw new SerializationException(e.Message, e);
        }
    }

    /// <inheritdoc/>
    public override string Manifest(object o) => Version;

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => Write(obj);

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) =>
        manifest == Version ? Read(bytes) : throw new SerializationException($"A message has the unknown version '{manifest}'.");
}
