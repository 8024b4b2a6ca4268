namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>A producer that uses idempotent XADD, viewed without copying; valid until the stream changes.</summary>
public readonly unsafe struct IdempotentProducerView
{
    private readonly KeyValueMemoryBlock _element;

    internal IdempotentProducerView(KeyValueMemoryBlock element)
    {
        _element = element;
    }

    /// <summary>The name of the producer that uses idempotent XADD.</summary>
    public ReadOnlySpan<byte> Name => _element.Key;

    /// <summary>The number of XADD deduplication ids that the stream remembers for the producer.</summary>
    public long IdCount => IdempotentProducerState.Of(_element)->Ids.Count;

    /// <summary>The oldest deduplication id that the stream remembers for this producer of idempotent XADD.</summary>
    public IdempotentId Oldest => new(new KeyValueMemoryBlock(IdempotentProducerState.Of(_element)->Oldest));
}

/// <summary>
/// A deduplication id that a producer sent with an idempotent XADD. It points into the stream's memory, so it is valid only until the stream changes.
/// <c>default</c> means no id.
/// </summary>
public readonly unsafe struct IdempotentId
{
    private readonly KeyValueMemoryBlock _element;

    internal IdempotentId(KeyValueMemoryBlock element)
    {
        _element = element;
    }

    /// <summary>Whether the lookup of an XADD deduplication id found one.</summary>
    public bool Exists => !_element.IsNull;

    /// <summary>The deduplication id of an idempotent XADD, as the producer sent it.</summary>
    public ReadOnlySpan<byte> Name => _element.Key;

    /// <summary>The id of the stream entry that XADD added with this deduplication id. The entry may have been deleted since.</summary>
    public StreamId EntryId => XAddDeduplicationEntry.Of(_element.Address)->EntryId;

    /// <summary>The deduplication id that the same XADD producer sent after this one.</summary>
    public IdempotentId Next => new(new KeyValueMemoryBlock(XAddDeduplicationEntry.Of(_element.Address)->Next));
}
