namespace AkkaKv.Replication;

/// <summary>A loss of power after which a shard went on by itself. Writes that were acknowledged between the two times may be missing.</summary>
/// <param name="WritesMissingFrom">The Unix time in seconds before which no acknowledged write is missing.</param>
/// <param name="ResumedAt">The Unix time in seconds at which the shard went on.</param>
public sealed record PowerLoss(long WritesMissingFrom, long ResumedAt);
