namespace AkkaKv.Keyspace;

/// <summary>How a store counts its keys when it gets another <see cref="KeySlotGrouping"/>.</summary>
public enum KeyRecount
{
    /// <summary>Not at all, because no key changes its group.</summary>
    None,

    /// <summary>Before the call returns.</summary>
    AtOnce,

    /// <summary>By calls of <see cref="KeyValueStore.RecountSome"/>. Until their end, a database has the counts of the former grouping.</summary>
    InSlices,
}
