namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>A producer that uses idempotent XADD, viewed without copying; valid until the stream changes.</summary>
public readonly unsafe struct StreamProducer
{
    private readonly EntryBlock _element;

    internal StreamProducer(EntryBlock element)
    {
        _element = element;
    }

    /// <summary>The producer's name.</summary>
    public ReadOnlySpan<byte> Name => _element.Key;

    /// <summary>The number of idempotent ids recorded for the producer.</summary>
    public long IdCount => ProducerState.Of(_element)->Ids.Count;

    /// <summary>The producer's oldest idempotent id.</summary>
    public IdempotentId Oldest => new(new EntryBlock(ProducerState.Of(_element)->Oldest));
}

/// <summary>An idempotent id of a producer, viewed without copying; valid until the stream changes. <c>default</c> stands for none.</summary>
public readonly unsafe struct IdempotentId
{
    private readonly EntryBlock _element;

    internal IdempotentId(EntryBlock element)
    {
        _element = element;
    }

    /// <summary>Whether the idempotent id that was looked up exists.</summary>
    public bool Exists => !_element.IsNull;

    /// <summary>The idempotent id's text, as the producer sent it.</summary>
    public ReadOnlySpan<byte> Name => _element.Key;

    /// <summary>The id of the stream entry that was added with this idempotent id. The entry may have been deleted since.</summary>
    public StreamId EntryId => IdempotentIdState.Of(_element.Address)->EntryId;

    /// <summary>The producer's next newer id.</summary>
    public IdempotentId Next => new(new EntryBlock(IdempotentIdState.Of(_element.Address)->Next));
}
