namespace AkkaKv.Keyspace.Values.Types;

/// <summary>A module's type that keeps an index of its keys in each database; see <see cref="DatabaseContents.IndexOf"/>.</summary>
internal interface IIndexedValueOperations
{
    /// <summary>Called when a value has been stored under a key, including a new name.</summary>
    void AddToIndex(DatabaseContents contents, KeyValueMemoryBlock entry);

    /// <summary>Called before a key is removed, overwritten or renamed.</summary>
    void RemoveFromIndex(DatabaseContents contents, KeyValueMemoryBlock entry);
}
