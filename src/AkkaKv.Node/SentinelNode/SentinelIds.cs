using System.Security.Cryptography;
using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Node.SentinelNode;

/// <summary>
/// A sentinel's id: 40 hexadecimal digits, as Redis's. Made from the names of the cluster and of the node, so that every sentinel knows the ids of
/// all declared voters from the configuration, and a sentinel that lost its disk is the same voter as before. Where sentinels find each other it is random: their names may be the same.
/// </summary>
public static class SentinelIds
{
    private const int Digits = 40;

    /// <summary>Whether a text is an id and not a name: then it is a Redis Sentinel's, whose id nobody can compute.</summary>
    public static bool Is(string text) => text.Length == Digits && text.All(char.IsAsciiHexDigitLower);

    /// <summary>An id that no other sentinel has.</summary>
    public static string Random(IRandomSource random) => random.NextHex(Digits);

    /// <summary>The id of the sentinel of that name.</summary>
    /// <param name="clusterName"><c>akkakv.cluster.name</c>.</param>
    /// <param name="nodeName"><c>akkakv.name</c>.</param>
    public static string Of(string clusterName, string nodeName) =>
        Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes($"akkakv sentinel\n{clusterName}\n{nodeName}")));
}
