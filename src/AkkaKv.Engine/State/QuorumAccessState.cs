using AkkaKv.Definitions;

namespace AkkaKv.Engine.State;

/// <summary>
/// Says whether clients may read and write on the master of a shard that uses a quorum. Such a master needs its lease for reads as well as writes. The host
/// process updates this state between commands.
/// </summary>
public sealed class QuorumAccessState
{
    /// <summary>
    /// Whether reads must wait, as writes do, because the master has no lease yet or has not yet proved that it has every acknowledged write.
    /// </summary>
    public bool ReadsWait { get; set; }

    /// <summary>The error with which the master refuses all reads and writes; null if both are served.</summary>
    public byte[]? Refusal { get; set; }

    /// <summary>The error with which the master refuses writes; null if writes are served.</summary>
    public byte[]? WriteRefusal { get; set; }

    /// <summary>The error sent when the master timed out waiting for its lease.</summary>
    public static byte[] NoLease { get; } = CommonErrorReplies.Fenced.ToArray();

    /// <summary>The error sent when the master timed out waiting for the quorum members to report their offsets.</summary>
    public static byte[] OffsetsUnknown { get; } =
        "NOREPLICAS Too few data nodes are connected to verify that this master has every acknowledged write. Nothing was executed."u8.ToArray();

    /// <summary>The error sent when the master cannot write its quorum state to disk.</summary>
    public static byte[] StateNotSaved { get; } = "NOREPLICAS This master cannot write quorum.json; see its log. Nothing was executed."u8.ToArray();

    /// <summary>The error sent when too few quorum members are connected for a write to reach a majority.</summary>
    public static byte[] NoMajority { get; } = "NOREPLICAS Fewer than a majority of the data nodes are connected. Nothing was executed."u8.ToArray();
}
