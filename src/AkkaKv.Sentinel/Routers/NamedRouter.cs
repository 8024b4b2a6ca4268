using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Routers;

/// <summary>Tells a machine's sentinel which router to name to its clients.</summary>
/// <param name="Address">The router's address for applications.</param>
/// <param name="OtherSentinels">The sentinels of the other machines. Each names a router, whether it votes or not.</param>
internal sealed record NamedRouter(HostPort Address, IReadOnlyList<NamedSentinel> OtherSentinels)
{
    /// <summary>The router that was named until now, if its clients must leave it.</summary>
    public HostPort? Replaced { get; init; }

    /// <summary>The data node beside the router, at a port that all machines reach; null if the router is this machine's.</summary>
    public HostPort? DataNode { get; init; }

    /// <summary>Whether clients would get the same replies.</summary>
    public bool IsSameAs(NamedRouter? other) => Address == other?.Address && OtherSentinels.SequenceEqual(other.OtherSentinels);
}

/// <summary>The sentinel of another machine.</summary>
internal readonly record struct NamedSentinel(HostPort Address, bool IsDown);
