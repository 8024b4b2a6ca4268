namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>A cursor at an id in an <see cref="StreamIdTree"/>; valid until the tree changes. <c>default</c> is at no id.</summary>
internal readonly unsafe struct IdTreeCursor(IdTreeNode* leaf, int index)
{
    public bool Exists => leaf != null;

    public StreamId Id => IdTreeNode.Ids(leaf)[index];

    /// <summary>The pointer that the tree stores for the stream id at this cursor.</summary>
    public byte* Value
    {
        get => (byte*)IdTreeNode.Values(leaf)[index];
        set => IdTreeNode.Values(leaf)[index] = (nint)value;
    }

    /// <summary>A cursor at the next larger stream id in the tree.</summary>
    public IdTreeCursor Next => index + 1 < leaf->Count ? new IdTreeCursor(leaf, index + 1)
        : leaf->Next == null ? default
        : new IdTreeCursor(leaf->Next, 0);

    /// <summary>A cursor at the next smaller stream id in the tree.</summary>
    public IdTreeCursor Previous => index > 0 ? new IdTreeCursor(leaf, index - 1)
        : leaf->Previous == null ? default
        : new IdTreeCursor(leaf->Previous, leaf->Previous->Count - 1);
}
