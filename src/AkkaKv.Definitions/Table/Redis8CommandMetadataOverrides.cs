using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>
/// The command flags and command tips that differ in Redis 8.8, indexed by full command name. The command table itself holds the values of Redis 7.0.
/// </summary>
internal static class Redis8CommandMetadataOverrides
{
    private const string AllNodes = "request_policy:all_nodes response_policy:all_succeeded";

    public static CommandFlags Flags(string fullName, CommandFlags flags) => fullName switch
    {
        "blmove" or "blpop" or "brpop" or "brpoplpush" or "bzpopmax" or "bzpopmin" => flags & ~NoScript,
        "wait" or "waitaof" => (flags & ~NoScript) | Blocking,
        "hexpire" or "hexpireat" or "hpexpire" or "hpexpireat" => flags & ~DenyOom,
        "subscribe" or "psubscribe" or "ssubscribe" => flags | DenyOom,
        "cluster|count-failure-reports" or "cluster|info" or "cluster|keyslot" or "cluster|links" or "cluster|myid" or "cluster|myshardid" => flags | Loading,
        "cluster|nodes" or "cluster|replicas" or "cluster|shards" or "cluster|slaves" or "cluster|slots" => flags | Loading,
        _ => flags,
    };

    public static string Tips(string fullName, string tips) => fullName switch
    {
        "acl|deluser" or "acl|save" or "acl|setuser" or "client|setinfo" or "client|setname" or "config|resetstat" or "config|rewrite" => AllNodes,
        "cluster|myshardid" or "hpttl" or "httl" => "nondeterministic_output",
        "waitaof" => "request_policy:all_shards response_policy:agg_min",
        "latency|reset" => "request_policy:all_nodes response_policy:agg_sum",
        "msetnx" => "",
        "randomkey" or "scan" => tips + " response_policy:special",
        _ => tips,
    };
}
