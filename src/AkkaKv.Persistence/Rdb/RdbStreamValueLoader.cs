using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Builds a stream from its RDB records. A group's pending entries come before their owners, so they are buffered until the group's consumers are read.
/// </summary>
internal sealed class RdbStreamValueLoader
{
    private readonly Dictionary<StreamId, (long DeliveredAtMs, long Deliveries)> _pending = [];
    private StoredValueHandle _location;
    private StreamGroup _group;
    private StreamConsumer _consumer;
    private bool _hasGroup;

    private StreamEditor Editor => new(_location);

    /// <summary>Begins to load a stream into a new, empty value.</summary>
    public void Begin(StoredValueHandle location)
    {
        _location = location;
        _hasGroup = false;
        _pending.Clear();
    }

    public void AddNode(RdbStreamId master, ReadOnlySpan<byte> listpack, int count)
    {
        // Skip a stream node that has only deleted entries.
        if (count > 0)
        {
            Editor.AddNode(Id(master), listpack, count);
        }
    }

    public void SetState(in RdbStreamMetadata state)
    {
        var view = Editor.View;
        var last = Id(state.LastId);
        if (view.Length > 0 && last < view.LastPresentId)
        {
            throw new RdbRefusedException("a stream whose last id is before that of its last entry");
        }

        var added = state.EntriesAdded is { } known ? (long)Math.Min(known, long.MaxValue) : view.Length;
        Editor.SetState(last, added, Id(state.MaxDeletedId ?? default));
    }

    public void AddGroup(ReadOnlySpan<byte> name, RdbStreamId lastId, long? entriesRead)
    {
        CheckAssigned();
        var last = Id(lastId);
        if (!Editor.Groups.TryCreate(name, last, Math.Max(entriesRead ?? Editor.View.AddedUpTo(last), StreamGroup.UnknownEntriesRead), out _group))
        {
            throw new RdbRefusedException("a group of a stream that occurs twice");
        }

        _hasGroup = true;
    }

    public void AddPending(RdbStreamId id, long deliveredAtMs, ulong deliveries)
    {
        if (!_pending.TryAdd(Id(id), (deliveredAtMs, (long)Math.Min(deliveries, long.MaxValue))))
        {
            throw new RdbRefusedException("a pending entry of a stream's group that occurs twice");
        }
    }

    public void AddConsumer(ReadOnlySpan<byte> name, long seenAtMs, long? activeAtMs)
    {
        if (_group.FindConsumer(name).Exists)
        {
            throw new RdbRefusedException("a consumer of a stream's group that occurs twice");
        }

        _consumer = Editor.Groups.CreateConsumer(_group, name, seenAtMs);

        // Older RDB types have no active time for a consumer; use its seen time, as Redis does.
        Editor.Groups.SetActive(_group, _consumer, activeAtMs ?? seenAtMs);
    }

    public void AssignPending(RdbStreamId id)
    {
        if (!_pending.Remove(Id(id), out var state))
        {
            throw new RdbRefusedException("a consumer of a stream's group with a pending entry that the group does not have");
        }

        Editor.Groups.SetPending(_group, _consumer, Id(id), state.DeliveredAtMs, state.Deliveries);
    }

    public void AddNacked(RdbStreamId id)
    {
        if (!_pending.Remove(Id(id), out var state))
        {
            throw new RdbRefusedException("a stream's group with a nacked entry that is not pending or has a consumer");
        }

        Editor.Groups.Nack(_group, Id(id), state.Deliveries);
    }

    public void SetIdempotencyLimits(ulong durationSeconds, ulong maxSize)
    {
        if (durationSeconds is 0 or > IdempotencyState.DurationLimit || maxSize is 0 or > IdempotencyState.SizeLimit)
        {
            throw new RdbRefusedException("a stream with limits on idempotent ids that are out of range");
        }

        Editor.Producers.SetLimits((int)durationSeconds, (int)maxSize);
    }

    public void AddIdempotentId(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> name, RdbStreamId entryId)
    {
        if (Editor.View.FindIdempotentId(producer, name).Exists)
        {
            throw new RdbRefusedException("an idempotent id of a stream's producer that occurs twice");
        }

        Editor.Producers.Record(producer, name, Id(entryId));
    }

    public void SetIdempotencyCounters(ulong added, ulong duplicates)
    {
        // The newer RDB stream types store idempotency limits even for a stream that never set any. Clear the loaded limits if the stream does not use
        // idempotency.
        if (!Editor.View.Idempotency.MustBeSaved)
        {
            Editor.Producers.SetLimits(0, 0);
        }

        Editor.Producers.SetCounters((long)Math.Min(added, long.MaxValue), (long)Math.Min(duplicates, long.MaxValue));
    }

    /// <summary>Finishes loading the stream, and checks that every pending entry belongs to a consumer.</summary>
    public void End() => CheckAssigned();

    private static StreamId Id(RdbStreamId id) => new(id.Ms, id.Sequence);

    private void CheckAssigned()
    {
        if (_hasGroup && _pending.Count > 0)
        {
            throw new RdbRefusedException("a stream's group with a pending entry that no consumer has");
        }
    }
}
