namespace AkkaKv.Keyspace.Values.Types;

/// <summary>A type whose values have several blocks, but no elements that a snapshot tracks; see <see cref="Snapshots.FlatValueSnapshot"/>.</summary>
internal interface IFlatStructureOperations : IMultiBlockValueOperations
{
    /// <summary>The address of a block that belongs to the value for as long as the value is unchanged; 0 if it has none.</summary>
    nint RootBlockOf(KeyValueMemoryBlock entry);
}
