using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Writes a stream that is visited in parts as the commands that make it elsewhere, none of which takes long there. When a consumer was last seen goes with the
/// <see cref="KeyAttributes"/>.
/// </summary>
/// <param name="commands">Begins and counts the commands.</param>
/// <param name="output">Where they go.</param>
internal sealed class StreamCommands(KeyCommands commands, OutputBuffer output)
{
    private byte[] _group = [];
    private byte[] _consumer = [];
    private long _seenAtMs;

    /// <summary>Writes the next part.</summary>
    public void Write(ReadOnlySpan<byte> key, in SnapshotPart part)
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
                Write(key, part.Group);
                break;
        }
    }

    private void AddEntries(ReadOnlySpan<byte> key, StreamNode node)
    {
        Span<byte> scratch = stackalloc byte[Element.ScratchSize];
        var end = node.Pack.Length - 1;
        for (var at = node.EntriesAt; at >= 0 && at < end;)
        {
            var place = node.EntryAt(at);
            at = node.Behind(place);
            if (place.IsDeleted)
                continue;
            Begin("XADD"u8, key, 3 + (2 * place.FieldCount));
            WriteId(place.Id);
            foreach (var field in new StreamEntry(node, place))
            {
                RequestWriter.WriteArgument(output, field.Name.AsBytes(scratch));
                RequestWriter.WriteArgument(output, field.Value.AsBytes(scratch));
            }
        }
    }

    private void SetState(ReadOnlySpan<byte> key, StreamView stream)
    {
        if (stream.Length == 0)
        {
            // An entry that is removed at once leaves an empty stream.
            Begin("XADD"u8, key, 7);
            RequestWriter.WriteArgument(output, "MAXLEN"u8);
            RequestWriter.WriteArgument(output, "0"u8);
            RequestWriter.WriteArgument(output, "0-1"u8);
            RequestWriter.WriteArgument(output, "x"u8);
            RequestWriter.WriteArgument(output, "x"u8);
        }

        Begin("XSETID"u8, key, 7);
        WriteId(stream.LastId);
        RequestWriter.WriteArgument(output, "ENTRIESADDED"u8);
        RequestWriter.WriteArgument(output, stream.EntriesAdded);
        RequestWriter.WriteArgument(output, "MAXDELETEDID"u8);
        WriteId(stream.MaxDeletedId);
    }

    private void Write(ReadOnlySpan<byte> key, in StreamGroupPart part)
    {
        switch (part.Kind)
        {
            case StreamGroupPartKind.Group:
                _group = part.Name.ToArray();
                BeginGroup("CREATE"u8, key, 7);
                WriteId(part.LastId);
                RequestWriter.WriteArgument(output, "ENTRIESREAD"u8);
                RequestWriter.WriteArgument(output, part.EntriesRead);
                break;
            case StreamGroupPartKind.Consumer:
                _consumer = part.Name.ToArray();
                BeginGroup("CREATECONSUMER"u8, key, 5);
                RequestWriter.WriteArgument(output, _consumer);
                _seenAtMs = part.SeenAtMs;
                commands.Attributes.AddConsumer(key, _group, _consumer, _seenAtMs);
                break;
            case StreamGroupPartKind.ConsumerPending:
                foreach (var delivery in part.Deliveries)
                    Claim(key, delivery);

                // A claim counts as a sign of life.
                commands.Attributes.AddConsumer(key, _group, _consumer, _seenAtMs);
                break;
        }
    }

    private void Claim(ReadOnlySpan<byte> key, in StreamDelivery delivery)
    {
        Begin("XCLAIM"u8, key, 12);
        RequestWriter.WriteArgument(output, _group);
        RequestWriter.WriteArgument(output, _consumer);
        RequestWriter.WriteArgument(output, "0"u8);
        WriteId(delivery.Id);
        RequestWriter.WriteArgument(output, "TIME"u8);
        RequestWriter.WriteArgument(output, delivery.DeliveredAtMs);
        RequestWriter.WriteArgument(output, "RETRYCOUNT"u8);
        RequestWriter.WriteArgument(output, delivery.Deliveries);
        RequestWriter.WriteArgument(output, "FORCE"u8);
        RequestWriter.WriteArgument(output, "JUSTID"u8);
    }

    private void Begin(ReadOnlySpan<byte> command, ReadOnlySpan<byte> key, int argumentCount)
    {
        commands.Begin(argumentCount);
        RequestWriter.WriteArgument(output, command);
        RequestWriter.WriteArgument(output, key);
    }

    private void BeginGroup(ReadOnlySpan<byte> subcommand, ReadOnlySpan<byte> key, int argumentCount)
    {
        commands.Begin(argumentCount);
        RequestWriter.WriteArgument(output, "XGROUP"u8);
        RequestWriter.WriteArgument(output, subcommand);
        RequestWriter.WriteArgument(output, key);
        RequestWriter.WriteArgument(output, _group);
    }

    private void WriteId(StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextLength];
        RequestWriter.WriteArgument(output, text[..id.Write(text)]);
    }
}
