namespace AkkaKv.Replication;

/// <summary>
/// A node's position in its shard's history. A later epoch is always newer, whatever the offsets, because an earlier master may have written data that no other
/// node received.
/// </summary>
/// <param name="Epoch">
/// The epoch that a master last announced in the node's replication history (<see cref="QuorumEpochMarker.Epoch"/>); 0 if there is none.
/// </param>
/// <param name="Offset">The replication offset.</param>
public readonly record struct EpochAndOffset(long Epoch, long Offset) : IComparable<EpochAndOffset>
{
    /// <inheritdoc/>
    public int CompareTo(EpochAndOffset other) => Epoch != other.Epoch ? Epoch.CompareTo(other.Epoch) : Offset.CompareTo(other.Offset);

    public static bool operator <(EpochAndOffset left, EpochAndOffset right) => left.CompareTo(right) < 0;

    public static bool operator >(EpochAndOffset left, EpochAndOffset right) => left.CompareTo(right) > 0;

    public static bool operator <=(EpochAndOffset left, EpochAndOffset right) => left.CompareTo(right) <= 0;

    public static bool operator >=(EpochAndOffset left, EpochAndOffset right) => left.CompareTo(right) >= 0;
}
