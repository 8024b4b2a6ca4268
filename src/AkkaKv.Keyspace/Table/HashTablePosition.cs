namespace AkkaKv.Keyspace.Table;

/// <summary>The location of an entry in a hash table; valid until the table changes. <c>default</c> means none.</summary>
/// <remarks>
/// A hash table position is packed into one machine word, so that an <see cref="Keyspace.KeyValueEntry"/> is passed in two registers. The packing relies on
/// addresses having 48 bits, as the table's buckets do.
/// </remarks>
internal readonly unsafe struct HashTablePosition(HashTableBucket* bucket, int index)
{
    private const int IndexBits = 4;

    private readonly ulong _packed = ((ulong)bucket << IndexBits) | (uint)index;

    public HashTableBucket* Bucket => (HashTableBucket*)(_packed >> IndexBits);

    public int Index => (int)_packed & ((1 << IndexBits) - 1);

    public bool Exists => _packed != 0;

    public KeyValueMemoryBlock Entry => Exists ? new KeyValueMemoryBlock(Bucket->AddressAt(Index)) : default;
}
