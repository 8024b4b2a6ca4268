using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Settings;

namespace AkkaKv.Node.DataNode;

/// <summary>
/// The seed of the hashes of all shards of a cluster. With the same one everywhere a cursor of HSCAN, SSCAN or ZSCAN goes on where it was when the slot of its key has moved to another shard.
/// Nobody outside may foresee it, so it is drawn from what only the nodes know, slowly: it stands in every snapshot, and must not help to guess the secret.
/// </summary>
internal static class SharedHashSeed
{
    private const int Iterations = 100_000;

    /// <summary>It takes tens of milliseconds, and a node starts again in the same process whenever it gets another shard.</summary>
    private static Derivation? _last;

    /// <summary>The seed for new data.</summary>
    public static ulong Of(ClusterSettings cluster)
    {
        var secret = cluster.Secret.Current;
        if (_last is { } last && last.Secret == secret && last.Name == cluster.Name)
            return last.Seed;
        var bytes = Rfc2898DeriveBytes.Pbkdf2(secret, Encoding.UTF8.GetBytes($"hash seed of {cluster.Name}"), Iterations, HashAlgorithmName.SHA256, sizeof(ulong));
        return (_last = new Derivation(secret, cluster.Name, BinaryPrimitives.ReadUInt64BigEndian(bytes))).Seed;
    }

    private sealed record Derivation(string Secret, string Name, ulong Seed);
}
