using AkkaKv.Platform;

namespace AkkaKv.Replication;

/// <summary>
/// The master's side of the quorum protocol. It decides when the master may lead, and tracks the committed offset, which a majority of the members has reached.
/// </summary>
/// <remarks>
/// A lease with a new epoch guarantees that no other master answers clients now. Every acknowledged write is on some majority of the quorum members, so the
/// master first collects their replication positions. If a majority, including the master, has no more data than the master, the master has every acknowledged
/// write and appends a <see cref="QuorumEpochMarker"/> to its stream. Nothing may be appended before that marker, because the node would appear to have more
/// data than it has. A member's position counts only if the member has seen the lease: this master answered its handshake, and the member asked for the stream
/// after that. A position sent earlier may be stale, because the member may since have received more writes from the previous master.
/// <para>
/// A master bootstraps the shard when there are no acknowledged writes to preserve: at the first start, or after a user has accepted a data loss. Then every
/// member's vote counts, even if it has lost writes, so the master must have the most data of all members that it can reach. An epoch marker on any member
/// proves an earlier quorum, whatever the sentinels remember.
/// </para>
/// </remarks>
/// <param name="self">This node's state as a quorum member.</param>
/// <param name="declared">
/// The members in the node's configuration. A shard without a quorum so far starts with them. Later changes are applied one member at a time.
/// </param>
public sealed class QuorumLeadership(QuorumMemberState self, IReadOnlyList<string> declared)
{
    /// <summary>The error for a replica that asks to sync before this master has announced its epoch in the replication stream. The replica retries.</summary>
    public const string NotReadyError = "NOMASTERLINK Can't SYNC before this master knows that it has everything";

    /// <summary>How long a master that initialises the shard's quorum, and already has a majority, waits for the remaining members.</summary>
    private const long BootstrapWaitMs = 3_000;

    /// <summary>
    /// How long a master that initialises the shard's quorum waits for the sentinels to promote a node that has more data but is not a quorum member yet.
    /// </summary>
    private const long NewMemberWaitMs = 15_000;

    /// <summary>
    /// The number of epochs that a master skips when the sentinels have lost their state, because they may have granted epochs that only unreachable quorum
    /// members have seen.
    /// </summary>
    private const long EpochSkipAfterStateLoss = 1_000;

    /// <summary>A busy master is always a little ahead, so a member has caught up if it has what was committed up to this long ago.</summary>
    private const long CaughtUpWithinMs = 1_000;

    private readonly MemberLastHeardTimes _contact = new();

    /// <summary>The nodes whose last report in this epoch had more data than the master. It changes only while electing.</summary>
    private readonly SortedSet<string> _membersAhead = new(StringComparer.Ordinal);

    /// <summary>The replicas that have attached in this epoch, by connection. No two have the same name.</summary>
    private readonly Dictionary<long, QuorumFollower> _followers = [];

    /// <summary>The nodes that had no more data than the master in this epoch, and whether each has lost no writes. It changes only while electing.</summary>
    private readonly Dictionary<string, bool> _votes = new(StringComparer.Ordinal);

    private readonly PowerLossVotes _powerLossVotes = new();

    /// <summary>The end of this epoch's first marker; -1 until the election ends, and then fixed.</summary>
    private long _markedAt = -1;

    /// <summary>The end of the last marker, never below <see cref="_markedAt"/>. The members change only once it is committed.</summary>
    private long _changedAt;

    /// <summary>Whether a majority of the sentinels has recorded the quorum. Once true, it stays so for the epoch.</summary>
    private bool _isEstablished;

    /// <summary>Whether any sentinel knows of acknowledged writes. Once true, it stays so for the epoch.</summary>
    private bool _hadQuorum;

    /// <summary>The highest epoch that a known node has reported in any election. It only grows.</summary>
    private long _newestReportedEpoch;

    /// <summary>When this election first had a majority of votes, counting members that have lost writes. It is set once in an epoch.</summary>
    private long? _majoritySince;

    /// <summary>The committed offset of at most <see cref="CaughtUpWithinMs"/> ago, and when it was noted.</summary>
    private (long Offset, long AtMs) _recentCommit;

    /// <summary>The lists last found to have the same names, which saves comparing them after every request. Lists are replaced, never changed.</summary>
    private (IReadOnlyList<string>? Declared, IReadOnlyList<string>? Members) _equalLists;

    /// <summary>The state follows from the epoch and the offsets, so it cannot disagree with them.</summary>
    public LeadershipState State =>
        Epoch == 0 ? LeadershipState.AwaitingLease
        : !IsMarked ? LeadershipState.Electing
        : CommittedOffset < _markedAt ? LeadershipState.ReplicatingMarker
        : !_isEstablished ? LeadershipState.AwaitingQuorumRecord
        : LeadershipState.Serving;

    /// <summary>The epoch of this master's lease; 0 before the first lease. It only grows.</summary>
    public long Epoch { get; private set; }

    /// <summary>
    /// Whether this master has announced its current epoch in the replication stream. It then has every acknowledged write and may execute requests.
    /// </summary>
    public bool IsMarked => _markedAt >= 0;

    /// <summary>Whether this master may answer clients. Each reply must still wait until a majority of the quorum has the writes that it depends on.</summary>
    public bool IsServing => State == LeadershipState.Serving;

    /// <summary>Whether the sentinels must still record that the shard has a quorum before the first client is answered.</summary>
    public bool NeedsQuorumRecord => State == LeadershipState.AwaitingQuorumRecord;

    /// <summary>
    /// The replication offset that a majority of the quorum has reached; -1 until a majority has received the record that announces this master's epoch.
    /// Within an epoch it only grows.
    /// </summary>
    public long CommittedOffset { get; private set; } = -1;

    /// <summary>
    /// Whether a majority of the quorum has reached the given replication offset, so that this master may send the replies that depend on it.
    /// </summary>
    public bool HasCommitted(long offset) => CommittedOffset >= offset && IsServing;

    /// <summary>A member that has more data than this master and may have to replace it; null if none is known.</summary>
    public string? MemberAhead => _membersAhead.Min;

    /// <summary>Whether the members that have not reported yet could complete this master's majority, without those that have more data.</summary>
    public bool MayStillBeElected =>
        _hadQuorum && CountVotes(needsWhole: true) + Members.Count(name => !_votes.ContainsKey(name) && !_membersAhead.Contains(name)) >= Majority;

    /// <summary>Whether this node holds any key. That decides which of two nodes has more data when neither has an epoch in its replication history.</summary>
    public bool HasKeys { get; set; }

    /// <summary>Whether a majority of the members has been silent for some seconds, as of the last <see cref="Tick"/>.</summary>
    public bool IsCutOff { get; private set; }

    /// <summary>
    /// Whether the sentinels have forgotten that the shard had a quorum: they know of none, yet a member's data carry a master's epoch, and no user has
    /// accepted a data loss since that epoch.
    /// </summary>
    public bool IsQuorumRecordLost => Epoch > 0 && !_hadQuorum && NewestEpoch > 0 && !EpochGeneration.IsLossAcceptedBetween(NewestEpoch, Epoch);

    /// <summary>
    /// If this master could lead the quorum but its epoch may have been used before, the lowest new epoch that it must request from the sentinels; otherwise 0.
    /// </summary>
    public long EpochNeeded => State == LeadershipState.Electing && Epoch < EpochMin && IsElected() ? EpochMin : 0;

    /// <summary>
    /// If this master can win its election only by <see cref="PowerLossVotes"/>: the Unix time in seconds from which it may lack acknowledged writes.
    /// </summary>
    public long? WritesMissingFrom => State == LeadershipState.Electing && !IsBootstrapping && CountVotes(needsWhole: true) < Majority
        ? _powerLossVotes.FindWritesMissingFrom(Members)
        : null;

    /// <summary>Whether the previous quorum members are kept, instead of the configured ones, when the shard's quorum is initialised again.</summary>
    /// <remarks>
    /// When the sentinels choose a quorum's members, the list that they send is only the desired membership. Until the master has made that change, the
    /// sentinels still count, and reserve nodes for, only the current members.
    /// </remarks>
    public bool KeepsMembers { get; init; }

    /// <summary>The current members of the quorum.</summary>
    public IReadOnlyList<string> Members => self.IsQuorumEnabled && (KeepsMembers || IsMarked || !IsBootstrapping) ? self.Members : declared;

    /// <summary>The number of members that form a majority.</summary>
    public int Majority => (Members.Count / 2) + 1;

    /// <summary>The connected members that still get what they missed. Their confirmations may count, but writes would wait if they were needed.</summary>
    public IEnumerable<string> MembersCatchingUp =>
        _followers.Values.Where(follower => !follower.HasCaughtUp && IsMember(follower.Name)).Select(follower => follower.Name);

    /// <summary>The number of connected members whose acknowledgements count towards a majority, including this node.</summary>
    /// <param name="heardSince">Leaves out the members whose last acknowledgement came before this time.</param>
    public int CountPresent(long heardSince = long.MinValue)
    {
        var count = IsMember(self.Name) ? 1 : 0;
        foreach (var follower in _followers.Values)
        {
            if (follower.State == FollowerState.Counting && IsMember(follower.Name) && follower.AckedAt >= heardSince)
            {
                count++;
            }
        }

        return count;
    }

    /// <summary>Whether this master initialises the shard's quorum from scratch, which it does when there is no acknowledged write to preserve.</summary>
    private bool IsBootstrapping => !_hadQuorum && !IsQuorumRecordLost;

    private long NewestEpoch => Math.Max(self.Epoch, _newestReportedEpoch);

    /// <summary>After a loss of power, the new generation tells routers that a request without a stored result may still have been executed.</summary>
    private long EpochMin => WritesMissingFrom is not null && _hadQuorum
        ? EpochGeneration.Next(NewestEpoch)
        : NewestEpoch + (IsQuorumRecordLost ? EpochSkipAfterStateLoss : 1);

    /// <summary>Updates which quorum members are reachable. Call it several times a second.</summary>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    public void Tick(long now)
    {
        _contact.Tick(now);
        _contact.RecordContact(self.Name);
        foreach (var follower in _followers.Values)
        {
            // A replica confirms nothing during a full resynchronisation, which has its own timeout.
            if (follower.HasAckedSinceTick || follower.State == FollowerState.Synchronising)
            {
                _contact.RecordContact(follower.Name);
            }

            follower.HasAckedSinceTick = false;
        }

        if (now - _recentCommit.AtMs >= CaughtUpWithinMs)
        {
            _recentCommit = (CommittedOffset, now);
        }

        IsCutOff = Members.Count(name => !_contact.IsSilent(name)) < Majority;
        if (!IsMarked && CountVotes(needsWhole: false) >= Majority)
        {
            _majoritySince ??= _contact.ElapsedMs;
        }
    }

    /// <summary>Sets the configured list of quorum members after a configuration change.</summary>
    public void SetConfiguredMembers(IReadOnlyList<string> members) => declared = members;

    /// <summary>
    /// Records the master's lease. Returns true if the lease has a new epoch; attached replicas must then reconnect, because another node may have been master
    /// since the previous lease.
    /// </summary>
    /// <param name="epoch">The lease's epoch.</param>
    /// <param name="hasPast">Whether any sentinel knows that the shard has already acknowledged writes under its quorum.</param>
    /// <param name="isEstablished">Whether a majority of the sentinels has recorded that the shard uses a quorum.</param>
    public bool RecordLease(long epoch, bool hasPast, bool isEstablished)
    {
        if (epoch == Epoch)
        {
            _hadQuorum |= hasPast;
            _isEstablished |= isEstablished;
            return false;
        }

        Invariant.Check(epoch > Epoch, "The epoch of a master's lease only grows.");
        (Epoch, _hadQuorum, _isEstablished) = (epoch, hasPast, isEstablished);
        (_markedAt, CommittedOffset, _majoritySince) = (-1, -1, null);
        _membersAhead.Clear();
        _followers.Clear();
        _votes.Clear();
        _votes[self.Name] = self.HasAllConfirmedWrites;
        _powerLossVotes.Begin(self);
        return true;
    }

    /// <summary>
    /// Records the data position of a replica that asks to sync, and counts the replica as a vote for this master if it has no more data than the master.
    /// </summary>
    /// <param name="handshake">The replica's handshake.</param>
    /// <param name="decision">The kind of resynchronisation that the replica would get.</param>
    /// <param name="offset">This master's replication offset.</param>
    public void RecordPosition(ReplicaHandshake handshake, PsyncDecision decision, long offset)
    {
        if (handshake.Member is not { } member)
        {
            return;
        }

        var isKnown = declared.Contains(member.Name) || self.Members.Contains(member.Name);
        if (isKnown)
        {
            _contact.RecordContact(member.Name);
        }

        if (State != LeadershipState.Electing || handshake.LeaseEpochAtHandshake != Epoch)
        {
            return;
        }

        if (isKnown)
        {
            _newestReportedEpoch = Math.Max(_newestReportedEpoch, member.Position.Epoch);
        }

        // A replica that can resync partially has a prefix of our log.
        if (decision.IsContinue || !HasMore(member, self.At(offset)))
        {
            _votes[member.Name] = member.IsWhole;
            _powerLossVotes.Record(member.Name, member.IsWhole, member.CompleteUntil);
            _membersAhead.Remove(member.Name);
        }
        else
        {
            _membersAhead.Add(member.Name);
            _powerLossVotes.Withdraw(member.Name);
        }
    }

    /// <summary>
    /// Whether a quorum member has more data than this master. If neither node's data have an epoch, their offsets may come from unrelated replication
    /// histories. Then a node with keys counts as having more than an empty one, and no offset beats keys that this master loaded without an offset, as from a
    /// restored file.
    /// </summary>
    private bool HasMore(QuorumMemberHello member, EpochAndOffset own)
    {
        if (member.Position.Epoch > 0 || own.Epoch > 0)
        {
            return member.Position > own;
        }

        if (member.HasKeys != HasKeys)
        {
            return member.HasKeys;
        }

        return member.Position.Offset > own.Offset && !(HasKeys && own.Offset == 0);
    }

    /// <summary>
    /// Whether a replica may now get the partial or full resynchronisation that was chosen for it. A master that may lack acknowledged writes never replaces a
    /// replica's data.
    /// </summary>
    public bool Admits(ReplicaHandshake handshake, PsyncDecision decision) => handshake.Member is null
        ? IsMarked
        : Epoch > 0 && handshake.LeaseEpochAtHandshake == Epoch && (IsMarked || decision.IsContinue);

    /// <summary>
    /// Like <see cref="Admits"/>, but for a replica that has replicas of its own: whether one of them may get the chosen resynchronisation. A replica may lag
    /// behind its master, so it never gives a quorum member a full resynchronisation.
    /// </summary>
    public static bool ReplicaAdmits(ReplicaHandshake handshake, PsyncDecision decision) => handshake.Member is null || decision.IsContinue;

    /// <summary>Registers a replica that starts to receive the replication stream.</summary>
    /// <param name="number">The number of the replica's connection.</param>
    /// <param name="handshake">The replica's handshake. A real Redis is never a member.</param>
    public void Attach(long number, ReplicaHandshake handshake)
    {
        if (handshake.Member is not { } member)
        {
            return;
        }

        foreach (var (former, follower) in _followers)
        {
            // Forget the quorum member's previous connection, because the member may have lost writes that it confirmed on that connection.
            if (follower.Name == member.Name)
            {
                _followers.Remove(former);
            }
        }

        _followers[number] = new QuorumFollower(member, needsReadmission: !member.IsWhole || handshake.LeaseEpochAtHandshake != Epoch);
    }

    /// <summary>Forgets a replica whose connection has closed.</summary>
    public void Detach(long number) => _followers.Remove(number);

    /// <summary>Records that a replica has acknowledged the replication stream up to an offset.</summary>
    public void Acknowledge(long number, long offset, long now = 0)
    {
        if (_followers.TryGetValue(number, out var follower))
        {
            follower.Acknowledge(offset, now);
            follower.HasCaughtUp |= IsMarked && offset >= Math.Max(_markedAt, _recentCommit.Offset);
        }
    }

    /// <summary>
    /// Returns the epoch marker to append to the replication stream now, or null if none is due. The marker announces this master's epoch and the quorum's
    /// members. After appending it, the caller must call <see cref="Marked"/>.
    /// </summary>
    /// <param name="holdsLease">Whether the lease is valid. Without it the members stay as they are, which is how the sentinels know them.</param>
    public QuorumEpochMarker? NextMark(bool holdsLease = true)
    {
        if (State == LeadershipState.AwaitingLease)
        {
            return null;
        }

        if (State == LeadershipState.Electing)
        {
            return Epoch >= EpochMin && IsElected() ? new QuorumEpochMarker(Epoch, Members) : null;
        }

        if (FindFollowerToReadmit() is { } newcomer)
        {
            return new QuorumEpochMarker(Epoch, Members, newcomer.Token);
        }

        return holdsLease && IsServing && CommittedOffset >= _changedAt && NextMembers() is { } members ? new QuorumEpochMarker(Epoch, members) : null;
    }

    /// <summary>
    /// The quorum's next member list, with one node added or removed to bring it closer to the configured list. Null if the lists already match, or the node to
    /// add has not caught up yet. Members change one at a time, each after a majority has the previous change, so that any two majorities overlap.
    /// </summary>
    private List<string>? NextMembers()
    {
        if (AreMembersAsConfigured())
        {
            return null;
        }

        foreach (var name in declared)
        {
            if (!IsMember(name) && (name == self.Name || ConfirmedBy(name) >= _markedAt))
            {
                return [.. Members, name];
            }
        }

        foreach (var name in Members)
        {
            if (!declared.Contains(name) && declared.All(IsMember))
            {
                return [.. Members.Where(member => member != name)];
            }
        }

        return null;
    }

    private bool AreMembersAsConfigured()
    {
        if (ReferenceEquals(_equalLists.Declared, declared) && ReferenceEquals(_equalLists.Members, Members))
        {
            return true;
        }

        for (var index = 0; index < declared.Count; index++)
        {
            if (!IsMember(declared[index]))
            {
                return false;
            }
        }

        _equalLists = declared.Count == Members.Count ? (declared, Members) : default;
        return declared.Count == Members.Count;
    }

    /// <summary>Records that an announcement of the epoch and members was appended to the replication stream, which now ends at the given offset.</summary>
    public void Marked(QuorumEpochMarker mark, long offset)
    {
        Invariant.Check(mark.Epoch == Epoch, "A master announces only the epoch of its lease.");
        Invariant.Check(IsMarked || (Epoch > self.Epoch && IsElected()), "A master leads only after its election, and in a new epoch.");
        Invariant.Check(
            !IsMarked || mark.Members.Except(Members).Count() + Members.Except(mark.Members).Count() <= (CommittedOffset >= _changedAt ? 1 : 0),
            "The members change one at a time, each after a majority has the previous change.");
        self.ApplyOwnMark(mark);
        if (!IsMarked)
        {
            _markedAt = offset;
        }
        else if (mark.Readmitted.Length > 0 && FindFollowerToReadmit() is { } newcomer)
        {
            newcomer.Readmit(offset);
        }

        _changedAt = offset;
    }

    /// <summary>Recomputes the committed offset from the members' confirmations.</summary>
    /// <param name="ownOffset">The offset that this node has reached itself, at the required durability level.</param>
    public void UpdateCommittedOffset(long ownOffset)
    {
        if (!IsMarked)
        {
            return;
        }

        Span<long> confirmed = stackalloc long[Members.Count];
        for (var index = 0; index < confirmed.Length; index++)
        {
            confirmed[index] = Members[index] == self.Name ? ownOffset : ConfirmedBy(Members[index]);
        }

        confirmed.Sort();
        if (confirmed[^Majority] is var offset && offset >= _markedAt)
        {
            CommittedOffset = Math.Max(CommittedOffset, offset);
        }
    }

    private long ConfirmedBy(string name)
    {
        foreach (var follower in _followers.Values)
        {
            if (follower.Name == name && follower.State == FollowerState.Counting)
            {
                return follower.Acked;
            }
        }

        return -1;
    }

    /// <summary>Whether the replication positions that the quorum members have reported allow this master to lead the shard.</summary>
    private bool IsElected()
    {
        if (!IsBootstrapping && CountVotes(needsWhole: true) >= Majority)
        {
            return true;
        }

        if (WritesMissingFrom is not null)
        {
            return true;
        }

        if (_hadQuorum || _membersAhead.Any(ShouldAwaitPromotion))
        {
            return false;
        }

        // If no quorum member has more data than this master, the master need not wait any longer. This rule also completes a quorum bootstrap that was
        // interrupted after the master first announced its epoch.
        var votes = CountVotes(needsWhole: false);
        return votes == Members.Count || (IsBootstrapping && votes >= Majority && _contact.ElapsedMs - _majoritySince >= BootstrapWaitMs);
    }

    /// <summary>
    /// Whether this master should keep waiting for the sentinels to promote a node that has more data. The wait is limited for a node that no master has
    /// announced as a quorum member yet: the sentinels promote only announced members, so unless another node holds a later announcement, that wait would never
    /// end.
    /// </summary>
    private bool ShouldAwaitPromotion(string superior) =>
        IsMember(superior) && (!self.IsQuorumEnabled || self.Members.Contains(superior) || !(_contact.ElapsedMs - _majoritySince >= NewMemberWaitMs));

    private int CountVotes(bool needsWhole)
    {
        var count = 0;
        foreach (var (name, isWhole) in _votes)
        {
            if (IsMember(name) && (isWhole || !needsWhole))
            {
                count++;
            }
        }

        return count;
    }

    /// <summary>
    /// Finds a replica that has confirmed an offset but whose confirmations do not count towards a majority yet. They count once the master has readmitted the
    /// replica by appending a record to the replication stream.
    /// </summary>
    private QuorumFollower? FindFollowerToReadmit()
    {
        foreach (var follower in _followers.Values)
        {
            if (follower.State == FollowerState.AwaitingReadmission)
            {
                return follower;
            }
        }

        return null;
    }

    private bool IsMember(string name)
    {
        // This code runs each time the keyspace processes a batch, so it avoids allocating an enumerator.
        var members = Members;
        for (var index = 0; index < members.Count; index++)
        {
            if (members[index] == name)
            {
                return true;
            }
        }

        return false;
    }
}
