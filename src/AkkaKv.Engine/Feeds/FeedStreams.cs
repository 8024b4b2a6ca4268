using System.Runtime.CompilerServices;
using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Feeds;

/// <summary>Writes to the streams of feeds at the shard that has them, with the effects of XADD, XTRIM and XGROUP. Call it inside a group of effects.</summary>
internal sealed class FeedStreams(
    KeyValueStore store, ServerSettings settings, WriteAuthority authority, KeyLocks locks, CommandEffects effects, ExpiredKeyRemover expiry)
{
    /// <summary>A full stream loses up to a hundredth of its entries at once, and at most so many, because a trim costs more than an entry.</summary>
    private const long TrimStepMax = 100;

    /// <summary>The streams of all feeds together take at most one of so many parts of a shard's memory.</summary>
    private const long MemoryParts = 4;

    /// <summary>The time in a cursor's id. It lies behind every entry, so that the group never has anything to read, and keeps nothing from a trim.</summary>
    private const ulong CursorMs = long.MaxValue;

    /// <summary>The highest time in an id that this node has given.</summary>
    private ulong _lastMs;

    /// <summary>How many entries this node has added.</summary>
    public long AddedCount { get; private set; }

    /// <summary>
    /// Whether entries can be added now. They cannot if the stream is at another shard, on its way there or locked by a round, or if its key has another type.
    /// </summary>
    public bool IsWritable(FeedTarget target, long nowMs)
    {
        ReadOnlySpan<byte> key = target.Stream.Span;
        if ((uint)target.Database >= store.DatabaseCount || !authority.MayFeed(key)
            || (locks.Any && locks.StateOf(key, writes: true) != LockState.Free))
        {
            return false;
        }

        Database database = store[target.Database];
        KeyValueEntry entry = database.Find(key);
        if (entry.Exists && entry.IsExpired(nowMs))
        {
            expiry.Remove(database, key);
            return true;
        }

        return !entry.Exists || (entry.Type == DataType.Stream && database.ReadStream(entry).LastId.Ms < CursorMs);
    }

    /// <summary>Adds an entry to a stream that <see cref="IsWritable"/>. It gets the field <c>seq</c>, by which a reader notices trimmed entries.</summary>
    public void Add(FeedTarget target, FeedWords words, long nowMs)
    {
        Database database = store[target.Database];
        ReadOnlySpan<byte> key = target.Stream.Span;
        KeyValueEntry entry = database.Find(key);
        StreamEditor stream = entry.Exists ? database.EditStream(entry) : database.CreateStream(key);
        StreamId id = ChooseId(stream.View.LastId, (ulong)nowMs);
        ReadOnlySpan<byte> number = new CollectionElement(stream.View.EntriesAdded + 1).AsBytes(stackalloc byte[CollectionElement.ScratchSize]);
        stream.Add(id, new EntryFields(words, number));
        AddedCount++;
        if (effects.HasConsumers)
        {
            Propagate(target, id, number, words);
        }

        effects.CountChanges(1);
        effects.KeyChanged(by: null, database, key);
        effects.Notify(KeyspaceEvents.Stream, "xadd"u8, key, database);
        if (IsOverfull(target, stream.View))
        {
            Trim(target, stream);
        }
    }

    /// <summary>Trims a stream that is beyond its limits without a new entry, as after they were lowered.</summary>
    public void KeepWithinLimits(FeedTarget target, long nowMs)
    {
        if (!IsWritable(target, nowMs))
        {
            return;
        }

        Database database = store[target.Database];
        if (database.Find(target.Stream.Span) is { Exists: true } entry && IsOverfull(target, database.ReadStream(entry)))
        {
            Trim(target, database.EditStream(entry));
            effects.CountChanges(1);
            effects.KeyChanged(by: null, database, target.Stream.Span);
        }
    }

    /// <summary>The token of the last entry that a stream has from a shard's outbox; 0 if there is none.</summary>
    public long ReadCursor(FeedTarget target, string sender)
    {
        Database database = store[target.Database];
        return database.Find(target.Stream.Span) is { Exists: true } entry && database.ReadStream(entry).FindGroup(GroupOf(sender)) is { Exists: true } group
            ? (long)group.LastId.Sequence
            : 0;
    }

    /// <summary>
    /// Stores that token in a stream that exists, as the position of a consumer group. So it is part of the key, and stays with the entries through moves,
    /// failovers and restores.
    /// </summary>
    public void WriteCursor(FeedTarget target, string sender, long token)
    {
        Database database = store[target.Database];
        StreamEditor stream = database.EditStream(database.Find(target.Stream.Span));
        (byte[] name, var id) = (GroupOf(sender), new StreamId(CursorMs, (ulong)token));
        bool isNew = stream.Groups.TryCreate(name, id, StreamGroup.UnknownEntriesRead, out _);
        if (!isNew)
        {
            stream.Groups.SetPosition(stream.View.FindGroup(name), id, StreamGroup.UnknownEntriesRead);
        }

        effects.PropagateRemoval(target.Database, 5);
        effects.PropagateArgument("XGROUP"u8);
        effects.PropagateArgument(isNew ? "CREATE"u8 : "SETID"u8);
        effects.PropagateArgument(target.Stream.Span);
        effects.PropagateArgument(name);
        PropagateId(id);
    }

    private static byte[] GroupOf(string sender) => Encoding.UTF8.GetBytes($"{FeedRules.InternalPrefix}feed:{sender}");

    private static StreamTrimOptions Keeping(long length) => new(length, MinId: default, IsApproximate: false, Limit: 0);

    /// <summary>A stream that begins again after a flush must not repeat an id, because its readers wait for a higher one.</summary>
    private StreamId ChooseId(StreamId last, ulong nowMs)
    {
        var id = new StreamId(last == StreamId.Min ? Math.Max(nowMs, _lastMs + 1) : nowMs, 0);
        if (id.Ms <= last.Ms)
        {
            last.TryNext(out id);
        }

        _lastMs = Math.Max(_lastMs, id.Ms);
        return id;
    }

    private bool IsOverfull(FeedTarget target, in StreamView stream) => stream.Length > target.MaxLength || TakesTooMuchMemory(stream);

    /// <summary>
    /// The shard's memory is taken as an equal part of its machine's, because its actual limit follows what is free, and grows with the stream itself. Each
    /// feed has an equal part too, so that a busy one takes no entries from the others. The newest node always stays.
    /// </summary>
    private bool TakesTooMuchMemory(in StreamView stream) => settings.MaxMemory > 0
        && stream.Bytes * MemoryParts * settings.CopiesOnMachine * Math.Max(1, settings.Feeds.Count) > settings.MaxMemory
        && stream.Length > Math.Max(1, stream.FirstNodeLength);

    private void Trim(FeedTarget target, in StreamEditor stream)
    {
        if (stream.View.Length > target.MaxLength)
        {
            // A whole node is removed without reading its entries.
            long fewest = target.MaxLength - Math.Min(target.MaxLength / 100, TrimStepMax);
            long withoutNode = stream.View.Length - stream.View.FirstNodeLength;
            stream.Trim(Keeping(withoutNode >= fewest && withoutNode <= target.MaxLength ? withoutNode : fewest));
        }

        // Only the removal of a whole node frees memory.
        while (TakesTooMuchMemory(stream.View))
        {
            stream.Trim(Keeping(stream.View.Length - Math.Max(1, stream.View.FirstNodeLength)));
        }

        effects.PropagateRemoval(target.Database, 4);
        effects.PropagateArgument("XTRIM"u8);
        effects.PropagateArgument(target.Stream.Span);
        effects.PropagateArgument("MAXLEN"u8);
        effects.PropagateArgument(stream.View.Length);
        effects.Notify(KeyspaceEvents.Stream, "xtrim"u8, target.Stream.Span, store[target.Database]);
    }

    private void Propagate(FeedTarget target, StreamId id, ReadOnlySpan<byte> number, FeedWords words)
    {
        effects.PropagateRemoval(target.Database, 5 + words.Count);
        effects.PropagateEncoded("$4\r\nXADD\r\n"u8);
        effects.PropagateArgument(target.Stream.Span);
        PropagateId(id);
        effects.PropagateEncoded("$3\r\nseq\r\n"u8);
        effects.PropagateArgument(number);
        effects.PropagateEncoded(words.Encoded);
    }

    private void PropagateId(StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextLength];
        effects.PropagateArgument(text[..id.Write(text)]);
    }

    private readonly ref struct EntryFields(FeedWords words, ReadOnlySpan<byte> number) : IStreamEntryFieldSource
    {
        private readonly ReadOnlySpan<byte> _number = number;

        public int Count => 1 + (words.Count / 2);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public ReadOnlySpan<byte> Field(int index) => index == 0 ? "seq"u8 : words[(2 * index) - 2];

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public ReadOnlySpan<byte> Value(int index) => index == 0 ? _number : words[(2 * index) - 1];
    }
}
