using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>The duties that decide how much a member needs.</summary>
/// <param name="Copies">The number of shards of which it has a copy.</param>
/// <param name="Masters">How many of those it leads.</param>
/// <param name="IsVoter">Whether it decides failovers.</param>
internal readonly record struct MemberRole(int Copies, int Masters, bool IsVoter)
{
    public static MemberRole Of(ClusterStatus status, ClusterMember member)
    {
        NodeSummary[] copies = [.. status.Shards.SelectMany(shard => shard.Nodes).Where(node => IsOwn(node.Address))];
        return new(copies.Length, copies.Count(copy => copy.Role == "master"), status.Sentinels.Any(sentinel => IsOwn(sentinel.Address)));

        bool IsOwn(string address) => address.StartsWith($"{member.Host}:", StringComparison.Ordinal);
    }

    public override string ToString() => $"leads {Masters} of {Copies} copies{(IsVoter ? ", votes" : "")}";
}
