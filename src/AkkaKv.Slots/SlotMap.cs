using AkkaKv.Platform;

namespace AkkaKv.Slots;

/// <summary>Maps each hash slot to its shard. Immutable: each change creates the next version, and the sentinels agree on one map per version.</summary>
public sealed class SlotMap : IEquatable<SlotMap>
{
    /// <summary>The most shards that a map can have.</summary>
    public const int ShardsMax = 4096;

    /// <summary>The length that the slot map's shard list may reach before a new shard reuses the index of an emptied one.</summary>
    private const int IndexesKept = 1024;

    private const ushort NoOwner = ushort.MaxValue;

    private readonly ushort[] _owners;

    /// <summary>
    /// All assigned slots as ranges, in ascending order. Building, sending and reading a slot map must work on these ranges rather than on single slots,
    /// because at the end of a slot move client requests are paused until that is done.
    /// </summary>
    private readonly SlotSpan[] _spans;

    private bool[]? _hasSlots;
    private Dictionary<string, int>? _indexByShard;

    /// <summary>Each shard's slot ranges, computed on demand and cached, since a slot map is immutable.</summary>
    private IReadOnlyList<SlotRange>?[]? _ranges;

    private SlotMap(long version, IReadOnlyList<string> shards, ushort[] owners, SlotSpan[] spans, IReadOnlyList<SlotMove> moves) =>
        (Version, Shards, _owners, _spans, Moves) = (version, shards, owners, spans, moves);

    /// <summary>The map's version, which starts at 1 and grows with each change.</summary>
    public long Version { get; }

    /// <summary>The names of the shards, in the order in which they were declared or added.</summary>
    public IReadOnlyList<string> Shards { get; }

    /// <summary>The slot moves in progress. No slot is in two moves.</summary>
    public IReadOnlyList<SlotMove> Moves { get; }

    /// <summary>The number of slots that are assigned to any shard.</summary>
    public int AssignedCount => _spans.Sum(span => span.Range.Count);

    /// <summary>The first map of a cluster: every shard has about the same number of slots, in one range.</summary>
    public static SlotMap Even(IReadOnlyList<string> shards)
    {
        if (shards.Count is 0 or > ShardsMax)
        {
            throw new ArgumentException($"A cluster has 1 to {ShardsMax} shards, not {shards.Count}.", nameof(shards));
        }

        var owners = new ushort[KeySlot.Count];
        var spans = new SlotSpan[shards.Count];
        var first = 0;
        for (var shard = 0; shard < shards.Count; shard++)
        {
            // Divide the slots as redis-cli --cluster create does.
            var end = (int)Math.Round((shard + 1) * (double)KeySlot.Count / shards.Count, MidpointRounding.AwayFromZero);
            owners.AsSpan(first..end).Fill((ushort)shard);
            spans[shard] = new SlotSpan(new SlotRange(first, end - 1), 1);
            first = end;
        }

        return new SlotMap(1, [.. shards], owners, spans, []);
    }

    /// <summary>Builds a slot map from its parts, as it was stored or sent.</summary>
    /// <param name="version">The map's version.</param>
    /// <param name="shards">Every shard with its slots; no shard or slot may appear twice.</param>
    /// <param name="moves">The slot moves in progress; null for none.</param>
    /// <exception cref="FormatException">The version, shards and moves do not form a valid slot map.</exception>
    public static SlotMap Of(long version, IReadOnlyList<(string Shard, IReadOnlyList<SlotSpan> Slots)> shards, IReadOnlyList<SlotMove>? moves = null)
    {
        if (version < 1 || shards.Count is 0 or > ShardsMax || shards.Select(shard => shard.Shard).Distinct(StringComparer.Ordinal).Count() < shards.Count)
        {
            throw new FormatException("A slot map has a version from 1 on and shards with different names.");
        }

        var owners = new ushort[KeySlot.Count];
        owners.AsSpan().Fill(NoOwner);
        for (var shard = 0; shard < shards.Count; shard++)
        {
            foreach (var ((first, last), from, _) in shards[shard].Slots)
            {
                if (first < 0 || last >= KeySlot.Count || first > last || from < 1 || from > version
                    || owners.AsSpan(first, last - first + 1).ContainsAnyExcept(NoOwner))
                {
                    throw new FormatException($"The slots {first} to {last} of shard '{shards[shard].Shard}' are invalid, or also belong to another shard.");
                }

                owners.AsSpan(first, last - first + 1).Fill((ushort)shard);
            }
        }

        var map = new SlotMap(version, [.. shards.Select(shard => shard.Shard)], owners, Join(shards.SelectMany(shard => shard.Slots), owners), []);
        foreach (var move in moves ?? [])
        {
            map = map.With(move) ?? throw new FormatException($"The slots {move} cannot be moved in this map.");
        }

        return map;
    }

    /// <summary>Whether the shard at this index in <see cref="Shards"/> has slots or is about to get its first ones.</summary>
    public bool IsInUse(int shard) => HasSlots(shard) || Moves.Any(move => move.To == Shards[shard]);

    /// <summary>Whether the shard at this index in <see cref="Shards"/> has slots. An emptied shard keeps its index, even if it no longer exists.</summary>
    public bool HasSlots(int shard)
    {
        if (_hasSlots is null)
        {
            var hasSlots = new bool[Shards.Count];
            foreach (var span in _spans)
            {
                hasSlots[_owners[span.Range.First]] = true;
            }

            _hasSlots = hasSlots;
        }

        return _hasSlots[shard];
    }

    /// <summary>The index of a slot's shard in <see cref="Shards"/>; -1 if the slot is unassigned.</summary>
    public int IndexOfOwner(int slot) => _owners[slot] == NoOwner ? -1 : _owners[slot];

    /// <summary>The index of a shard in <see cref="Shards"/>; -1 if it is not listed.</summary>
    public int IndexOf(string shard) =>
        (_indexByShard ??= Shards.Index().ToDictionary(one => one.Item, one => one.Index, StringComparer.Ordinal)).GetValueOrDefault(shard, -1);

    /// <summary>The shard that owns a slot; null if it is unassigned.</summary>
    public string? OwnerOf(int slot) => IndexOfOwner(slot) is var index && index < 0 ? null : Shards[index];

    /// <summary>The version of the slot map in which the given slot was assigned to its current shard.</summary>
    public long SinceOf(int slot) => SpanOf(slot).Since;

    /// <summary>Whether the slot's previous shard handed it over itself. If so, that shard no longer serves it, and any keys left there are stale.</summary>
    public bool IsHandedOver(int slot) => SpanOf(slot).IsHandedOver;

    /// <summary>The move that a slot is in; null: none.</summary>
    public SlotMove? MoveOf(int slot)
    {
        foreach (var move in Moves)
        {
            if (move.Has(slot))
            {
                return move;
            }
        }

        return null;
    }

    /// <summary>The slots of a shard, in ascending order.</summary>
    public IReadOnlyList<SlotRange> RangesOf(string shard)
    {
        if (IndexOf(shard) is var index && index < 0)
        {
            return [];
        }

        _ranges ??= new IReadOnlyList<SlotRange>?[Shards.Count];
        return _ranges[index] ??= SlotRange.Join(SpansOf(shard).Select(span => span.Range));
    }

    /// <summary>The slots of a shard, with the versions that assigned them.</summary>
    public IReadOnlyList<SlotSpan> SpansOf(string shard)
    {
        var index = IndexOf(shard);
        return Array.FindAll(_spans, span => _owners[span.Range.First] == index);
    }

    /// <summary>
    /// Returns the next version of the slot map, in which the given slot move has begun; null if the move is not possible. If the target shard is new, it is
    /// added to the map.
    /// </summary>
    public SlotMap? Begin(SlotMove move) => With(move)?.Next();

    /// <summary>
    /// Returns the next version of the slot map, in which the given move is complete and its slots belong to the target shard; null if there is no such move.
    /// </summary>
    public SlotMap? Complete(string moveId) =>
        Moves.FirstOrDefault(move => move.Id == moveId) is { } move ? Assign(move.Slots, move.To, isHandedOver: true) : null;

    /// <summary>Returns the next version of the slot map, in which the given slot move is cancelled; null if there is no such move.</summary>
    public SlotMap? Cancel(string moveId) =>
        Moves.Any(move => move.Id == moveId) ? new SlotMap(Version + 1, Shards, _owners, _spans, [.. Moves.Where(move => move.Id != moveId)]) : null;

    /// <summary>
    /// Returns the next version of the slot map, in which the given slots belong to <paramref name="shard"/>, which is added if it is new. This moves no keys:
    /// slots that may hold keys need a <see cref="SlotMove"/>.
    /// </summary>
    public SlotMap With(IEnumerable<SlotRange> slots, string shard) => Assign([.. slots], shard, isHandedOver: false);

    /// <summary>
    /// Whether this slot map equals <paramref name="earlier"/> or could have evolved from it. Every slot that this map shows as not reassigned since the
    /// earlier version must have the same assignment in both maps.
    /// </summary>
    public bool Follows(SlotMap earlier) => Version <= earlier.Version ? Equals(earlier) : Array.TrueForAll(_spans, span =>
        span.Since > earlier.Version
        || (earlier.SpanOf(span.Range.First) is var before && before.Since == span.Since && before.Range.Last >= span.Range.Last
            && earlier.OwnerOf(span.Range.First) == OwnerOf(span.Range.First)));

    /// <inheritdoc/>
    public bool Equals(SlotMap? other) =>
        other is not null && Version == other.Version && Shards.SequenceEqual(other.Shards, StringComparer.Ordinal)
            && _owners.AsSpan().SequenceEqual(other._owners)
        && _spans.SequenceEqual(other._spans) && Moves.SequenceEqual(other.Moves);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as SlotMap);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Version, Shards.Count);

    /// <inheritdoc/>
    public override string ToString() =>
        $"version {Version}: "
            + $"{string.Join("; ", Shards.Select(shard => $"{shard} {string.Join(' ', RangesOf(shard))}"))}{string.Concat(
                Moves.Select(move => $"; moving {move}"))}";

    private SlotMap Next() => new(Version + 1, Shards, _owners, _spans, Moves);

    /// <summary>A copy of the slot map with one more move; null if the source does not own the slots, or they are already moving.</summary>
    private SlotMap? With(SlotMove move)
    {
        var from = IndexOf(move.From);
        if (from < 0 || move.To.Length == 0 || move.From == move.To || move.Slots.Count == 0 || Moves.Any(other => other.Id == move.Id))
        {
            return null;
        }

        var last = -1;
        foreach (var range in move.Slots)
        {
            if (range.First <= last || range.Last < range.First || range.Last >= KeySlot.Count
                || _owners.AsSpan(range.First, range.Count).ContainsAnyExcept((ushort)from))
            {
                return null;
            }

            last = range.Last;
        }

        if (Moves.Any(other => other.HasAnyOf(move.Slots)))
        {
            return null;
        }

        return new SlotMap(Version, With(move.To), _owners, _spans, [.. Moves, move]);
    }

    /// <summary>
    /// Returns the list of shards with the given shard added. Other components refer to shards by index, so a shard keeps its index even after losing all its
    /// slots. A new shard reuses the index of an unused shard only when the list is very long.
    /// </summary>
    private List<string> With(string shard)
    {
        var shards = Shards.ToList();
        if (shards.Contains(shard))
        {
            return shards;
        }

        var free = shards.Count < IndexesKept ? -1 : Enumerable.Range(0, shards.Count).FirstOrDefault(index => !IsInUse(index), -1);
        if (free < 0)
        {
            shards.Add(shard);
        }
        else
        {
            shards[free] = shard;
        }

        return shards;
    }

    private SlotMap Assign(IReadOnlyList<SlotRange> slots, string shard, bool isHandedOver)
    {
        var shards = With(shard);
        var index = (ushort)shards.IndexOf(shard);
        var owners = _owners.ToArray();
        var next = Version + 1;
        List<SlotRange> given = [.. SlotRange.Join(slots).SelectMany(range => range.Without(RangesOf(shard)))];
        foreach (var range in given)
        {
            owners.AsSpan(range.First, range.Count).Fill(index);
        }

        var kept = _spans.SelectMany(span => span.Range.Without(given).Select(range => span with { Range = range }));

        // Drop any slot move in progress that includes one of the reassigned slots.
        var map = new SlotMap(
            next, shards, owners, Join(kept.Concat(given.Select(range => new SlotSpan(range, next, isHandedOver))), owners),
            [.. Moves.Where(move => !move.HasAnyOf(slots))]);
        Invariant.Check(map.Follows(this) && map.AssignedCount >= AssignedCount, "A new slot map changes only the owners of the slots that it moves.");
        return map;
    }

    private SlotSpan SpanOf(int slot)
    {
        for (var (low, high) = (0, _spans.Length - 1); low <= high;)
        {
            var middle = (low + high) / 2;
            if (slot < _spans[middle].Range.First)
            {
                high = middle - 1;
            }
            else if (slot > _spans[middle].Range.Last)
            {
                low = middle + 1;
            }
            else
            {
                return _spans[middle];
            }
        }

        return default;
    }

    /// <summary>Sorts and merges the ranges of slots, so that equal slot maps have identical lists of ranges.</summary>
    private static SlotSpan[] Join(IEnumerable<SlotSpan> spans, ushort[] owners)
    {
        var joined = new List<SlotSpan>();
        foreach (var span in spans.OrderBy(span => span.Range.First))
        {
            if (joined is [.., var last] && last.Range.Last + 1 == span.Range.First && owners[last.Range.Last] == owners[span.Range.First]
                && last with { Range = span.Range } == span)
            {
                joined[^1] = last with { Range = last.Range with { Last = span.Range.Last } };
            }
            else
            {
                joined.Add(span);
            }
        }

        return [.. joined];
    }
}
