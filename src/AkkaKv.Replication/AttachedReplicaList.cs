namespace AkkaKv.Replication;

/// <summary>
/// A master's list of its attached replicas, in the order of their arrival: what INFO, ROLE, WAIT and min-replicas-to-write
/// look at. `now` is monotonic milliseconds.
/// </summary>
/// <remarks>
/// After a power loss, a replica may reconnect while its old connection still looks alive, so it is listed twice until that connection times out. Only the new
/// connection's confirmations count, because the replica may have lost writes that it confirmed earlier. If the old connection keeps confirming for
/// <see cref="OldConnectionGraceMs"/>, they are two replicas with one address (behind NAT, with no announced address), and both count.
/// </remarks>
public sealed class AttachedReplicaList
{
    /// <summary>
    /// How long, in milliseconds, data may still arrive on a replica's old connection after it has reconnected. If the old connection stays active for longer,
    /// it belongs to a different replica at the same address.
    /// </summary>
    public const int OldConnectionGraceMs = 3_000;

    private readonly List<ReplicaRosterEntry> _members = [];

    public int Count => _members.Count;

    /// <summary>Adds a replica that has sent PSYNC or SYNC.</summary>
    /// <param name="number">A number, chosen by the caller, that identifies the replica in the master's list of attached replicas.</param>
    /// <param name="address">The address that the replica announced, or else the address it connects from.</param>
    /// <param name="port">The port on which the replica serves its own clients.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    public void Add(long number, string address, int port, long now)
    {
        foreach (var member in _members)
        {
            if (port > 0 && member.IsAt(address, port))
            {
                member.SupersededAt = now;
            }
        }

        _members.Add(new ReplicaRosterEntry(number, address, port, now));
    }

    /// <summary>Removes a replica whose link is closed.</summary>
    public bool Remove(long number) => _members.RemoveAll(member => member.Number == number) > 0;

    public void Change(long number, ReplicaState state, long now)
    {
        if (Find(number) is not { } member)
        {
            return;
        }

        member.State = state;
        member.AckedAt = now;
    }

    /// <summary>Records that a replica has acknowledged the replication stream up to <paramref name="offset"/>.</summary>
    public void Acknowledge(long number, long offset, long now, bool cannotWrite = false)
    {
        if (Find(number) is not { } member)
        {
            return;
        }

        member.Offset = Math.Max(member.Offset, offset);
        member.CannotWrite = cannotWrite;
        member.AckedAt = now;
        if (member.SupersededAt is { } since && now - since >= OldConnectionGraceMs)
        {
            member.SupersededAt = null;
        }
    }

    /// <summary>Records that a replica has fsynced the replication stream up to <paramref name="offset"/>.</summary>
    public void AcknowledgeFsync(long number, long offset)
    {
        if (Find(number) is { } member)
        {
            member.FsyncedOffset = Math.Max(member.FsyncedOffset, offset);
        }
    }

    /// <summary>How many online replicas' disks have the stream up to <paramref name="offset"/> (WAITAOF).</summary>
    public int CountFsynced(long offset)
    {
        var count = 0;
        foreach (var member in _members)
        {
            if (member.Counts && member.FsyncedOffset >= offset)
            {
                count++;
            }
        }

        return count;
    }

    /// <summary>How many online replicas have confirmed <paramref name="offset"/> (WAIT).</summary>
    public int CountAcked(long offset)
    {
        var count = 0;
        foreach (var member in _members)
        {
            if (member.Counts && member.Offset >= offset)
            {
                count++;
            }
        }

        return count;
    }

    /// <summary>Whether all online replicas have confirmed <paramref name="offset"/>.</summary>
    public bool HaveAll(long offset) => _members.TrueForAll(member => !member.Counts || member.Offset >= offset);

    /// <summary>How many online replicas have sent a confirmation within <paramref name="lagMaxSeconds"/> (min-replicas-max-lag).</summary>
    public int CountGood(int lagMaxSeconds, long now)
    {
        var count = 0;
        foreach (var member in _members)
        {
            if (member.Counts && member.LagSeconds(now) <= lagMaxSeconds)
            {
                count++;
            }
        }

        return count;
    }

    /// <summary>The replicas as INFO shows them.</summary>
    public IReadOnlyList<AttachedReplicaStatus> Views(long now) =>
        [.. _members.Select(member => member.View(now))];

    /// <summary>The latest connection of the replica with this address (case-insensitive) and port, as INFO shows them; null if there is none.</summary>
    public AttachedReplicaStatus? Find(string address, long port) =>
        _members.FindLast(member => member.IsAt(address, port))?.View(0);

    /// <summary>The first online replica that can write and has confirmed <paramref name="offset"/>; null if there is none.</summary>
    public AttachedReplicaStatus? FindSynced(long offset) =>
        _members.Find(member => member.Counts && !member.CannotWrite && member.Offset >= offset)?.View(0);

    /// <summary>Whether there are replicas, and none of them can write.</summary>
    public bool CanNoneWrite => _members.Count > 0 && _members.TrueForAll(member => member.CannotWrite);

    /// <summary>Finds a replica by its number. Called for each acknowledgement, so it allocates no closure.</summary>
    private ReplicaRosterEntry? Find(long number)
    {
        foreach (var member in _members)
        {
            if (member.Number == number)
            {
                return member;
            }
        }

        return null;
    }

    private sealed class ReplicaRosterEntry(long number, string address, int port, long now)
    {
        public long Number { get; } = number;

        public string Address { get; } = address;

        public int Port { get; } = port;

        public ReplicaState State { get; set; } = ReplicaState.WaitsForSnapshot;

        /// <summary>
        /// The highest replication offset that the replica has confirmed; -1 before its first confirmation. Starting at 0 would wrongly claim that a replica
        /// that is still receiving its snapshot has all writes made before the backlog existed.
        /// </summary>
        public long Offset { get; set; } = -1;

        /// <summary>The highest offset that the replica has reported as fsynced; -1 before the first report.</summary>
        public long FsyncedOffset { get; set; } = -1;

        public bool CannotWrite { get; set; }

        public long AckedAt { get; set; } = now;

        /// <summary>When a newer connection came from the same replica address; null if none did, or if both connections are alive.</summary>
        public long? SupersededAt { get; set; }

        /// <summary>
        /// Whether the offsets that this replica connection has confirmed can be relied on: it is online, and no newer connection from the same replica has
        /// replaced it.
        /// </summary>
        public bool Counts => State == ReplicaState.Online && SupersededAt is null;

        public bool IsAt(string address, long port) => Port == port && Address.Equals(address, StringComparison.OrdinalIgnoreCase);

        /// <summary>Redis shows no lag for a replica that is not online yet.</summary>
        public long LagSeconds(long now) => State == ReplicaState.Online ? (now - AckedAt) / 1000 : 0;

        public AttachedReplicaStatus View(long now) => new(Number, Address, Port, State, Math.Max(0, Offset), LagSeconds(now)) { CannotWrite = CannotWrite };
    }
}

/// <summary>A replica as INFO's slave lines and ROLE show it.</summary>
/// <param name="Number">The number that identifies the replica in the master's list of attached replicas.</param>
/// <param name="Address">The replica's address.</param>
/// <param name="Port">The port on which the replica serves its own clients.</param>
/// <param name="State">The state of the replica's link.</param>
/// <param name="Offset">The highest replication offset that the replica has acknowledged.</param>
/// <param name="LagSeconds">Seconds since the replica's last acknowledgement.</param>
public sealed record AttachedReplicaStatus(long Number, string Address, int Port, ReplicaState State, long Offset, long LagSeconds)
{
    /// <summary>Whether the replica's last acknowledgement said that a disk error would make it refuse writes as a master.</summary>
    public bool CannotWrite { get; init; }
}
