using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Node.Rotation;

/// <summary>
/// The hash seed that all shards of a cluster share, so that an HSCAN, SSCAN or ZSCAN cursor stays valid when its key moves to another shard. The seed must be
/// unpredictable, so it is derived from the cluster's secret. The derivation is slow on purpose: every snapshot contains the seed, which must not help to guess
/// the secret.
/// </summary>
/// <remarks>A machine records the seed before its secret first changes, and later machines are given it when they join.</remarks>
internal static class SharedHashSeed
{
    private const int Iterations = 100_000;

    /// <summary>
    /// The last derived hash seed. It is cached because the derivation takes tens of milliseconds and a node restarts in the same process whenever its shard
    /// changes.
    /// </summary>
    private static DerivedHashSeed? _last;

    /// <summary>Returns the cluster-wide hash seed for new data.</summary>
    public static ulong Of(IDisk disk, NodeSettings settings) =>
        settings.Cluster.HasRoster && new SecretRecordFile(disk, settings.StateDirectory).Read() is { HasHashSeed: true } record
            ? record.HashSeed
            : Derive(settings.Cluster);

    private static ulong Derive(ClusterSettings cluster)
    {
        var secret = cluster.Secret.Current;
        if (_last is { } last && last.Secret == secret && last.Name == cluster.Name)
        {
            return last.Seed;
        }

        var bytes = Rfc2898DeriveBytes.Pbkdf2(
            secret, Encoding.UTF8.GetBytes($"hash seed of {cluster.Name}"), Iterations, HashAlgorithmName.SHA256, sizeof(ulong));
        return (_last = new DerivedHashSeed(secret, cluster.Name, BinaryPrimitives.ReadUInt64BigEndian(bytes))).Seed;
    }

    private sealed record DerivedHashSeed(string Secret, string Name, ulong Seed);
}
