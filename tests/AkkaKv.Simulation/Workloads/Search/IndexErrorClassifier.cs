using AkkaKv.Protocol;

namespace AkkaKv.Simulation.Workloads.Search;

/// <summary>Classifies the errors of index commands.</summary>
internal static class IndexErrorClassifier
{
    /// <summary>Whether a reply is the error that no shard has the index.</summary>
    public static bool IsUnknown(RespValue? reply) => Says(reply, "no such index");

    /// <summary>Whether a reply is an error saying that a shard lacks the search index or one of its fields, or defines the index differently.</summary>
    public static bool IsIncomplete(RespValue? reply) =>
        IsUnknown(reply) || Says(reply, "lacks this index") || Says(reply, "define this index differently") || Says(reply, "unknown field");

    /// <summary>Whether a reply is the timeout error of a query at a frozen or slow master.</summary>
    public static bool IsTimeout(RespValue? reply) => Says(reply, "timeout");

    public static bool Says(RespValue? reply, string words) => reply is { IsError: true } && reply.Text.Contains(words, StringComparison.OrdinalIgnoreCase);
}
