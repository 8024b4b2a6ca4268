using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>The capacity of a large list's node: <c>list-max-listpack-size</c>, fitted to the allocator's block sizes.</summary>
/// <param name="setting">
/// The value of <c>list-max-listpack-size</c>. Positive: that many elements per node, but no more than 8 KB; -1 to -5: 4, 8, 16, 32, 64 KB.
/// </param>
internal readonly struct ListNodeLimit(int setting)
{
    private const int SafetyLimit = 8192;
    private const int SmallestLimit = 4096;

    /// <summary>The most elements in one list node.</summary>
    public int Count => setting >= 0 ? Math.Max(setting, 1) : int.MaxValue;

    /// <summary>The most bytes that Redis would allow in a list node's listpack.</summary>
    public int ListpackLength => setting >= 0 ? SafetyLimit : SmallestLimit << (Math.Min(-setting, 5) - 1);

    /// <summary>The most bytes of entries in one list node. A larger element gets a node of its own.</summary>
    public int Length
    {
        get
        {
            var limit = ListpackLength;
            return Math.Min(limit, limit <= SafetyLimit ? SizeClasses.MaxSize : limit) - ListNode.HeadSize;
        }
    }
}
