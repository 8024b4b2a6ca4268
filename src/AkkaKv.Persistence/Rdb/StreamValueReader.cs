using System.Buffers.Binary;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb.Packed;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Reads a Redis stream value from an RDB incrementally: its listpack nodes, its metadata, its consumer groups with their pending entries and consumers, and
/// then its idempotent producers. As in <see cref="RdbValueReader"/>, a method that returns false must be called again with more bytes.
/// </summary>
internal sealed class StreamValueReader(IRdbValueSink sink, RdbLimits limits)
{
    private const int IdSize = 16;

    private readonly RdbStringReader _first = new(limits);
    private readonly RdbStringReader _second = new(limits);

    private byte[] _producer = [];
    private RdbStreamValueSection _section;
    private bool _hasCounters;
    private bool _hasActiveTime;
    private bool _hasNacked;
    private bool _hasProducers;
    private ulong _nodes;
    private ulong _groups;
    private ulong _pending;
    private ulong _consumers;
    private ulong _consumerPending;
    private ulong _nacked;
    private ulong _producers;
    private ulong _idempotentIds;
    private RdbStreamId? _lastNode;
    private RdbStreamId? _lastEntry;

    /// <summary>The section of a Redis stream value that is read next from the RDB.</summary>
    private enum RdbStreamValueSection
    {
        Node,
        State,
        Group,
        Pending,
        ConsumerCount,
        Consumer,
        ConsumerPending,
        NackedCount,
        Nacked,
        ProducerCount,
        Producer,
        Sent,
        ProducerTotals,
        Nothing,
    }

    /// <summary>True when the whole stream has been read.</summary>
    public bool IsComplete => _section == RdbStreamValueSection.Nothing;

    public bool TryBegin(byte type, scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out _nodes))
        {
            return false;
        }

        _hasCounters = type != RdbValueType.StreamListpacks;
        _hasActiveTime = type >= RdbValueType.StreamListpacks3;
        _hasProducers = type >= RdbValueType.StreamListpacks4;
        _hasNacked = type >= RdbValueType.StreamListpacks5;
        _section = _nodes > 0 ? RdbStreamValueSection.Node : RdbStreamValueSection.State;
        _lastNode = _lastEntry = null;
        sink.BeginStream(key, facts);
        return true;
    }

    public bool TryContinue(ref RdbCursor cursor) => _section switch
    {
        RdbStreamValueSection.Node => TryNode(ref cursor),
        RdbStreamValueSection.State => TryState(ref cursor),
        RdbStreamValueSection.Group => TryGroup(ref cursor),
        RdbStreamValueSection.Pending => TryPending(ref cursor),
        RdbStreamValueSection.ConsumerCount => TryConsumerCount(ref cursor),
        RdbStreamValueSection.Consumer => TryConsumer(ref cursor),
        RdbStreamValueSection.ConsumerPending => TryConsumerPending(ref cursor),
        RdbStreamValueSection.NackedCount => TryNackedCount(ref cursor),
        RdbStreamValueSection.Nacked => TryNacked(ref cursor),
        _ => TryProducers(ref cursor),
    };

    private bool TryNode(ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var id) || !_second.TryReadNode(ref cursor, out var listpack))
        {
            return false;
        }

        if (id.Length != IdSize)
        {
            throw new RdbRefusedException("a stream with a node whose id is invalid");
        }

        var master = Id(id);
        if (PackedValueReader.CheckListpack(ref listpack) == 0)
        {
            throw new RdbRefusedException("a stream with an empty node");
        }

        if (_lastNode is { } before && master.CompareTo(before) <= 0)
        {
            throw new RdbRefusedException("a stream with nodes that are not in order");
        }

        var count = StreamNode.Check(listpack, master, ref _lastEntry);
        if (count < 0)
        {
            throw new RdbRefusedException("a stream with a damaged node");
        }

        sink.OnStreamNode(master, listpack, count);
        _lastNode = master;
        if (--_nodes == 0)
        {
            _section = RdbStreamValueSection.State;
        }

        return true;
    }

    private bool TryState(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var length) || !TryId(ref cursor, out var last))
        {
            return false;
        }

        var state = new RdbStreamMetadata(length, last, null, null, null);
        if (_hasCounters)
        {
            if (!TryId(ref cursor, out var first) || !TryId(ref cursor, out var deleted) || !cursor.TryNumber(out var added))
            {
                return false;
            }

            state = new RdbStreamMetadata(length, last, first, deleted, added);
        }

        if (!cursor.TryNumber(out var groups))
        {
            return false;
        }

        _groups = groups;
        sink.OnStreamState(state);
        NextGroup();
        return true;
    }

    private bool TryGroup(ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var name) || !TryId(ref cursor, out var last))
        {
            return false;
        }

        ulong read = 0;
        if ((_hasCounters && !cursor.TryNumber(out read)) || !cursor.TryNumber(out var pending))
        {
            return false;
        }

        _groups--;
        _pending = pending;
        _section = pending > 0 ? RdbStreamValueSection.Pending : RdbStreamValueSection.ConsumerCount;
        sink.OnStreamGroup(name, last, _hasCounters ? (long)read : null);
        return true;
    }

    private bool TryPending(ref RdbCursor cursor)
    {
        if (!cursor.TryBytes(IdSize, out var id) || !cursor.TryInt64(out var deliveredAtMs) || !cursor.TryNumber(out var deliveries))
        {
            return false;
        }

        sink.OnStreamPending(Id(id), deliveredAtMs, deliveries);
        if (--_pending == 0)
        {
            _section = RdbStreamValueSection.ConsumerCount;
        }

        return true;
    }

    private bool TryConsumerCount(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var consumers))
        {
            return false;
        }

        _consumers = consumers;
        NextConsumer();
        return true;
    }

    private bool TryConsumer(ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var name) || !cursor.TryInt64(out var seenAtMs))
        {
            return false;
        }

        long activeAtMs = 0;
        if ((_hasActiveTime && !cursor.TryInt64(out activeAtMs)) || !cursor.TryNumber(out var pending))
        {
            return false;
        }

        _consumers--;
        _consumerPending = pending;
        _section = RdbStreamValueSection.ConsumerPending;
        sink.OnStreamConsumer(name, seenAtMs, _hasActiveTime ? activeAtMs : null);
        if (pending == 0)
        {
            NextConsumer();
        }

        return true;
    }

    private bool TryConsumerPending(ref RdbCursor cursor)
    {
        if (!cursor.TryBytes(IdSize, out var id))
        {
            return false;
        }

        sink.OnStreamConsumerPending(Id(id));
        if (--_consumerPending == 0)
        {
            NextConsumer();
        }

        return true;
    }

    private void NextConsumer()
    {
        if (_consumers > 0)
        {
            _section = RdbStreamValueSection.Consumer;
        }
        else if (_hasNacked)
        {
            _section = RdbStreamValueSection.NackedCount;
        }
        else
        {
            NextGroup();
        }
    }

    private void NextGroup() =>
        _section = _groups > 0 ? RdbStreamValueSection.Group : _hasProducers ? RdbStreamValueSection.ProducerCount : RdbStreamValueSection.Nothing;

    private bool TryNackedCount(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out _nacked))
        {
            return false;
        }

        NextNacked();
        return true;
    }

    private bool TryNacked(ref RdbCursor cursor)
    {
        if (!cursor.TryBytes(IdSize, out var id))
        {
            return false;
        }

        sink.OnStreamNacked(Id(id));
        _nacked--;
        NextNacked();
        return true;
    }

    private void NextNacked()
    {
        if (_nacked > 0)
        {
            _section = RdbStreamValueSection.Nacked;
        }
        else
        {
            NextGroup();
        }
    }

    /// <summary>Reads a stream's idempotency data: the limits, each producer with its ids, and the counters.</summary>
    private bool TryProducers(ref RdbCursor cursor)
    {
        switch (_section)
        {
            case RdbStreamValueSection.ProducerCount:
                if (!cursor.TryNumber(out var durationSeconds) || !cursor.TryNumber(out var maxSize) || !cursor.TryNumber(out _producers))
                {
                    return false;
                }

                sink.OnStreamIdempotencyLimits(durationSeconds, maxSize);
                NextProducer();
                return true;
            case RdbStreamValueSection.Producer:
                if (!_first.TryRead(ref cursor, out var producer) || !cursor.TryNumber(out _idempotentIds))
                {
                    return false;
                }

                _producer = producer.ToArray();
                _producers--;
                NextIdempotentId();
                return true;
            case RdbStreamValueSection.Sent:
                if (!_first.TryRead(ref cursor, out var name) || !TryId(ref cursor, out var entryId))
                {
                    return false;
                }

                sink.OnStreamIdempotentId(_producer, name, entryId);
                _idempotentIds--;
                NextIdempotentId();
                return true;
            default:
                if (!cursor.TryNumber(out var added) || !cursor.TryNumber(out var duplicates))
                {
                    return false;
                }

                sink.OnStreamIdempotencyCounters(added, duplicates);
                _producer = [];
                _section = RdbStreamValueSection.Nothing;
                return true;
        }
    }

    private void NextProducer() => _section = _producers > 0 ? RdbStreamValueSection.Producer : RdbStreamValueSection.ProducerTotals;

    private void NextIdempotentId()
    {
        if (_idempotentIds > 0)
        {
            _section = RdbStreamValueSection.Sent;
        }
        else
        {
            NextProducer();
        }
    }

    private static bool TryId(ref RdbCursor cursor, out RdbStreamId id)
    {
        id = default;
        if (!cursor.TryNumber(out var ms) || !cursor.TryNumber(out var sequence))
        {
            return false;
        }

        id = new RdbStreamId(ms, sequence);
        return true;
    }

    private static RdbStreamId Id(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[sizeof(ulong)..]));
}
