namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Reads, edits and creates a stream in a database.</summary>
public static class StreamValueAccessor
{
    // The maximum number of expired idempotent-XADD ids that one call removes. Removing this many takes some tens of microseconds.
    private const int IdExpiryBatchSize = 200;

    /// <summary>Reads the stream of an entry from the database or a snapshot.</summary>
    public static StreamView ReadStream(this Database database, KeyValueEntry entry) => new(entry.Block, database.Contents.Hasher);

    /// <summary>Opens an entry's stream for editing.</summary>
    public static StreamEditor EditStream(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>Removes some of the expired ids that streams remember for idempotent XADD. Returns false if none had expired.</summary>
    public static bool ExpireIdempotentIds(this Database database, long nowMs)
    {
        var streams = database.Contents.ExpiringProducers;
        if (streams.Count == 0 || streams.NextExpiryMs > nowMs)
        {
            return false;
        }

        database.EditStream(database.Find(streams.NextKey)).Producers.ExpireSome(nowMs, IdExpiryBatchSize);
        return true;
    }

    /// <summary>Adds a new key with an empty stream. Unlike other collections, a stream may stay empty.</summary>
    public static unsafe StreamEditor CreateStream(this Database database, ReadOnlySpan<byte> key)
    {
        var root = default(StreamValueHeader);
        return new StreamEditor(database.Create(
            key, DataType.Stream, ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(StreamValueHeader))));
    }
}
