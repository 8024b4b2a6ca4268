using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>Writes stream ids, stream entries and consumer group errors to replies.</summary>
internal static class StreamReplies
{
    /// <summary>Writes a stream entry's id as a bulk string.</summary>
    public static void Id(this ReplyWriter reply, StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextLength];
        reply.Bulk(text[..id.Write(text)]);
    }

    /// <summary>Writes a stream entry as its id followed by one array of its fields and values.</summary>
    public static void StreamEntry(this ReplyWriter reply, StreamEntry entry)
    {
        reply.Array(2);
        IdAndFields(reply, entry);
    }

    /// <summary>Writes a stream entry for XREADGROUP CLAIM, which adds the entry's idle time and its number of earlier deliveries.</summary>
    public static void ClaimedEntry(this ReplyWriter reply, StreamEntry entry, long idleMs, long deliveries)
    {
        reply.Array(4);
        IdAndFields(reply, entry);
        reply.Integer(idleMs);
        reply.Integer(deliveries);
    }

    /// <summary>Writes an array of at most <paramref name="count"/> entries from a stream range; a count of 0 means all.</summary>
    public static void StreamRange(this ReplyWriter reply, StreamRange range, long count)
    {
        DeferredLengthReply array = reply.BeginArray();
        long written = 0;
        while ((count == 0 || written < count) && range.MoveNext())
        {
            reply.StreamEntry(range.Current);
            written++;
        }

        reply.EndArray(array, written);
    }

    /// <summary>Appends an id to the command being propagated.</summary>
    public static void PropagateId(this CommandContext context, StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextLength];
        context.PropagateArgument(text[..id.Write(text)]);
    }

    /// <summary>Cuts a name at its first zero byte, as Redis does when it quotes the name in an error.</summary>
    public static string Shown(ReadOnlySpan<byte> name) => CommonErrorReplies.Shown(name, max: int.MaxValue);

    private static void IdAndFields(ReplyWriter reply, StreamEntry entry)
    {
        reply.Id(entry.Id);
        reply.Array(entry.FieldCount * 2);
        foreach (StreamField field in entry)
        {
            reply.Bulk(field.Name);
            reply.Bulk(field.Value);
        }
    }
}
