namespace AkkaKv.Slots;

/// <summary>
/// The cluster id that a process claims: an id of 32 hexadecimal digits, <see cref="Pending"/>, or empty. Redis, earlier versions and processes without
/// <c>akkakv.cluster.port</c> claim none, and are accepted everywhere.
/// </summary>
public static class ClusterIds
{
    /// <summary>The cluster id claimed by a process that belongs to a cluster but has not learned the real id yet.</summary>
    public const string Pending = "pending";

    /// <summary>The number of hexadecimal digits in a cluster id.</summary>
    public const int Length = 32;

    /// <summary>Whether the text is a valid cluster id.</summary>
    public static bool IsId(string text) => text.Length == Length && text.All(char.IsAsciiHexDigitLower);

    /// <summary>
    /// Whether two processes' cluster ids allow them to exchange control messages and data. A process that has not learned its cluster's id yet does not match
    /// a process that has an id. If both belong to the same cluster, the former learns the id within a second.
    /// </summary>
    public static bool Match(string own, string other) => own.Length == 0 || other.Length == 0 || own == other;

    /// <summary>Whether two processes are known to belong to different clusters.</summary>
    public static bool Conflict(string own, string other) => own != other && IsId(own) && IsId(other);
}
