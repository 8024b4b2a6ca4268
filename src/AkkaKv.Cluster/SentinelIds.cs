using System.Security.Cryptography;
using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Cluster;

/// <summary>
/// Sentinel ids: 40 hexadecimal digits, as in Redis. An id is derived from the cluster and node names, so every sentinel can compute the ids of all declared
/// voters, and a sentinel that lost its disk remains the same voter. Where sentinels discover each other the id is random, because their names may be equal.
/// </summary>
public static class SentinelIds
{
    private const int Digits = 40;

    /// <summary>Whether a text is a sentinel id rather than a name. Redis Sentinels are declared by id, because their ids cannot be computed.</summary>
    public static bool Is(string text) => text.Length == Digits && text.All(char.IsAsciiHexDigitLower);

    /// <summary>Generates a random sentinel id.</summary>
    public static string Random(IRandomSource random) => random.NextHex(Digits);

    /// <summary>Derives a sentinel's id from its cluster name and node name.</summary>
    /// <param name="clusterName">The cluster's name, from <c>akkakv.cluster.name</c>.</param>
    /// <param name="nodeName">The sentinel's node name, from <c>akkakv.name</c>.</param>
    public static string Of(string clusterName, string nodeName) =>
        Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes($"akkakv sentinel\n{clusterName}\n{nodeName}")));
}
