using System.Numerics;

namespace AkkaKv.Keyspace.Table;

/// <summary>Enumerates all entries of a table that does not change meanwhile, in unspecified order.</summary>
internal unsafe struct TableEnumerator
{
    private BucketArray _array;
    private BucketArray _nextArray;
    private ulong _index;
    private HashTableBucket* _bucket;
    private uint _left;

    public TableEnumerator(HashTableHeader* root)
    {
        _array = root->Main;
        _nextArray = root->Target;

        // If the hash table is being resized, skip the old buckets that are already rehashed: they are empty, and their memory may have been freed.
        _index = root->MovedBuckets;
    }

    /// <summary>The entry at the enumerator's position.</summary>
    public KeyValueMemoryBlock Current { get; private set; }

    public bool MoveNext()
    {
        while (_left == 0)
        {
            if (!MoveToNextBucket())
            {
                return false;
            }
        }

        Current = new KeyValueMemoryBlock(_bucket->AddressAt(BitOperations.TrailingZeroCount(_left)));
        _left &= _left - 1;
        return true;
    }

    private bool MoveToNextBucket()
    {
        _bucket = _bucket == null ? null : _bucket->Next;
        while (_bucket == null)
        {
            if (_array.IsNull)
            {
                return false;
            }

            if (_index <= _array.Mask)
            {
                _bucket = _array.Find(_index++);
                continue;
            }

            _array = _nextArray;
            _nextArray = default;
            _index = 0;
        }

        _left = _bucket->Occupied;
        return true;
    }
}
