using AkkaKv.Client;

namespace AkkaKv.Node.Health;

/// <summary>Judges whether a replica has room for its data. A replica ignores its memory limit, and would begin to evict or refuse when promoted.</summary>
internal static class ReplicaMemory
{
    /// <summary>Machines of one type report slightly different memory, and a full cache on them is no reason for a warning.</summary>
    private const double Tolerance = 0.02;

    /// <summary>The bytes that count towards a node's <c>maxmemory</c>.</summary>
    public static double CountedBytes(ParsedInfoReply info) => info.Number("used_memory") - info.Number("mem_not_counted_for_evict");

    /// <summary>Whether a replica's data fill or exceed its limit, while its master has more room.</summary>
    public static bool IsTooSmall(ParsedInfoReply replica, ParsedInfoReply master)
    {
        var limit = replica.Number("maxmemory");
        var masterLimit = master.Number("maxmemory");
        var isSmaller = limit > 0 && (masterLimit == 0 || limit < (1 - Tolerance) * masterLimit);

        // A master keeps to the limit of a replica that shares its machine, whose share may differ from its own at any moment.
        return isSmaller && replica["machine_maxmemory"].Length == 0 && master["machine_maxmemory"].Length == 0
            && CountedBytes(replica) >= (1 - Tolerance) * limit;
    }
}
