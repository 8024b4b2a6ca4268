using System.Buffers;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Transfers the attributes of copied keys that clients can observe but that no Redis command can set on an existing key: the LRU or LFU value, the encoding,
/// and when each of a stream's consumers was last seen.
/// </summary>
/// <remarks>
/// A batch is one <see cref="KeyAttributes"/> record, sent after the commands that create its keys. The target does not propagate it, because replicas keep
/// their own access clocks and encodings.
/// </remarks>
public sealed class CopiedKeyMetadataBatch
{
    private const uint IsExpanded = 1;
    private const uint LfuFlag = 2;
    private const int FormShift = 8;

    private readonly ArrayBufferWriter<byte> _keys = new();
    private readonly KeyAttributes _batch = new();

    /// <summary>Whether nothing was collected since the last <see cref="Take"/>.</summary>
    internal bool IsEmpty => _batch is { KeyLengths.Count: 0, Consumers.Count: 0 };

    /// <summary>Applies a batch to the keys of a database. Missing keys are skipped. Returns false if the batch is malformed.</summary>
    /// <param name="batch">The attributes.</param>
    /// <param name="database">The database that holds the batch's keys.</param>
    /// <param name="adoptClock">
    /// Converts the source node's access clock into this node's. The second argument says whether that clock is an LFU counter.
    /// </param>
    public static bool TryApply(KeyAttributes batch, Database database, Func<uint, bool, uint> adoptClock)
    {
        var count = batch.KeyLengths.Count;
        if (batch.Flags.Count != count || batch.AccessClocks.Count != count || batch.KeyLengths.Sum(length => length) != batch.Keys.Length)
        {
            return false;
        }

        for (var (i, at) = (0, 0); i < count; at += (int)batch.KeyLengths[i++])
        {
            ApplyToKey(database, batch.Keys.Span.Slice(at, (int)batch.KeyLengths[i]), batch.Flags[i], batch.AccessClocks[i], adoptClock);
        }

        foreach (var seen in batch.Consumers)
        {
            ApplyToConsumer(database, seen.Key.Span, seen.Group.Span, seen.Consumer.Span, seen.UnixMs);
        }

        return true;
    }

    private static ConsumerSeen Consumer(ReadOnlySpan<byte> key, ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, long seenAtMs) =>
        new() { Key = ByteString.CopyFrom(key), Group = ByteString.CopyFrom(group), Consumer = ByteString.CopyFrom(consumer), UnixMs = seenAtMs };

    /// <summary>Adds a key's access clock and encoding to the batch.</summary>
    /// <param name="entry">The store entry of the key.</param>
    /// <param name="isExpanded">Whether the value has left its compact encoding; it does not return to that when it shrinks.</param>
    /// <param name="countsUses">Whether the access clock is an LFU counter.</param>
    internal void AddKey(KeyValueEntry entry, bool isExpanded, bool countsUses)
    {
        var form = entry.Type == DataType.String ? entry.Form : StringEncodingHint.Plain;
        _keys.Write(entry.Key);
        _batch.KeyLengths.Add((uint)entry.Key.Length);
        _batch.Flags.Add((isExpanded ? IsExpanded : 0) | (countsUses ? LfuFlag : 0) | ((uint)form << FormShift));
        _batch.AccessClocks.Add(entry.AccessClock);
    }

    /// <summary>Adds to the batch the time at which a stream's consumer was last seen.</summary>
    internal void AddConsumer(ReadOnlySpan<byte> key, ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, long seenAtMs) =>
        _batch.Consumers.Add(Consumer(key, group, consumer, seenAtMs));

    /// <summary>Returns the command that carries the batch, and empties the batch.</summary>
    internal OwnedRequestArguments Take()
    {
        _batch.Keys = UnsafeByteOperations.UnsafeWrap(_keys.WrittenMemory);
        var command = StreamRecords.Encode(new() { KeyAttributes = _batch });
        _keys.ResetWrittenCount();
        _batch.KeyLengths.Clear();
        _batch.Flags.Clear();
        _batch.AccessClocks.Clear();
        _batch.Consumers.Clear();
        return command;
    }

    private static void ApplyToKey(Database database, ReadOnlySpan<byte> key, uint flags, uint clock, Func<uint, bool, uint> adoptClock)
    {
        var entry = database.Find(key);
        if (!entry.Exists)
        {
            return;
        }

        entry.AccessClock = adoptClock(clock, (flags & LfuFlag) != 0);
        var form = (StringEncodingHint)(byte)(flags >> FormShift);
        if (entry.Type == DataType.String && form is StringEncodingHint.Raw or StringEncodingHint.Text)
        {
            entry.Form = form;
        }

        if ((flags & IsExpanded) != 0)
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
}
