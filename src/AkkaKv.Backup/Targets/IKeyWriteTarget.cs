using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>Receives writes to keys in order: a cluster, or the local copy of a restore.</summary>
internal interface IKeyWriteTarget
{
    /// <summary>Whether the caller should await <see cref="MakeRoomAsync"/> before it writes more.</summary>
    bool IsFull { get; }

    /// <summary>Shows the target a value of a snapshot that is no string, whether it is written or not.</summary>
    void NoteValue(int database, KeyValueEntry entry)
    {
    }

    /// <summary>Buffers a copy of a write command, whose keys may belong to any slots.</summary>
    void Write(int database, in RequestArguments command);

    /// <summary>Buffers a string key without an expiry. Such strings are sent together, which is faster.</summary>
    void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>
    /// Sends the buffered commands, and waits until more can be buffered. The commands written between two calls become visible
    /// atomically on each shard, unless one of them spans shards.
    /// </summary>
    ValueTask MakeRoomAsync(CancellationToken stop);

    /// <summary>
    /// Deletes the keys of the given hash slots, in one database or in all. The deletion is applied after all earlier writes.
    /// </summary>
    Task ClearAsync(SlotSet slots, int? database, CancellationToken stop);
}
