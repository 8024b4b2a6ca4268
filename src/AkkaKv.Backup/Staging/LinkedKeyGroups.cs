using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Staging;

/// <summary>
/// Groups the keys that commands such as RENAME use together. It is a union-find over hashes of the names, so its memory is fixed; a collision only makes a
/// group larger.
/// </summary>
internal sealed class LinkedKeyGroups
{
    private const int HashBits = 23;
    private const int PageBits = 10;

    /// <summary>For each hash, the distance to its parent, which is 0 for a root. Pages exist only where keys are linked.</summary>
    private readonly int[]?[] _pages = new int[]?[1 << (HashBits - PageBits)];

    public static int HashOf(ReadOnlySpan<byte> key) => (int)((Crc64.Append(0, key) * 0x9E3779B97F4A7C15) >> (64 - HashBits));

    public void Link(int hash, int other) => SetParent(GroupOf(other), GroupOf(hash));

    public int GroupOf(int hash)
    {
        for (var parent = ParentOf(hash); parent != hash; (hash, parent) = (parent, ParentOf(parent)))
        {
            SetParent(hash, ParentOf(parent));
        }

        return hash;
    }

    private int ParentOf(int hash) => hash + (_pages[hash >> PageBits]?[hash % (1 << PageBits)] ?? 0);

    private void SetParent(int hash, int parent) => (_pages[hash >> PageBits] ??= new int[1 << PageBits])[hash % (1 << PageBits)] = parent - hash;
}
