using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Replication;

/// <summary>
/// A record in the replication stream with which a master announces its epoch and the quorum's members, and asserts that its history up to here has every write
/// that the shard ever acknowledged.
/// </summary>
/// <param name="Epoch">The epoch of the master's lease, which orders the masters of the shard.</param>
/// <param name="Members">The data nodes that are members of the quorum, each as <c>host:port</c>.</param>
/// <param name="Readmitted">
/// The <see cref="QuorumMemberState.Token"/> of a quorum member that may have lost writes and is now being readmitted; empty if there is none. That member
/// counts towards a majority again once it has received this record in the replication stream.
/// </param>
public sealed record QuorumEpochMarker(long Epoch, IReadOnlyList<string> Members, string Readmitted = "")
{
    /// <summary>The shard's last loss of power. Every marker repeats it, so that members that join later report it too.</summary>
    public PowerLoss? PowerLoss { get; init; }

    /// <summary>Encodes this announcement of the master's epoch as a command for the replication stream.</summary>
    public byte[] Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var record = new StreamRecord { QuorumMark = new() { Epoch = Epoch, Members = { Members }, Readmitted = Readmitted } };
        record.QuorumMark.WritesMissingFrom = PowerLoss?.WritesMissingFrom ?? 0;
        record.QuorumMark.ResumedAt = PowerLoss?.ResumedAt ?? 0;
        RequestWriter.Write(output, StreamRecords.Encode(record).View);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Parses a master's epoch announcement from a REPLCONF capability; null if the capability is something else.</summary>
    public static QuorumEpochMarker? TryRead(ReadOnlySpan<byte> ability) =>
        StreamRecords.TryDecode(ability, out var record) && record?.QuorumMark is { } mark
            ? new(mark.Epoch, [.. mark.Members], mark.Readmitted) { PowerLoss = mark.ResumedAt > 0 ? new(mark.WritesMissingFrom, mark.ResumedAt) : null }
            : null;
}
