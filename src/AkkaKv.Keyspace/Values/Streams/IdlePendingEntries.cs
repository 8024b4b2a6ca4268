namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// Enumerates a consumer group's pending entries in the order in which XREADGROUP CLAIM takes them: first those released by XNACK, in order of release, then
/// the others, longest idle first. An entry that is claimed during the enumeration is not returned again.
/// </summary>
public unsafe struct IdlePendingEntries
{
    private readonly ConsumerGroupState* _group;
    private readonly long _deliveredByMs;
    private readonly ulong _serialEnd;
    private StreamId _next;
    private bool _isPastNacked;

    internal IdlePendingEntries(ConsumerGroupState* group, long deliveredByMs)
    {
        _group = group;
        _deliveredByMs = deliveredByMs;
        _serialEnd = group->NextSerial;
    }

    /// <summary>The entry at the enumerator's position.</summary>
    public PendingEntry Current { get; private set; }

    /// <summary>Advances to the next pending entry; false at the end.</summary>
    public bool MoveNext()
    {
        var position = _isPastNacked ? default : new StreamIdTree(&_group->Nacked, null).Seek(_next);
        if (!position.Exists)
        {
            _next = _isPastNacked ? _next : StreamId.Min;
            _isPastNacked = true;
            position = new StreamIdTree(&_group->ByTime, null).Seek(_next);
        }

        Current = new PendingEntry(position);
        return position.Exists && Current.DeliveredAtMs <= _deliveredByMs && Current.State->Serial < _serialEnd && position.Id.TryNext(out _next);
    }
}
