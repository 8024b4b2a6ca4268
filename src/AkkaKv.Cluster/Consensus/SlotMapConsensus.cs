using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Cluster.Consensus;

/// <summary>
/// One sentinel's part in the consensus on the slot map. A map is chosen when a majority of the voters has accepted it, and each map replaces exactly the
/// previous version. So there is one map per version, despite concurrent proposals, lost or late messages, and restarts.
/// </summary>
/// <remarks>
/// <para>
/// The protocol is Paxos for one changing value (Denis Rystsov, "CASPaxos", 2018). A proposer opens a ballot, learns the last accepted map from a majority, and
/// has the majority accept the next map. With nothing to change it proposes the same map again, which is how a restarted sentinel learns it. There is no leader
/// and no log. A voter that accepts a map also promises the proposer's next ballot, so consecutive changes by one sentinel take one round.
/// </para>
/// <para>
/// A sentinel that has never accepted a map is a newcomer: it may have lost its disk, and with it its promises. Its answer counts only when all voters have
/// answered, as they do at a cluster's first start.
/// </para>
/// <para>
/// If the newcomers are a majority, they may include all voters that had accepted the newest map. The map then comes from the data nodes
/// (<see cref="DataNodeReports"/>), and nothing is chosen until enough of them have reported.
/// </para>
/// <para>
/// Time is monotonic milliseconds.
/// </para>
/// </remarks>
public sealed class SlotMapConsensus
{
    /// <summary>How long after a sentinel starts it can assume that every Paxos ballot that it took part in before the restart has ended.</summary>
    private const long OldBallotsEndedMs = 2 * (BallotTimeout.MaxMs + BallotBackOff.ShortMaxMs);

    /// <summary>The interval at which the agreed slot map is sent again, for sentinels that missed it.</summary>
    private const long RepeatMs = 5_000;

    private readonly string _myId;
    private readonly DeclaredVoters _voters;
    private readonly SlotMap? _first;
    private readonly long _startedAt;
    private readonly BallotBackOff _backOff;
    private readonly BallotTimeout _timeout = new();
    private readonly HashSet<string> _promised = new(StringComparer.Ordinal);
    private readonly HashSet<string> _votersWithoutState = new(StringComparer.Ordinal);
    private readonly HashSet<string> _accepted = new(StringComparer.Ordinal);
    private readonly HashSet<string> _promisedNext = new(StringComparer.Ordinal);

    /// <summary>
    /// A Paxos ballot that a majority has already promised, so that the next proposal needs no prepare round, and the slot map version that this majority
    /// accepted last.
    /// </summary>
    private (Ballot Ballot, long Version)? _ready;
    private SlotConsensusState _state;
    private List<SlotConsensusEffect> _outbox = [];
    private SlotMap? _wanted;
    private SlotMap? _proposed;
    private Ballot _ballot = Ballot.None;
    private Ballot _largestHeard;
    private Ballot _chosenIn = Ballot.None;
    private (Ballot In, SlotMap? Map) _latest;
    private bool _hasNoSlotMap;
    private string? _missingReports;
    private long _now;
    private long _ballotOpenedAt;
    private long _ballotEndsAt;
    private long _tryAt;
    private long _repeatAt = long.MaxValue;

    /// <summary>Creates this sentinel's part in the slot map consensus; the first <see cref="Step"/> opens the first ballot soon.</summary>
    /// <param name="myId">This sentinel's id.</param>
    /// <param name="voters">The sentinels that are configured as voters.</param>
    /// <param name="memory">This sentinel's persisted consensus state.</param>
    /// <param name="shards">
    /// The configured shards, from which the first slot map is built. If the list is empty, there is no slot map until one is proposed.
    /// </param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="seed">The seed for the random delays between Paxos ballots.</param>
    public SlotMapConsensus(string myId, DeclaredVoters voters, SlotConsensusState memory, IReadOnlyList<string> shards, long now, ulong seed)
    {
        _myId = myId;
        _voters = voters;
        _state = memory;
        _first = shards.Count > 0 ? SlotMap.Even(shards) : null;
        _largestHeard = memory.Promised;
        _backOff = new BallotBackOff(seed);
        _startedAt = _now = now;
        _tryAt = voters.Includes(myId) ? now + _backOff.DrawShort() : long.MaxValue;
    }

    /// <summary>The newest agreed slot map that this sentinel knows; null if it knows none yet.</summary>
    public SlotMap? Chosen { get; private set; }

    /// <summary>
    /// The version of the slot map that this sentinel accepted last. It may be newer than <see cref="Chosen"/>, and already be the cluster's map.
    /// </summary>
    public long AcceptedVersion => _state.Accepted?.Version ?? 0;

    /// <summary>The newest map that this sentinel has accepted. Unlike <see cref="Chosen"/>, it is known right after a restart.</summary>
    public SlotMap? Accepted => _state.Accepted;

    /// <summary>
    /// Whether all voting sentinels have reported that there has never been a slot map, so that the cluster may be bootstrapped with automatically assigned
    /// shards.
    /// </summary>
    public bool HasNoSlotMap => _hasNoSlotMap && DataNodeReports?.HasSeenSlotMap != true;

    /// <summary>
    /// The data nodes' reports on whether the cluster has existed before; call <see cref="OnDataNodeReportsChanged"/> after they change. Null if there are no
    /// data nodes to ask.
    /// </summary>
    public ExistingClusterDetector? DataNodeReports { get; init; }

    /// <summary>Why this sentinel has no slot map yet, worded for an operator; null if it has a map, or the cluster has none.</summary>
    public string? Obstacle => Chosen is not null || HasNoSlotMap || !MayPropose ? null
        : _missingReports ?? "too few sentinels answer: a majority that kept its state is needed, or else all voters";

    /// <summary>Whether a data node has seen a newer slot map than the one that this sentinel has accepted.</summary>
    public bool IsBehindDataNodes => DataNodeReports?.Newest?.Version > AcceptedVersion;

    /// <summary>Whether this sentinel has proposed a slot map and is still waiting for the outcome.</summary>
    public bool IsProposing => _wanted is not null;

    /// <summary>Whether this sentinel is a voter, and so may propose changes to the slot map.</summary>
    public bool MayPropose => _voters.Includes(_myId);

    /// <summary>The latest time at which the caller must call <see cref="Step"/> again.</summary>
    public long NextDeadline => Math.Min(_tryAt, _repeatAt);

    /// <summary>
    /// Proposes the next version of the slot map. Once <see cref="IsProposing"/> is false, <see cref="Chosen"/> shows whether the sentinels agreed on it.
    /// </summary>
    public void Propose(SlotMap next)
    {
        if (!MayPropose)
        {
            throw new InvalidOperationException("Only a voter can change the slot map.");
        }

        // A master repeats its request until the map has changed. A new ballot for each repetition would cancel the running one before slow voters answer.
        _tryAt = IsProposing ? _tryAt : _now;
        _wanted = next;
    }

    /// <summary>
    /// Called when the data nodes' reports about the slot map have changed. Schedules a Paxos ballot if the new reports let the consensus make progress.
    /// </summary>
    public void OnDataNodeReportsChanged(long now)
    {
        _now = Math.Max(now, _now);
        if (!MayPropose)
        {
            return;
        }

        if (_missingReports is not null && FindMissingReports(NewestKnown()) is null)
        {
            _missingReports = null;
            _tryAt = Math.Min(_tryAt, _now + _backOff.DrawShort());
        }
        else if (IsBehindDataNodes && RestoredOver(_state.Accepted) is not null)
        {
            // A data node has seen a newer slot map, but wait before opening a Paxos ballot to learn it. Usually the message that announces the map is only
            // late, and its arrival cancels the ballot.
            _tryAt = Math.Min(_tryAt, _now + (2 * _timeout.Ms) + _backOff.DrawShort());
        }
    }

    /// <summary>Handles a consensus message, or a timer if the message is null, and appends the effects to the outbox.</summary>
    public void Step(long now, SlotMessage? message, List<SlotConsensusEffect> outbox)
    {
        _now = Math.Max(now, _now);
        _outbox = outbox;

        // Check the Paxos ballot's timeout before handling the message, so that an answer that arrives too late is ignored.
        if (_now >= _ballotEndsAt)
        {
            if (_ballot != Ballot.None)
            {
                _timeout.TimedOut(_ballot);
            }

            (_ballot, _proposed) = (Ballot.None, null);
        }

        if (_now >= _tryAt)
        {
            Open();
        }

        if (message is SlotMapChosen chosen)
        {
            Learn(chosen.Ballot, chosen.Map);
        }
        else if (message is not null && _voters.Includes(_myId) && _voters.Includes(message.SenderId))
        {
            Take(message);
        }

        if (_now >= _tryAt)
        {
            Open();
        }

        if (_now >= _repeatAt)
        {
            Repeat();
        }
    }

    private void Take(SlotMessage message)
    {
        switch (message)
        {
            case SlotBallotOpened opened:
                OnPrepare(opened);
                break;
            case SlotMapProposed proposed:
                Accept(proposed);
                break;
            case SlotBallotPromised joined:
                OnPromised(joined);
                break;
            case SlotMapAccepted accepted:
                OnAccepted(accepted);
                break;
            case SlotBallotRefused refused:
                OnRefused(refused);
                break;
        }
    }

    private void OnPrepare(SlotBallotOpened opened)
    {
        if (opened.Ballot < _state.Promised)
        {
            Answer(opened.SenderId, new SlotBallotRefused(_myId, opened.Ballot, _state.Promised));
            return;
        }

        PersistState(_state with { Promised = opened.Ballot });
        Answer(opened.SenderId, new SlotBallotPromised(_myId, opened.Ballot, _state.AcceptedIn, _state.Accepted));
    }

    private void Accept(SlotMapProposed proposed)
    {
        if (proposed.Ballot < _state.Promised)
        {
            // Refuse a slot map proposal with an outdated ballot, unless it is a duplicate of the proposal that this sentinel has already accepted.
            Answer(proposed.SenderId, proposed.Ballot == _state.AcceptedIn
                ? new SlotMapAccepted(_myId, proposed.Ballot) { PromisesNext = _state.Promised == proposed.Ballot.Following() }
                : new SlotBallotRefused(_myId, proposed.Ballot, _state.Promised));
            return;
        }

        PersistState(new SlotConsensusState(proposed.Ballot.Following(), proposed.Ballot, proposed.Map));

        // Schedule a Paxos ballot in case the proposing sentinel never completes its own. This sentinel needs the consensus on the accepted slot map to finish,
        // because new masters of the shards that it changes cannot serve until they have that version.
        if (proposed.Map.Version > (Chosen?.Version ?? 0))
        {
            _tryAt = Math.Min(_tryAt, _now + (2 * _timeout.Ms) + _backOff.DrawShort());
        }

        Answer(proposed.SenderId, new SlotMapAccepted(_myId, proposed.Ballot) { PromisesNext = true });
    }

    private void Open()
    {
        if (TryProposeWithoutPrepare())
        {
            return;
        }

        _ballot = new Ballot(Math.Max(_largestHeard.Number, _state.Promised.Number) + 1, _myId);
        _promised.Clear();
        _votersWithoutState.Clear();
        _accepted.Clear();
        _proposed = null;
        _latest = (Ballot.None, null);
        SetDeadlines();
        var opened = new SlotBallotOpened(_myId, _ballot);
        _outbox.Add(new SendSlotMessage(null, opened));
        OnPrepare(opened);
    }

    /// <summary>
    /// Proposes the next slot map without the Paxos prepare phase, if a majority has accepted this sentinel's previous proposal and promised its next ballot.
    /// </summary>
    private bool TryProposeWithoutPrepare()
    {
        var (ready, wanted) = (_ready, _wanted);
        _ready = null;
        if (ready is not { } next || wanted?.Version != next.Version + 1 || next.Ballot < _state.Promised)
        {
            return false;
        }

        _ballot = next.Ballot;
        _promised.Clear();
        _promised.UnionWith(_promisedNext);
        _votersWithoutState.Clear();
        _accepted.Clear();
        _proposed = wanted;
        SetDeadlines();
        Propose(_ballot, wanted);
        return true;
    }

    private void SetDeadlines()
    {
        _ballotOpenedAt = _now;
        _ballotEndsAt = _now + _timeout.Ms + _backOff.DrawShort();
        _tryAt = _ballotEndsAt + _backOff.DrawBackOff();
    }

    private void Propose(Ballot ballot, SlotMap map)
    {
        _promisedNext.Clear();
        var proposal = new SlotMapProposed(_myId, ballot, map);
        _outbox.Add(new SendSlotMessage(null, proposal));
        Accept(proposal);
    }

    private void OnPromised(SlotBallotPromised joined)
    {
        NoteIfLate(joined.Ballot);
        if (joined.Ballot != _ballot || _proposed is not null)
        {
            return;
        }

        _promised.Add(joined.SenderId);
        if (joined.Accepted is not { } accepted)
        {
            _votersWithoutState.Add(joined.SenderId);
        }
        else if (_latest.Map is null || joined.AcceptedIn > _latest.In)
        {
            _latest = (joined.AcceptedIn, accepted);
        }

        if (!IsEnough(_promised))
        {
            return;
        }

        var newest = NewestKnown();
        _missingReports = _votersWithoutState.Count >= _voters.Majority ? FindMissingReports(newest) : null;
        if (_missingReports is not null)
        {
            return;
        }

        // Propose this sentinel's own new slot map only if its version directly follows the newest known map. Otherwise propose the newest known map again,
        // because it may have reached only a minority of the sentinels.
        var next = _wanted ?? _first;
        _proposed = next?.Version == (newest?.Version ?? 0) + 1 ? next : newest;
        if (_proposed is null)
        {
            // No slot map exists or is proposed, so there is nothing to agree on.
            _hasNoSlotMap = true;
            End();
            return;
        }

        Propose(_ballot, _proposed);
    }

    /// <summary>
    /// The newest known slot map: normally the last one that the sentinels accepted. It is a data node's newer map if the sentinels have lost state or were
    /// restored from a backup.
    /// </summary>
    private SlotMap? NewestKnown() => RestoredOver(_latest.Map) ?? _latest.Map;

    private SlotMap? RestoredOver(SlotMap? accepted) =>
        DataNodeReports?.Newest is { } seen && (accepted is null || (seen.Version > accepted.Version && seen.Follows(accepted))) ? seen : null;

    private string? FindMissingReports(SlotMap? newest)
    {
        DataNodeReports?.Expire(_now);

        // Treat slot map version 1 like having no map if the data nodes show no sign of an earlier cluster. The cluster is then still being bootstrapped, and
        // only some of the voting sentinels may have accepted that map.
        return newest is null || (newest.Version == 1 && DataNodeReports?.HasSeenSlotMap == false)
            ? DataNodeReports?.ObstacleToBootstrap(_first?.Shards ?? [], _now)
            : DataNodeReports?.ObstacleToRestoring(newest);
    }

    private void OnAccepted(SlotMapAccepted accepted)
    {
        NoteIfLate(accepted.Ballot);
        if (accepted.Ballot != _ballot || _proposed is not { } map)
        {
            return;
        }

        _accepted.Add(accepted.SenderId);
        if (accepted.PromisesNext)
        {
            _promisedNext.Add(accepted.SenderId);
        }

        if (_promised.Count == _voters.Count ? _accepted.Count < _voters.Majority : !IsEnough(_accepted))
        {
            return;
        }

        if (IsEnough(_promisedNext))
        {
            _ready = (_ballot.Following(), map.Version);
        }

        _timeout.Succeeded(_now - _ballotOpenedAt);
        Learn(_ballot, map);
        End();
        Repeat();
    }

    private void OnRefused(SlotBallotRefused refused)
    {
        if (refused.Promised > _largestHeard)
        {
            _largestHeard = refused.Promised;
        }

        _backOff.RecordFailure(refused.Ballot);
        if (refused.Ballot != _ballot)
        {
            return;
        }

        _ballot = Ballot.None;
        _tryAt = _now + _backOff.DrawShort() + _backOff.DrawBackOff();
    }

    private void NoteIfLate(Ballot answered)
    {
        _timeout.Answered(answered);
        if (answered != _ballot && answered > _chosenIn)
        {
            _backOff.RecordFailure(answered);
        }
    }

    /// <summary>
    /// Whether the given sentinels are enough for a Paxos ballot: either all voters, or a majority counting only voters that have accepted a slot map before
    /// and so cannot have lost their disks.
    /// </summary>
    private bool IsEnough(HashSet<string> sentinels) =>
        sentinels.Count == _voters.Count || sentinels.Count(id => !_votersWithoutState.Contains(id)) >= _voters.Majority;

    /// <summary>Ends the current Paxos ballot, and schedules another if this sentinel still has a slot map to propose.</summary>
    private void End()
    {
        _ballot = Ballot.None;
        _proposed = null;
        _backOff.Reset();
        _tryAt = _wanted is null ? long.MaxValue : _now;
    }

    private void Learn(Ballot ballot, SlotMap map)
    {
        // Drop this sentinel's pending slot map proposal if a map with that version, or a later one, has already been chosen.
        if (_wanted?.Version <= map.Version)
        {
            _wanted = null;
        }

        // Persist the announced slot map as accepted, even if the announcement is a repeat. A sentinel that has never accepted a map does not accept one just
        // after its start, so it needs the repeat to become a full voter.
        if (!(ballot < _chosenIn) && (_state.Accepted is not null || _now - _startedAt >= OldBallotsEndedMs) && ballot > _state.AcceptedIn
            && _voters.Includes(_myId))
        {
            PersistState(new SlotConsensusState(ballot > _state.Promised ? ballot : _state.Promised, ballot, map));
        }

        if (ballot > _chosenIn)
        {
            _chosenIn = ballot;
        }

        if (map.Version <= (Chosen?.Version ?? 0))
        {
            return;
        }

        (Chosen, _hasNoSlotMap, _missingReports) = (map, false, null);
        _outbox.Add(new SlotMapLearned(map));
        _repeatAt = _now + RepeatMs;
        if (AcceptedVersion <= map.Version)
        {
            End();
        }
    }

    private void Repeat()
    {
        if (Chosen is null)
        {
            return;
        }

        _outbox.Add(new SendSlotMessage(null, new SlotMapChosen(_myId, _chosenIn, Chosen)));
        _repeatAt = _now + RepeatMs;
    }

    private void PersistState(SlotConsensusState memory)
    {
        if (memory == _state)
        {
            return;
        }

        Invariant.Check(!(memory.Promised < _state.Promised), "A sentinel never takes back a promise.");
        Invariant.Check(!(memory.AcceptedIn < _state.AcceptedIn), "A slot map is never replaced by one from an earlier ballot.");
        _state = memory;
        if (memory.Promised > _largestHeard)
        {
            _largestHeard = memory.Promised;
        }

        _outbox.Add(new PersistSlotState(memory));
    }

    /// <summary>
    /// Sends a Paxos answer to a sentinel. An answer to this sentinel itself is handled at once, which is safe because no resulting message is sent before the
    /// promise is persisted.
    /// </summary>
    private void Answer(string sentinelId, SlotMessage answer)
    {
        if (sentinelId == _myId)
        {
            Take(answer);
        }
        else
        {
            _outbox.Add(new SendSlotMessage(sentinelId, answer));
        }
    }
}
