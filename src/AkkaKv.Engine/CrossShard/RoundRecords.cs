using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Storage;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>This shard's part in a round that another shard coordinates.</summary>
/// <param name="state">The part's last record.</param>
/// <param name="locks">Its locks; null once it is executed.</param>
/// <param name="sinceMs">When the record was applied, in monotonic milliseconds.</param>
internal sealed class StoredPart(PartState state, HeldLocks? locks, long sinceMs)
{
    public PartState State => state;

    public HeldLocks? Locks => locks;

    public long SinceMs => sinceMs;
}

/// <summary>The state of rounds that must survive a failover. Only records change it, so it always matches the keys.</summary>
internal sealed class RoundRecords(IServerControl server, KeyLocks locks, CommandEffects effects, MaxMemoryAccounting memory)
{
    private readonly Dictionary<long, StoredPart> _parts = [];
    private readonly Dictionary<long, RoundDecided> _decided = [];

    public IReadOnlyDictionary<long, StoredPart> Parts => _parts;

    /// <summary>The rounds that this shard has committed, and whose other parts are not known to have run.</summary>
    public IReadOnlyDictionary<long, RoundDecided> Decided => _decided;

    /// <summary>The encoded size of all of this.</summary>
    public long Bytes { get => memory.RoundRecordBytes; private set => memory.RoundRecordBytes = value; }

    /// <summary>At a master, writes a record into the stream and applies it.</summary>
    public void Propagate(StreamRecord record)
    {
        effects.PropagateRecord(RoundRecordTrimmer.Trim(record));
        TryApply(record);
    }

    /// <summary>Applies a record. Returns false if it is of another kind.</summary>
    public bool TryApply(StreamRecord? record)
    {
        switch (record)
        {
            case { Part: { } part }:
                RemovePart(part.Round);
                _parts[part.Round] = new StoredPart(part, part.IsExecuted ? null : locks.Take(part), server.MonotonicMs);
                Bytes += part.CalculateSize();
                return true;
            case { PartsForgotten: { } forgotten }:
                foreach (long round in forgotten.Rounds)
                {
                    RemovePart(round);
                }

                return true;
            case { RoundDecided: { } decided }:
                Bytes += _decided.TryAdd(decided.Round, decided) ? decided.CalculateSize() : 0;
                return true;
            case { HasRoundFinished: true }:
                RemoveDecided(record.RoundFinished);
                return true;
            default:
                return false;
        }
    }

    /// <summary>The records that rebuild all of this.</summary>
    public IEnumerable<StreamRecord> GetRecords() => _parts.Values.Select(part => new StreamRecord { Part = part.State })
        .Concat(_decided.Values.Select(round => new StreamRecord { RoundDecided = round }))
        .Select(RoundRecordTrimmer.Trim);

    public void Clear()
    {
        Array.ForEach([.. _parts.Keys], RemovePart);
        Array.ForEach([.. _decided.Keys], RemoveDecided);
    }

    private void RemovePart(long round)
    {
        if (_parts.Remove(round, out StoredPart? part))
        {
            Bytes -= part.State.CalculateSize();
            locks.Release(part.Locks);
        }
    }

    private void RemoveDecided(long round) => Bytes -= _decided.Remove(round, out RoundDecided? decided) ? decided.CalculateSize() : 0;
}
