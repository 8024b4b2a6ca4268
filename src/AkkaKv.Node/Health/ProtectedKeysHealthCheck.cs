using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Reports the masters whose eviction policy frees little or nothing, because their keys are protected.</summary>
internal static class ProtectedKeysHealthCheck
{
    /// <summary>The field of INFO that has the rules. A node without any leaves it out.</summary>
    public const string RulesField = "maxmemory_protected";

    /// <summary>Client buffers fluctuate, so a node that refuses writes can appear just below its limit.</summary>
    private const double Full = 0.99;

    private const double NearlyFull = 0.9;
    private const long Megabyte = 1024 * 1024;

    /// <summary>The rules of the masters, as in the setting; null if they have none. Rules that differ between masters are separated by semicolons.</summary>
    public static string? DescribeRules(ObservedCluster cluster) => DescribeField(cluster, RulesField);

    /// <summary>As <see cref="DescribeRules"/>, for any field of INFO that has rules.</summary>
    public static string? DescribeField(ObservedCluster cluster, string field) =>
        cluster.Shards.Select(shard => shard.Master.Info).Where(info => info["maxmemory"].Length > 0).Select(info => info[field]).Distinct().ToList()
            is var rules && rules.Exists(text => text.Length > 0)
            ? string.Join("; ", rules.Select(text => text.Length > 0 ? text : "nothing"))
            : null;

    public static IEnumerable<HealthFinding> Run(ObservedShard shard)
    {
        var (info, address) = (shard.Master.Info, shard.Master.Address);
        var (policy, limit) = (info["maxmemory_policy"], info.Number("maxmemory"));
        var kept = ReplicaMemory.CountedBytes(info) - info.Number("evictable_memory");

        // If the policy would evict nothing anyway, protection is not the reason, and memory_full or memory_low is reported.
        var wouldEvict = policy.StartsWith("volatile", StringComparison.Ordinal) ? ObservedNode.Count(info, "expires") > 0 : policy != "noeviction";
        var hasRules = info[RulesField].Length > 0;
        var hasOnlyStreams = info.Number("feed_count") > 0 && info["evictable_keys"] == "0" && ObservedNode.Count(info, "keys") > 0;
        if (!(hasRules || hasOnlyStreams) || !wouldEvict || limit == 0 || kept < NearlyFull * limit)
        {
            yield break;
        }

        var (severity, headline) = kept >= Full * limit && info.Number("evictable_keys") == 0
            ? (ProblemSeverity.Down, "Memory is full of keys that are protected from eviction, so writes are refused")
            : (ProblemSeverity.Warning, "Memory is nearly full of keys that are protected from eviction");
        var raised = (long)Math.Ceiling(1.25 * Math.Max(kept, LimitOf(shard.Master)) / Megabyte);
        var smaller = shard.Nodes.Where(node => LimitOf(node) is > 0 and var own && own < raised * Megabyte);
        var advice = hasRules
            ? "Let workers finish the jobs, delete protected keys, or protect fewer with akkakv protect remove. "
            : "Only the streams of change feeds are left. Let their readers acknowledge pending entries, or lower --max-length with akkakv feed add. ";
        yield return new("memory_protected", severity, headline,
            advice + "The command raises the limit until the next start, which needs memory for twice the new one.")
        {
            Shard = shard.Name,
            Process = address,
            Subject = address,
            Commands = [.. smaller.Select(node => HealthFinding.RedisCli(CopyPorts.MachineOf(node.Address), "config", "set", "maxmemory", $"{raised}mb"))],
        };
    }

    private static double LimitOf(ObservedNode node) => Math.Max(node.Info.Number("maxmemory"), node.Info.Number("machine_maxmemory"));
}
