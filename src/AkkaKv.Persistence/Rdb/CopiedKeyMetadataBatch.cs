using System.Buffers;
using System.Buffers.Binary;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Transfers the attributes of copied keys that clients can observe but that no Redis command can set on an existing key: the LRU or LFU value, the encoding,
/// and when each of a stream's consumers was last seen.
/// </summary>
/// <remarks>
/// A batch of key attributes is sent as the argument of a PING, after the commands that create its keys, so a server that does not know the format just echoes
/// it. It is not propagated, because replicas keep their own access clocks and encodings. The format is <see cref="Signature"/> followed by records, each
/// starting with a kind byte and the key. A key record continues with flags, string encoding and access clock (1, 1 and 4 bytes). A stream consumer record
/// continues with the group name, consumer name and last-seen time (8 bytes). Names are prefixed with a 4-byte length; numbers are little-endian.
/// </remarks>
public sealed class CopiedKeyMetadataBatch
{
    private const byte KeyRecord = 1;
    private const byte ConsumerRecord = 2;
    private const byte IsExpanded = 1;
    private const byte LfuFlag = 2;
    private const int KeyTailSize = 2 + sizeof(uint);

    private readonly ArrayBufferWriter<byte> _batch = new();

    /// <summary>The key attribute records collected so far, as one batch; empty if there are none.</summary>
    internal ReadOnlySpan<byte> Batch => _batch.WrittenSpan;

    private static ReadOnlySpan<byte> Signature => "akkakv-key-attributes-1\n"u8;

    /// <summary>Whether a message is a batch of key attributes in the format that this release supports.</summary>
    public static bool IsBatch(ReadOnlySpan<byte> message) => message.StartsWith(Signature);

    /// <summary>
    /// Applies a batch of key attributes, such as LRU values and encodings, to the keys of a database. Missing keys are skipped. Returns false if the batch is
    /// malformed.
    /// </summary>
    /// <param name="batch">The serialised key attributes. <see cref="IsBatch"/> must return true for them.</param>
    /// <param name="database">The database that holds the batch's keys.</param>
    /// <param name="adoptClock">
    /// Converts the source node's access clock into this node's. The second argument says whether that clock is an LFU counter.
    /// </param>
    public static bool TryApply(ReadOnlySpan<byte> batch, Database database, Func<uint, bool, uint> adoptClock)
    {
        for (var rest = batch[Signature.Length..]; !rest.IsEmpty;)
        {
            var kind = rest[0];
            rest = rest[1..];
            if (!TryTakeName(ref rest, out var key))
            {
                return false;
            }

            if (kind == KeyRecord && TryTake(ref rest, KeyTailSize, out var tail))
            {
                ApplyToKey(database, key, tail, adoptClock);
            }
            else if (kind == ConsumerRecord && TryTakeName(ref rest, out var group) && TryTakeName(ref rest, out var consumer)
                && TryTake(ref rest, sizeof(long), out var time))
            {
                ApplyToConsumer(database, key, group, consumer, BinaryPrimitives.ReadInt64LittleEndian(time));
            }
            else
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Adds a key's access clock and encoding to the batch.</summary>
    /// <param name="entry">The store entry of the key.</param>
    /// <param name="isExpanded">Whether the value has left its compact encoding; it does not return to that when it shrinks.</param>
    /// <param name="countsUses">Whether the access clock is an LFU counter.</param>
    internal void AddKey(KeyValueEntry entry, bool isExpanded, bool countsUses)
    {
        Begin(KeyRecord, entry.Key);
        var tail = _batch.GetSpan(KeyTailSize);
        tail[0] = (byte)((isExpanded ? IsExpanded : 0) | (countsUses ? LfuFlag : 0));
        tail[1] = (byte)(entry.Type == DataType.String ? entry.Form : StringEncodingHint.Plain);
        BinaryPrimitives.WriteUInt32LittleEndian(tail[2..], entry.AccessClock);
        _batch.Advance(KeyTailSize);
    }

    /// <summary>Adds to the batch the time at which a stream's consumer was last seen.</summary>
    internal void AddConsumer(ReadOnlySpan<byte> key, ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, long seenAtMs)
    {
        Begin(ConsumerRecord, key);
        AddName(group);
        AddName(consumer);
        BinaryPrimitives.WriteInt64LittleEndian(_batch.GetSpan(sizeof(long)), seenAtMs);
        _batch.Advance(sizeof(long));
    }

    /// <summary>Empties the batch of key attributes.</summary>
    internal void Clear() => _batch.ResetWrittenCount();

    private static void ApplyToKey(Database database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> tail, Func<uint, bool, uint> adoptClock)
    {
        var entry = database.Find(key);
        if (!entry.Exists)
        {
            return;
        }

        entry.AccessClock = adoptClock(BinaryPrimitives.ReadUInt32LittleEndian(tail[2..]), (tail[0] & LfuFlag) != 0);
        if (entry.Type == DataType.String && (StringEncodingHint)tail[1] is StringEncodingHint.Raw or StringEncodingHint.Text)
        {
            entry.Form = (StringEncodingHint)tail[1];
        }

        if ((tail[0] & IsExpanded) != 0)
        {
            ValueTypeRegistry.Of(entry.Type).Expand(database, entry);
        }
    }

    private static void ApplyToConsumer(Database database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> groupName, ReadOnlySpan<byte> name, long seenAtMs)
    {
        if (database.Find(key) is not { Exists: true, Type: DataType.Stream } entry)
        {
            return;
        }

        var stream = database.EditStream(entry);
        if (stream.View.FindGroup(groupName) is { Exists: true } group && group.FindConsumer(name) is { Exists: true } consumer)
        {
            stream.Groups.SetSeen(group, consumer, seenAtMs);
        }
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

    private void Begin(byte kind, ReadOnlySpan<byte> key)
    {
        if (_batch.WrittenCount == 0)
        {
            _batch.Write(Signature);
        }

        _batch.Write([kind]);
        AddName(key);
    }

    private void AddName(ReadOnlySpan<byte> name)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_batch.GetSpan(sizeof(int)), name.Length);
        _batch.Advance(sizeof(int));
        _batch.Write(name);
    }
}
