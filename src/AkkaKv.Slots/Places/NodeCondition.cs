namespace AkkaKv.Slots;

/// <summary>The part of a data node's status that placement by zones needs.</summary>
/// <param name="Zone">The zone that it names; empty: none. Null from an earlier release, which cannot take part in a repair.</param>
/// <param name="Source">The master whose stream it gets: itself if it is a master, and null while its link is down.</param>
/// <param name="Members">The members of its quorum, as far as it has got the stream; empty without a quorum.</param>
public sealed record NodeCondition(string? Zone, ShardNode? Source, IReadOnlyList<string> Members);
