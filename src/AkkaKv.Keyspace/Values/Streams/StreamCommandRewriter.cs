using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// Converts a large stream, which a snapshot delivers piece by piece, into commands that recreate it on another server. None of these commands takes long to
/// execute.
/// </summary>
/// <remarks>
/// The commands cannot express everything. A max-deleted-entry-id above the last id becomes the last id, and iids-added, iids-duplicates and a consumer's
/// active-time are not kept exactly.
/// </remarks>
/// <param name="commands">Receives the commands that recreate the stream.</param>
internal sealed class StreamCommandRewriter(ICommandWriter commands) : IIncrementalCommandRewriter
{
    private byte[] _group = [];
    private byte[] _consumer = [];
    private long _seenAtMs;

    public void RewritePart(ReadOnlySpan<byte> key, in LargeValueSnapshotPart part, IRecreateValueCommandSink output)
    {
        switch (part.Kind)
        {
            case SnapshotPartKind.Element:
                AddEntries(key, new StreamNode(part.Entries, part.StreamNodeId));
                break;
            case SnapshotPartKind.Stream:
                SetState(key, part.Stream);
                break;
            case SnapshotPartKind.Group:
                Write(key, part.Group, output);
                break;
            case SnapshotPartKind.Idempotency when part.Idempotency.MustBeSaved:
                Begin("XCFGSET"u8, key, 6);
                commands.Argument("IDMP-DURATION"u8);
                commands.Argument(part.Idempotency.DurationSeconds);
                commands.Argument("IDMP-MAXSIZE"u8);
                commands.Argument(part.Idempotency.MaxSize);
                break;
            case SnapshotPartKind.Producer:
                RecordIds(key, part.Producer);
                break;
        }
    }

    private void AddEntries(ReadOnlySpan<byte> key, StreamNode node)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        var end = node.Pack.Length - 1;
        for (var at = node.EntriesAt; at >= 0 && at < end;)
        {
            var stored = node.EntryAt(at);
            at = node.NextEntryOffset(stored);
            if (stored.IsDeleted)
            {
                continue;
            }

            Begin("XADD"u8, key, 3 + (2 * stored.FieldCount));
            WriteId(stored.Id);
            foreach (var field in new StreamEntry(node, stored))
            {
                commands.Argument(field.Name.AsBytes(scratch));
                commands.Argument(field.Value.AsBytes(scratch));
            }
        }
    }

    private void SetState(ReadOnlySpan<byte> key, StreamView stream)
    {
        if (stream.Length == 0)
        {
            // Create an empty stream by adding an entry that is trimmed away at once.
            Begin("XADD"u8, key, 7);
            commands.Argument("MAXLEN"u8);
            commands.Argument("0"u8);
            commands.Argument("0-1"u8);
            commands.Argument("x"u8);
            commands.Argument("x"u8);
        }

        Begin("XSETID"u8, key, 7);
        WriteId(stream.LastId);
        commands.Argument("ENTRIESADDED"u8);
        commands.Argument(stream.EntriesAdded);
        commands.Argument("MAXDELETEDID"u8);

        // Cap MAXDELETEDID at the stream's last id. An earlier XSETID can have left the last id below a deleted id, but every server rejects an XSETID whose
        // MAXDELETEDID exceeds its last id.
        WriteId(stream.MaxDeletedId > stream.LastId ? stream.LastId : stream.MaxDeletedId);
    }

    private void Write(ReadOnlySpan<byte> key, in ConsumerGroupSnapshotPart part, IRecreateValueCommandSink output)
    {
        switch (part.Kind)
        {
            case StreamGroupPartKind.Group:
                _group = part.Name.ToArray();
                BeginGroup("CREATE"u8, key, 7);
                WriteId(part.LastId);
                commands.Argument("ENTRIESREAD"u8);
                commands.Argument(part.EntriesRead);
                break;
            case StreamGroupPartKind.Consumer:
                _consumer = part.Name.ToArray();
                BeginGroup("CREATECONSUMER"u8, key, 5);
                commands.Argument(_consumer);
                _seenAtMs = part.SeenAtMs;
                output.ConsumerSeen(key, _group, _consumer, _seenAtMs);
                break;
            case StreamGroupPartKind.ConsumerPending:
                foreach (var delivery in part.Deliveries)
                {
                    Claim(key, delivery);
                }

                // Restore the consumer's original last-seen time, because XCLAIM has just updated it.
                output.ConsumerSeen(key, _group, _consumer, _seenAtMs);
                break;
            case StreamGroupPartKind.Nacked:
                foreach (var delivery in part.Deliveries)
                {
                    Nack(key, delivery);
                }

                break;
        }
    }

    private void RecordIds(ReadOnlySpan<byte> key, IdempotentProducerView producer)
    {
        for (var id = producer.Oldest; id.Exists; id = id.Next)
        {
            Begin("XIDMPRECORD"u8, key, 5);
            commands.Argument(producer.Name);
            commands.Argument(id.Name);
            WriteId(id.EntryId);
        }
    }

    private void Nack(ReadOnlySpan<byte> key, in PendingStreamEntrySnapshot delivery)
    {
        Begin("XNACK"u8, key, 10);
        commands.Argument(_group);
        commands.Argument("FAIL"u8);
        commands.Argument("IDS"u8);
        commands.Argument("1"u8);
        WriteId(delivery.Id);
        commands.Argument("RETRYCOUNT"u8);
        commands.Argument(delivery.Deliveries);
        commands.Argument("FORCE"u8);
    }

    private void Claim(ReadOnlySpan<byte> key, in PendingStreamEntrySnapshot delivery)
    {
        Begin("XCLAIM"u8, key, 12);
        commands.Argument(_group);
        commands.Argument(_consumer);
        commands.Argument("0"u8);
        WriteId(delivery.Id);
        commands.Argument("TIME"u8);
        commands.Argument(delivery.DeliveredAtMs);
        commands.Argument("RETRYCOUNT"u8);
        commands.Argument(delivery.Deliveries);
        commands.Argument("FORCE"u8);
        commands.Argument("JUSTID"u8);
    }

    private void Begin(ReadOnlySpan<byte> command, ReadOnlySpan<byte> key, int argumentCount)
    {
        commands.Begin(argumentCount);
        commands.Argument(command);
        commands.Argument(key);
    }

    private void BeginGroup(ReadOnlySpan<byte> subcommand, ReadOnlySpan<byte> key, int argumentCount)
    {
        commands.Begin(argumentCount);
        commands.Argument("XGROUP"u8);
        commands.Argument(subcommand);
        commands.Argument(key);
        commands.Argument(_group);
    }

    private void WriteId(StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextLength];
        commands.Argument(text[..id.Write(text)]);
    }
}
