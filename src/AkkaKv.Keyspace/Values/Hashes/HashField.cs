namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>A field of a hash with its value, viewed without copying.</summary>
public readonly ref struct HashField
{
    internal HashField(CollectionElement name, CollectionElement value, long expireAtMs = Database.NoExpiry)
    {
        Name = name;
        Value = value;
        ExpireAtMs = expireAtMs;
    }

    internal HashField(KeyValueMemoryBlock element)
    {
        Name = new CollectionElement(element.Key);
        Value = new CollectionElement(element.Value);
        ExpireAtMs = element.ExpireAtMs;
    }

    /// <summary>The hash field's name.</summary>
    public CollectionElement Name { get; }

    /// <summary>The hash field's value.</summary>
    public CollectionElement Value { get; }

    /// <summary>When the field expires, Unix milliseconds, or <see cref="Database.NoExpiry"/>.</summary>
    public long ExpireAtMs { get; }
}

/// <summary>Called with each hash field that an iteration finds. It must not change the database.</summary>
/// <param name="state">The state that the caller passed to the iteration.</param>
/// <param name="field">The field, valid during the call.</param>
public delegate void HashFieldVisitor<TState>(ref TState state, HashField field);
