using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Messages;

/// <summary>An unordered set of addresses with value equality, so that messages with the same addresses are equal.</summary>
public sealed class AddressSet : IEquatable<AddressSet>
{
    /// <summary>The empty set of addresses.</summary>
    public static readonly AddressSet Empty = new([]);

    private readonly HostPort[] _addresses;

    /// <summary>Creates a set of the given addresses.</summary>
    public AddressSet(IEnumerable<HostPort> addresses) =>
        _addresses = [.. addresses.Distinct().OrderBy(address => address.Host, StringComparer.Ordinal).ThenBy(address => address.Port)];

    /// <summary>The addresses in the set, always in the same order.</summary>
    public IReadOnlyList<HostPort> Addresses => _addresses;

    /// <summary>Whether the set contains the address.</summary>
    public bool Contains(HostPort address) => _addresses.AsSpan().Contains(address);

    /// <inheritdoc/>
    public bool Equals(AddressSet? other) => other is not null && _addresses.AsSpan().SequenceEqual(other._addresses);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as AddressSet);

    /// <inheritdoc/>
    public override int GetHashCode() => _addresses.Aggregate(0, HashCode.Combine);

    /// <inheritdoc/>
    public override string ToString() => string.Join(' ', _addresses);
}
