using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>Generates random replication ids.</summary>
internal static class ReplicationIds
{
    /// <summary>The id of a new replication history.</summary>
    public static ReplicationId NextReplicationId(this IRandomSource random) => ReplicationId.FromRandom(random.NextBytes(ReplicationId.RandomLength));
}
