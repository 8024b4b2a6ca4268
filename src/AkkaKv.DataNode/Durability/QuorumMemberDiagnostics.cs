using System.Globalization;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// Records what the quorum members have reported to their master during one lease. It is only for diagnostics: it explains why the master waits, and detects a
/// member that has lost confirmed writes.
/// </summary>
internal sealed class QuorumMemberDiagnostics
{
    /// <summary>How long a quorum member counts as connected after its last request. A member whose PSYNC is refused retries well within this time.</summary>
    private const long ConnectedForMs = 5_000;

    private readonly Dictionary<string, QuorumMemberRecord> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<long, QuorumMemberRecord> _byConnection = [];

    /// <summary>
    /// Records a quorum member's request for the replication stream. If the member reports no lost writes but is behind the offset that it confirmed earlier,
    /// returns that offset; otherwise null.
    /// </summary>
    public long? RecordRequest(QuorumMemberHello statement, long nowMs)
    {
        var confirmed = _byName.GetValueOrDefault(statement.Name)?.Confirmed;
        _byName[statement.Name] = new QuorumMemberRecord(statement.IsWhole, nowMs) { MayResume = statement.CompleteUntil is not null };
        return statement.IsWhole && statement.Position.Offset < confirmed ? confirmed : null;
    }

    /// <summary>Records which connection carries the replication stream to a quorum member.</summary>
    public void Attach(long number, string name)
    {
        if (_byName.TryGetValue(name, out var member))
        {
            _byConnection[number] = member;
        }
    }

    /// <summary>Forgets a quorum member's closed connection.</summary>
    public void Detach(long number) => _byConnection.Remove(number);

    /// <summary>Records that a replica has confirmed the replication stream up to an offset.</summary>
    public void Acknowledge(long number, long offset)
    {
        if (_byConnection.TryGetValue(number, out var member))
        {
            member.Confirmed = Math.Max(member.Confirmed, offset);
        }
    }

    /// <summary>Explains why a new master cannot lead its quorum yet, and what the operator can do; null if enough members are connected.</summary>
    /// <param name="self">The state of the master itself as a member of its quorum.</param>
    /// <param name="members">The addresses of the quorum members.</param>
    /// <param name="hasPast">Whether the shard may have acknowledged writes before, which the new master must not lose.</param>
    /// <param name="acceptLoss">The sentinel command to suggest to the operator, which accepts the loss of writes so that the shard can continue.</param>
    /// <param name="nowMs">The current monotonic time in milliseconds.</param>
    public string? Explain(QuorumMemberState self, IReadOnlyList<string> members, bool hasPast, string acceptLoss, long nowMs)
    {
        var connected = members.Where(name => name == self.Name || IsConnected(name, nowMs)).ToList();
        var inDoubt = connected.Where(name => hasPast && !(name == self.Name ? self.HasAllConfirmedWrites : _byName[name].IsWhole)).ToList();
        var majority = (members.Count / 2) + 1;
        if (connected.Count - inDoubt.Count >= majority)
        {
            return null;
        }

        var verb = connected.Count == 1 ? "is" : "are";
        var count = string.Create(CultureInfo.InvariantCulture, $"serves nothing: {connected.Count} of {members.Count} data nodes {verb} connected");
        if (inDoubt.Count == 0)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{count}, and {majority} are needed. Start the others");
        }

        if (inDoubt.TrueForAll(name => name == self.Name ? self is { ResumesAfterPowerLoss: true, CompleteUntil: not null } : _byName[name].MayResume))
        {
            return connected.Count == members.Count
                ? null
                : $"{count}, and after a loss of power all are needed. Start the others; if their data is gone, send a sentinel {acceptLoss}";
        }

        var advice = connected.Count < members.Count ? "Start the others; if their data is gone, send" : "Send";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{count}, but {string.Join(" and ", inDoubt)} may have lost writes, and {majority} nodes that lost none are needed. "
                + $"{advice} a sentinel {acceptLoss} to continue with the data that is left");
    }

    private bool IsConnected(string name, long nowMs) =>
        _byName.TryGetValue(name, out var member) && (nowMs - member.HeardAt < ConnectedForMs || _byConnection.ContainsValue(member));

    private sealed class QuorumMemberRecord(bool isWhole, long heardAt)
    {
        public bool IsWhole { get; } = isWhole;

        public bool MayResume { get; init; }

        public long HeardAt { get; } = heardAt;

        public long Confirmed { get; set; } = -1;
    }
}
