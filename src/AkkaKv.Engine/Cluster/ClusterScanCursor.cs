using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// The cursor of CLUSTERSCAN: <c>version.base.table-{tag}-position</c>. The tag hashes to <see cref="Slot"/>, so clients and routers send it to that slot's
/// shard as if it were a key.
/// </summary>
/// <remarks>
/// All slots below <see cref="Slot"/> have been scanned. Keys are not indexed by slot, so one pass over a shard's hash table returns the keys of all its slots
/// from <see cref="Slot"/> on. While the slot map is unchanged, every shard that owns a slot from <see cref="Base"/> up to <see cref="Slot"/> has therefore
/// been scanned completely. After a map change only the slots below <see cref="Slot"/> count as scanned, and some keys are returned twice.
/// </remarks>
/// <param name="Slot">The first slot that the scan has not finished.</param>
/// <param name="MapVersion">
/// The version of the slot map that has been in force since the scan reached hash slot <paramref name="Base"/>; 0 if the scan has not begun on any shard.
/// </param>
/// <param name="Base">The hash slot that the scan had reached when it first used slot map version <paramref name="MapVersion"/>.</param>
/// <param name="Table">Identifies the hash table in which <paramref name="Position"/> is valid.</param>
/// <param name="Position">The scan cursor within the shard's hash table.</param>
internal readonly record struct ClusterScanCursor(int Slot, long MapVersion = 0, int Base = 0, uint Table = 0, ulong Position = 0)
{
    private const int LengthMax = 128;

    /// <summary>An id for a hash table, equal on all nodes of a shard that share a hash seed. It does not reveal the seed.</summary>
    public static uint TableOf(string shardName, ulong hashSeed) =>
        BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{hashSeed} {shardName}")))) >> 8;

    /// <summary>
    /// Parses a CLUSTERSCAN cursor. If the text before the hash tag is not in AkkaKv's format, as in Valkey's <c>0-{tag}-0</c>, the scan restarts at the tag's
    /// slot.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out ClusterScanCursor cursor)
    {
        cursor = default;
        int open = text.IndexOf("-{"u8);
        int close = text.IndexOf("}-"u8);
        if (text.Length > LengthMax || open < 0 || close <= open + 2
            || !ulong.TryParse(text[(close + 2)..], NumberStyles.None, CultureInfo.InvariantCulture, out ulong position))
        {
            return false;
        }

        cursor = new ClusterScanCursor(KeySlot.Of(text));
        if (Encoding.Latin1.GetString(text[..open]).Split('.') is [var first, var second, var third]
            && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out long version)
            && int.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out int start) && start <= cursor.Slot
            && uint.TryParse(third, NumberStyles.None, CultureInfo.InvariantCulture, out uint table))
        {
            cursor = new ClusterScanCursor(cursor.Slot, version, start, table, position);
        }

        return true;
    }

    /// <summary>
    /// Returns the cursor from which the shard that owns <see cref="Slot"/> continues CLUSTERSCAN. The scan of that shard restarts if the cursor belongs to a
    /// different hash table, or if the shard acquired the slot after its scan began.
    /// </summary>
    public ClusterScanCursor Resume(SlotMap map, uint table)
    {
        if (Position != 0 && Table == table && MapVersion <= map.Version && map.SinceOf(Slot) <= MapVersion)
        {
            return this;
        }

        return new ClusterScanCursor(Slot, map.Version, MapVersion == map.Version ? Base : Slot, table);
    }

    /// <summary>Returns the cursor with which CLUSTERSCAN continues after it has finished scanning one shard; null if all slots have been scanned.</summary>
    public ClusterScanCursor? AfterPass(SlotMap map)
    {
        bool isSameMap = MapVersion == map.Version;
        var done = new HashSet<int> { -1 };
        for (int slot = isSameMap ? Base : Slot; slot <= Slot; slot++)
        {
            done.Add(map.IndexOfOwner(slot));
        }

        for (int slot = Slot + 1; slot < KeySlot.Count; slot++)
        {
            if (!done.Contains(map.IndexOfOwner(slot)) || (!isSameMap && map.SinceOf(slot) > MapVersion))
            {
                return isSameMap ? new ClusterScanCursor(slot, MapVersion, Base) : new ClusterScanCursor(slot);
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{MapVersion}.{Base}.{Table}-{{{SlotHashTags.Of(Slot)}}}-{Position}");
}
