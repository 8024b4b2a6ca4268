using System.Buffers.Binary;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Persistence.Upgrade;

/// <summary>The form in which the previous release moves <see cref="KeyAttributes"/>: as the argument of a PING.</summary>
/// <remarks>
/// After the signature, each entry has a kind byte and the key. A key's entry continues with its flags and access clock (2 and 4 bytes), and a consumer's with
/// the group, the consumer and the time (8 bytes). Names follow a length of 4 bytes; numbers are little-endian.
/// </remarks>
public static class PreviousKeyAttributes
{
    private const byte KeyEntry = 1;
    private const byte ConsumerEntry = 2;

    private static ReadOnlySpan<byte> Signature => "akkakv-key-attributes-1\n"u8;

    /// <summary>Whether the argument of a PING is a batch of attributes.</summary>
    public static bool IsBatch(ReadOnlySpan<byte> argument) => argument.StartsWith(Signature);

    /// <summary>Reads a batch; null if it is malformed.</summary>
    public static KeyAttributes? Read(ReadOnlySpan<byte> batch)
    {
        var attributes = new KeyAttributes();
        using var keys = new MemoryStream();
        for (var rest = batch[Signature.Length..]; TryTake(ref rest, 1, out var kind);)
        {
            if (!TryTakeName(ref rest, out var key))
            {
                return null;
            }

            if (kind[0] == KeyEntry && TryTake(ref rest, sizeof(ushort) + sizeof(uint), out var tail))
            {
                keys.Write(key);
                attributes.KeyLengths.Add((uint)key.Length);
                attributes.Flags.Add(BinaryPrimitives.ReadUInt16LittleEndian(tail));
                attributes.AccessClocks.Add(BinaryPrimitives.ReadUInt32LittleEndian(tail[sizeof(ushort)..]));
            }
            else if (kind[0] == ConsumerEntry && TryTakeName(ref rest, out var group) && TryTakeName(ref rest, out var consumer)
                && TryTake(ref rest, sizeof(long), out var time))
            {
                attributes.Consumers.Add(Rdb.CopiedKeyMetadataBatch.Consumer(key, group, consumer, BinaryPrimitives.ReadInt64LittleEndian(time)));
            }
            else
            {
                return null;
            }
        }

        attributes.Keys = UnsafeByteOperations.UnsafeWrap(keys.ToArray());
        return attributes;
    }

    internal static byte[] Write(KeyAttributes attributes)
    {
        using var batch = new MemoryStream();
        using var writer = new BinaryWriter(batch);
        writer.Write(Signature);
        var keys = attributes.Keys.Span;
        for (var i = 0; i < attributes.KeyLengths.Count; i++)
        {
            TryTake(ref keys, (int)attributes.KeyLengths[i], out var key);
            writer.Write(KeyEntry);
            WriteName(writer, key);
            writer.Write((ushort)attributes.Flags[i]);
            writer.Write(attributes.AccessClocks[i]);
        }

        foreach (var seen in attributes.Consumers)
        {
            writer.Write(ConsumerEntry);
            WriteName(writer, seen.Key.Span);
            WriteName(writer, seen.Group.Span);
            WriteName(writer, seen.Consumer.Span);
            writer.Write(seen.UnixMs);
        }

        return batch.ToArray();
    }

    private static void WriteName(BinaryWriter writer, ReadOnlySpan<byte> name)
    {
        writer.Write(name.Length);
        writer.Write(name);
    }

    private static bool TryTakeName(scoped ref ReadOnlySpan<byte> rest, out ReadOnlySpan<byte> name)
    {
        name = default;
        return TryTake(ref rest, sizeof(int), out var length) && TryTake(ref rest, BinaryPrimitives.ReadInt32LittleEndian(length), out name);
    }

    private static bool TryTake(scoped ref ReadOnlySpan<byte> rest, int length, out ReadOnlySpan<byte> taken)
    {
        taken = default;
        if ((uint)length > (uint)rest.Length)
        {
            return false;
        }

        taken = rest[..length];
        rest = rest[length..];
        return true;
    }
}
