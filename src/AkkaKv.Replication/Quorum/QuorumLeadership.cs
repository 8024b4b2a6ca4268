namespace AkkaKv.Replication;

/// <summary>
/// A master's part in its shard's quorum: when it may lead, and up to where its stream is committed, which is when a majority of the members has it.
/// </summary>
/// <remarks>
/// A lease with an epoch of its own says that nobody else answers clients now. Whatever clients were told is then with a majority of the members, wherever that is; so a master first hears how
/// much the others have. When a majority, itself among it, had no more than it has, it has everything, and puts a <see cref="QuorumMark"/> into its stream. Before that nothing
/// may get into the stream: it would make the node look as if it had more than it has.
/// Only what a node says counts that knows of the lease: it answered this master in the handshake, and asks for the stream after that. What was sent before may have been overtaken by
/// writes for the master before.
/// <para>
/// A master founds the shard when there is no past to answer for: at the first start, or after a user accepted a loss. Then every member's vote counts, whole or not, so the master must have the most of
/// all that it can hear. A mark on any member is proof of a past, whatever the sentinels remember.
/// </para>
/// </remarks>
/// <param name="standing">The node itself.</param>
/// <param name="declared">The members as the node's configuration has them. A shard that has had no quorum yet begins with them; later they are made so one after the other.</param>
public sealed class QuorumLeadership(QuorumStanding standing, IReadOnlyList<string> declared)
{
    /// <summary>What a replica is answered that comes too early. It tries again.</summary>
    public const string NotYet = "NOMASTERLINK Can't SYNC before this master knows that it has everything";

    /// <summary>How long a founding master that has a majority waits for the other members.</summary>
    private const long FoundingWaitMs = 3_000;

    /// <summary>How long it waits for the sentinels to promote a node with more data that was only about to become a member.</summary>
    private const long NewcomerWaitMs = 15_000;

    /// <summary>Sentinels that lost their state may have granted epochs that only absent members have seen; this many are skipped.</summary>
    private const long ForgottenEpochs = 1_000;

    private readonly MemberContact _contact = new();
    private readonly SortedSet<string> _superiors = new(StringComparer.Ordinal);
    private readonly Dictionary<long, Follower> _followers = [];
    private readonly Dictionary<string, bool> _votes = new(StringComparer.Ordinal);
    private long _markedAt = -1;
    private long _changedAt;
    private bool _isEstablished;
    private bool _hasPast;
    private long _newestHeard;
    private long? _majoritySince;

    /// <summary>The epoch of the lease; 0: there was none yet.</summary>
    public long Epoch { get; private set; }

    /// <summary>Whether it has everything, so that requests may be executed.</summary>
    public bool IsMarked => _markedAt >= 0;

    /// <summary>Whether what is executed can be answered once it is committed.</summary>
    public bool IsServing => _isEstablished && IsMarked && CommittedOffset >= _markedAt;

    /// <summary>The sentinels have yet to write down that the shard has a quorum, before the first client is answered.</summary>
    public bool IsToBeEstablished => !_isEstablished && IsMarked && CommittedOffset >= _markedAt;

    /// <summary>Up to here a majority has the stream; -1: not even the mark.</summary>
    public long CommittedOffset { get; private set; } = -1;

    /// <summary>Whether a majority has the stream up to an offset, and clients may be told of that.</summary>
    public bool HasCommitted(long offset) => CommittedOffset >= offset && IsServing;

    /// <summary>A member that has more than this master, which therefore may have to make room for it; null: none was heard of.</summary>
    public string? Superior => _superiors.Min;

    /// <summary>Whether this node holds any key. That decides between nodes without a mark.</summary>
    public bool HasKeys { get; set; }

    /// <summary>Whether a majority of the members has been silent for some seconds, as of the last <see cref="Tick"/>.</summary>
    public bool IsCutOff { get; private set; }

    /// <summary>Whether a member has a mark of which the sentinels know nothing, and no user has accepted a loss since.</summary>
    public bool IsPastForgotten => Epoch > 0 && !_hasPast && NewestEpoch > 0 && !EpochGeneration.IsLossAcceptedBetween(NewestEpoch, Epoch);

    /// <summary>The master could lead, but its epoch may have been used before: it must get a lease of at least this one. 0 otherwise.</summary>
    public long EpochNeeded => !IsMarked && Epoch > 0 && Epoch < EpochMin && IsElected() ? EpochMin : 0;

    /// <summary>Whether the shard is founded anew with the members that it had, and not with the declared ones.</summary>
    /// <remarks>Where the sentinels declare them, that is only a wish for the next step. The sentinels go on counting the present members, and keep nodes for no others.</remarks>
    public bool KeepsMembers { get; init; }

    /// <summary>Who counts.</summary>
    public IReadOnlyList<string> Members => standing.IsOn && (KeepsMembers || IsMarked || !IsFounding) ? standing.Members : declared;

    /// <summary>How many must have something.</summary>
    public int Majority => (Members.Count / 2) + 1;

    /// <summary>How many members have what they confirm, this one among them.</summary>
    public int CountPresent()
    {
        var count = IsMember(standing.Name) ? 1 : 0;
        foreach (var follower in _followers.Values)
        {
            if (follower.CountsFrom <= follower.Acked && IsMember(follower.Name))
                count++;
        }

        return count;
    }

    /// <summary>Whether there is no acknowledged write to answer for.</summary>
    private bool IsFounding => !_hasPast && !IsPastForgotten;

    private long NewestEpoch => Math.Max(standing.Epoch, _newestHeard);

    private long EpochMin => NewestEpoch + (IsPastForgotten ? ForgottenEpochs : 1);

    /// <summary>Time passes. To be called several times a second.</summary>
    /// <param name="now">Monotonic milliseconds.</param>
    public void Tick(long now)
    {
        _contact.Tick(now);
        _contact.Hear(standing.Name);
        foreach (var follower in _followers.Values)
        {
            // A replica confirms nothing during a full resynchronisation, which has its own timeout.
            if (follower.HasSpoken || follower.Acked < 0)
                _contact.Hear(follower.Name);
            follower.HasSpoken = false;
        }

        IsCutOff = Members.Count(name => !_contact.IsSilent(name)) < Majority;
        if (!IsMarked && CountVotes(needsWhole: false) >= Majority)
            _majoritySince ??= _contact.ElapsedMs;
    }

    /// <summary>The configuration has changed: other members are wanted.</summary>
    public void Declare(IReadOnlyList<string> members) => declared = members;

    /// <summary>The master has a lease. True if it is a new one, before which another master may have had its time: who follows already must come again.</summary>
    /// <param name="epoch">The lease's epoch.</param>
    /// <param name="hasPast">Whether a sentinel knows that the shard has answered clients by a quorum.</param>
    /// <param name="isEstablished">Whether a majority of the sentinels has that written down.</param>
    public bool Lead(long epoch, bool hasPast, bool isEstablished)
    {
        if (epoch == Epoch)
        {
            _hasPast |= hasPast;
            _isEstablished |= isEstablished;
            return false;
        }

        (Epoch, _hasPast, _isEstablished) = (epoch, hasPast, isEstablished);
        (_markedAt, CommittedOffset, _majoritySince) = (-1, -1, null);
        _superiors.Clear();
        _followers.Clear();
        _votes.Clear();
        _votes[standing.Name] = standing.IsWhole;
        return true;
    }

    /// <summary>A replica asks for the stream, and has said before what it has.</summary>
    /// <param name="handshake">What it said.</param>
    /// <param name="decision">What it would get.</param>
    /// <param name="offset">The offset of this master.</param>
    public void Hear(ReplicaHandshake handshake, SyncDecision decision, long offset)
    {
        if (handshake.Member is not { } member)
            return;
        var isKnown = declared.Contains(member.Name) || standing.Members.Contains(member.Name);
        if (isKnown)
            _contact.Hear(member.Name);
        if (IsMarked || Epoch == 0 || handshake.HeardInEpoch != Epoch)
            return;
        if (isKnown)
            _newestHeard = Math.Max(_newestHeard, member.Position.Epoch);

        // A replica that can resync partially has a prefix of our log.
        if (decision.IsContinue || !HasMore(member, standing.At(offset)))
        {
            _votes[member.Name] = member.IsWhole;
            _superiors.Remove(member.Name);
        }
        else
        {
            _superiors.Add(member.Name);
        }
    }

    /// <summary>Without marks, offsets may be of unrelated histories: keys beat no keys, and keys that were loaded without an offset (a restored file) yield only to a mark.</summary>
    private bool HasMore(QuorumStatement member, DataPosition own)
    {
        if (member.Position.Epoch > 0 || own.Epoch > 0)
            return member.Position > own;
        if (member.HasKeys != HasKeys)
            return member.HasKeys;
        return member.Position.Offset > own.Offset && !(HasKeys && own.Offset == 0);
    }

    /// <summary>Whether the replica may have now what was decided. Nobody's data are replaced by those of a master that may lack something.</summary>
    public bool Admits(ReplicaHandshake handshake, SyncDecision decision) => handshake.Member is null
        ? IsMarked
        : Epoch > 0 && handshake.HeardInEpoch == Epoch && (IsMarked || decision.IsContinue);

    /// <summary>The same on a replica that passes its master's stream on: what it has is less than its master has.</summary>
    public static bool ReplicaAdmits(ReplicaHandshake handshake, SyncDecision decision) => handshake.Member is null || decision.IsContinue;

    /// <summary>The replica gets the stream.</summary>
    /// <param name="number">The number of its connection.</param>
    /// <param name="handshake">What it said; a real Redis is no member.</param>
    public void Attach(long number, ReplicaHandshake handshake)
    {
        if (handshake.Member is not { } member)
            return;
        foreach (var (former, follower) in _followers)
        {
            // What it confirmed on its former connection it may have lost.
            if (follower.Name == member.Name)
                _followers.Remove(former);
        }

        _followers[number] = new Follower(member.Name, member.Token) { CountsFrom = member.IsWhole && handshake.HeardInEpoch == Epoch ? 0 : long.MaxValue };
    }

    /// <summary>The connection is gone.</summary>
    public void Detach(long number) => _followers.Remove(number);

    /// <summary>The replica has the stream up to an offset.</summary>
    public void Acknowledge(long number, long offset)
    {
        if (_followers.TryGetValue(number, out var follower))
            (follower.Acked, follower.HasSpoken) = (Math.Max(follower.Acked, offset), true);
    }

    /// <summary>What is to be put into the stream now, followed by <see cref="Marked"/>; null: nothing.</summary>
    public QuorumMark? NextMark()
    {
        if (Epoch == 0)
            return null;
        if (!IsMarked)
            return Epoch >= EpochMin && IsElected() ? new QuorumMark(Epoch, Members) : null;
        if (FindNewcomer() is { } newcomer)
            return new QuorumMark(Epoch, Members, newcomer.Token);
        return IsServing && CommittedOffset >= _changedAt && NextMembers() is { } members ? new QuorumMark(Epoch, members) : null;
    }

    /// <summary>
    /// The members with one more or one less, as the configuration wants them; null: they are so, or the one to be added does not have everything yet. One at a time, each when a majority has
    /// the one before: so any two majorities have a node in common.
    /// </summary>
    private List<string>? NextMembers()
    {
        if (AreMembersAsDeclared())
            return null;
        foreach (var name in declared)
        {
            if (!IsMember(name) && (name == standing.Name || ConfirmedBy(name) >= _markedAt))
                return [.. Members, name];
        }

        foreach (var name in Members)
        {
            if (!declared.Contains(name) && declared.All(IsMember))
                return [.. Members.Where(member => member != name)];
        }

        return null;
    }

    private bool AreMembersAsDeclared()
    {
        for (var index = 0; index < declared.Count; index++)
        {
            if (!IsMember(declared[index]))
                return false;
        }

        return declared.Count == Members.Count;
    }

    /// <summary>The mark is in the stream, which now ends at this offset.</summary>
    public void Marked(QuorumMark mark, long offset)
    {
        standing.Lead(mark);
        if (!IsMarked)
            _markedAt = offset;
        else if (mark.Readmitted.Length > 0 && FindNewcomer() is { } newcomer)
            newcomer.CountsFrom = offset;
        _changedAt = offset;
    }

    /// <summary>Looks anew at who has what.</summary>
    /// <param name="ownOffset">Up to where this node has the stream itself, as safely as is asked for.</param>
    public void Count(long ownOffset)
    {
        if (!IsMarked)
            return;
        Span<long> confirmed = stackalloc long[Members.Count];
        for (var index = 0; index < confirmed.Length; index++)
            confirmed[index] = Members[index] == standing.Name ? ownOffset : ConfirmedBy(Members[index]);
        confirmed.Sort();
        if (confirmed[^Majority] is var offset && offset >= _markedAt)
            CommittedOffset = Math.Max(CommittedOffset, offset);
    }

    private long ConfirmedBy(string name)
    {
        foreach (var follower in _followers.Values)
        {
            if (follower.Name == name && follower.Acked >= follower.CountsFrom)
                return follower.Acked;
        }

        return -1;
    }

    /// <summary>Whether the votes allow this master to lead.</summary>
    private bool IsElected()
    {
        if (!IsFounding && CountVotes(needsWhole: true) >= Majority)
            return true;
        if (_hasPast || _superiors.Any(IsAwaited))
            return false;

        // If no member has more, there is nothing to wait for. This also completes a founding that was interrupted after its first mark.
        var votes = CountVotes(needsWhole: false);
        return votes == Members.Count || (IsFounding && votes >= Majority && _contact.ElapsedMs - _majoritySince >= FoundingWaitMs);
    }

    /// <summary>The sentinels promote only nodes that a mark names as members. Unless another node has a later mark, waiting for a newcomer would never end.</summary>
    private bool IsAwaited(string superior) =>
        IsMember(superior) && (!standing.IsOn || standing.Members.Contains(superior) || !(_contact.ElapsedMs - _majoritySince >= NewcomerWaitMs));

    private int CountVotes(bool needsWhole)
    {
        var count = 0;
        foreach (var (name, isWhole) in _votes)
        {
            if (IsMember(name) && (isWhole || !needsWhole))
                count++;
        }

        return count;
    }

    /// <summary>Somebody who has everything by now, and has not been told.</summary>
    private Follower? FindNewcomer()
    {
        foreach (var follower in _followers.Values)
        {
            if (follower.CountsFrom == long.MaxValue && follower.Acked >= 0)
                return follower;
        }

        return null;
    }

    private bool IsMember(string name)
    {
        // Every turn asks, and an enumerator would be allocated.
        var members = Members;
        for (var index = 0; index < members.Count; index++)
        {
            if (members[index] == name)
                return true;
        }

        return false;
    }

    private sealed class Follower(string name, string token)
    {
        public string Name { get; } = name;

        public string Token { get; } = token;

        /// <summary>From this offset on its confirmations count.</summary>
        public long CountsFrom { get; set; }

        /// <summary>What it confirmed last; -1: nothing yet.</summary>
        public long Acked { get; set; } = -1;

        /// <summary>Whether it has confirmed anything since the last tick.</summary>
        public bool HasSpoken { get; set; }
    }
}
