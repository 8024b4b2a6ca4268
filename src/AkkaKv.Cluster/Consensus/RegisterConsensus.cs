using AkkaKv.Platform;

namespace AkkaKv.Cluster.Consensus;

/// <summary>
/// One sentinel's part in the consensus on a versioned value. A value is chosen when a majority of the voters has accepted it, and each value replaces
/// exactly the previous version. So there is one value per version, despite concurrent proposals, lost or late messages, and restarts.
/// </summary>
/// <remarks>
/// <para>
/// The protocol is Paxos for one changing value (Denis Rystsov, "CASPaxos", 2018). A proposer opens a ballot, learns the last accepted value from a majority,
/// and has the majority accept the next one. With nothing to change it proposes the same value again, which is how a restarted sentinel learns it. There is no
/// leader and no log. A voter that accepts a value also promises the proposer's next ballot, so consecutive changes by one sentinel take one round.
/// </para>
/// <para>
/// A sentinel that has never accepted a value is a newcomer: it may have lost its disk, and with it its promises. Its answer counts only when all voters have
/// answered, as they do at a cluster's first start.
/// </para>
/// <para>
/// If the newcomers are a majority, they may include all voters that had accepted the newest value. The value then comes from the data nodes
/// (<see cref="RestoredOver"/>), and nothing is chosen until enough of them have reported.
/// </para>
/// <para>
/// Time is monotonic milliseconds.
/// </para>
/// </remarks>
public abstract class RegisterConsensus<T>
    where T : class
{
    /// <summary>How long after a sentinel starts it can assume that every Paxos ballot that it took part in before the restart has ended.</summary>
    private const long OldBallotsEndedMs = 2 * (BallotTimeout.MaxMs + BallotBackOff.ShortMaxMs);

    /// <summary>The interval at which the agreed value is sent again, for sentinels that missed it.</summary>
    private const long RepeatMs = 5_000;

    private readonly string _myId;
    private readonly DeclaredVoters _voters;
    private readonly long _startedAt;
    private readonly BallotBackOff _backOff;
    private readonly BallotTimeout _timeout = new();
    private readonly HashSet<string> _promised = new(StringComparer.Ordinal);
    private readonly HashSet<string> _votersWithoutState = new(StringComparer.Ordinal);
    private readonly HashSet<string> _accepted = new(StringComparer.Ordinal);
    private readonly HashSet<string> _promisedNext = new(StringComparer.Ordinal);

    /// <summary>
    /// A Paxos ballot that a majority has already promised, so that the next proposal needs no prepare round, and the value version that this majority
    /// accepted last.
    /// </summary>
    private (Ballot Ballot, long Version)? _ready;
    private ConsensusState<T> _state;
    private List<ConsensusEffect<T>> _outbox = [];
    private T? _wanted;
    private T? _proposed;
    private Ballot _ballot = Ballot.None;
    private Ballot _largestHeard;
    private Ballot _chosenIn = Ballot.None;
    private (Ballot In, T? Value) _latest;
    private string? _missingReports;
    private long _now;
    private long _ballotOpenedAt;
    private long _ballotEndsAt;
    private long _tryAt;
    private long _repeatAt = long.MaxValue;

    /// <summary>Creates this sentinel's part in the consensus; the first <see cref="Step"/> opens the first ballot soon.</summary>
    /// <param name="myId">This sentinel's id.</param>
    /// <param name="voters">The sentinels that are configured as voters.</param>
    /// <param name="memory">This sentinel's persisted consensus state.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="seed">The seed for the random delays between Paxos ballots.</param>
    protected RegisterConsensus(string myId, DeclaredVoters voters, ConsensusState<T> memory, long now, ulong seed)
    {
        _myId = myId;
        _voters = voters;
        _state = memory;
        _largestHeard = memory.Promised;
        _backOff = new BallotBackOff(seed);
        _startedAt = _now = now;
        _tryAt = voters.Includes(myId) ? now + _backOff.DrawShort() : long.MaxValue;
    }

    /// <summary>The newest agreed value that this sentinel knows; null if it knows none yet.</summary>
    public T? Chosen { get; private set; }

    /// <summary>
    /// The version of the value that this sentinel accepted last. It may be newer than <see cref="Chosen"/>, and already be the cluster's value.
    /// </summary>
    public long AcceptedVersion => VersionOf(_state.Accepted);

    /// <summary>The newest value that this sentinel has accepted. Unlike <see cref="Chosen"/>, it is known right after a restart.</summary>
    public T? Accepted => _state.Accepted;

    /// <summary>Why this sentinel has no value yet, worded for an operator; null if it has a value, or the cluster has none.</summary>
    public string? Obstacle => Chosen is not null || HasNoValue || !MayPropose ? null
        : _missingReports ?? "too few sentinels answer: a majority that kept its state is needed, or else all voters";

    /// <summary>Whether this sentinel has proposed a value and is still waiting for the outcome.</summary>
    public bool IsProposing => _wanted is not null;

    /// <summary>Whether this sentinel is a voter, and so may propose changes to the value.</summary>
    public bool MayPropose => _voters.Includes(_myId);

    /// <summary>The latest time at which the caller must call <see cref="Step"/> again.</summary>
    public long NextDeadline => Math.Min(_tryAt, _repeatAt);

    /// <summary>Whether all voters have reported that there has never been a value, and the data nodes know of none.</summary>
    public virtual bool HasNoValue => FoundNoValue;

    /// <summary>The value of version 1, which is proposed if there is none yet; null to wait for <see cref="Propose(T)"/>.</summary>
    protected abstract T? First { get; }

    private bool FoundNoValue { get; set; }

    /// <summary>
    /// Proposes the next version of the value. Once <see cref="IsProposing"/> is false, <see cref="Chosen"/> shows whether the sentinels agreed on it.
    /// </summary>
    public void Propose(T next)
    {
        if (!MayPropose)
        {
            throw new InvalidOperationException("Only a voter can change the value.");
        }

        // A master repeats its request until the value has changed. A new ballot for each repetition would cancel the running one before slow voters answer.
        _tryAt = IsProposing ? _tryAt : _now;
        _wanted = next;
    }

    /// <summary>Stops proposing. A voter that has already accepted the value may still get it chosen.</summary>
    public void Withdraw() => _wanted = null;

    /// <summary>
    /// Called when the data nodes' reports about the value have changed. Schedules a Paxos ballot if the new reports let the consensus make progress.
    /// </summary>
    public void OnDataNodeReportsChanged(long now)
    {
        _now = Math.Max(now, _now);
        if (!MayPropose)
        {
            return;
        }

        if (_missingReports is not null && FindMissingReports(NewestKnown(), _now) is null)
        {
            _missingReports = null;
            _tryAt = Math.Min(_tryAt, _now + _backOff.DrawShort());
        }
        else if (RestoredOver(_state.Accepted) is not null)
        {
            // A data node has seen a newer value, but wait before opening a Paxos ballot to learn it. Usually the message that announces the value is only
            // late, and its arrival cancels the ballot.
            _tryAt = Math.Min(_tryAt, _now + (2 * _timeout.Ms) + _backOff.DrawShort());
        }
    }

    /// <summary>Handles a consensus message, or a timer if the message is null, and appends the effects to the outbox.</summary>
    public void Step(long now, ConsensusMessage<T>? message, List<ConsensusEffect<T>> outbox)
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

        if (message is ValueChosen<T> chosen)
        {
            Learn(chosen.Ballot, chosen.Value);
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

    /// <summary>The version of a value; 0 for null.</summary>
    protected abstract long VersionOf(T? value);

    /// <summary>The value that a data node has sent, if it supersedes the accepted one; otherwise null.</summary>
    protected abstract T? RestoredOver(T? accepted);

    /// <summary>Why sentinels without state cannot yet take the given value, or the lack of one, for the newest; null if they can.</summary>
    protected abstract string? FindMissingReports(T? newest, long now);

    private void Take(ConsensusMessage<T> message)
    {
        switch (message)
        {
            case BallotOpened<T> opened:
                OnPrepare(opened);
                break;
            case ValueProposed<T> proposed:
                Accept(proposed);
                break;
            case BallotPromised<T> joined:
                OnPromised(joined);
                break;
            case ValueAccepted<T> accepted:
                OnAccepted(accepted);
                break;
            case BallotRefused<T> refused:
                OnRefused(refused);
                break;
        }
    }

    private void OnPrepare(BallotOpened<T> opened)
    {
        if (opened.Ballot < _state.Promised)
        {
            Answer(opened.SenderId, new BallotRefused<T>(_myId, opened.Ballot, _state.Promised));
            return;
        }

        PersistState(_state with { Promised = opened.Ballot });
        Answer(opened.SenderId, new BallotPromised<T>(_myId, opened.Ballot, _state.AcceptedIn, _state.Accepted));
    }

    private void Accept(ValueProposed<T> proposed)
    {
        if (proposed.Ballot < _state.Promised)
        {
            // Refuse a value proposal with an outdated ballot, unless it is a duplicate of the proposal that this sentinel has already accepted.
            Answer(proposed.SenderId, proposed.Ballot == _state.AcceptedIn
                ? new ValueAccepted<T>(_myId, proposed.Ballot) { PromisesNext = _state.Promised == proposed.Ballot.Following() }
                : new BallotRefused<T>(_myId, proposed.Ballot, _state.Promised));
            return;
        }

        PersistState(new ConsensusState<T>(proposed.Ballot.Following(), proposed.Ballot, proposed.Value));

        // Schedule a Paxos ballot in case the proposing sentinel never completes its own. This sentinel needs the consensus on the accepted value to finish,
        // because new masters wait for that version.
        if (VersionOf(proposed.Value) > VersionOf(Chosen))
        {
            _tryAt = Math.Min(_tryAt, _now + (2 * _timeout.Ms) + _backOff.DrawShort());
        }

        Answer(proposed.SenderId, new ValueAccepted<T>(_myId, proposed.Ballot) { PromisesNext = true });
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
        var opened = new BallotOpened<T>(_myId, _ballot);
        _outbox.Add(new SendConsensusMessage<T>(null, opened));
        OnPrepare(opened);
    }

    /// <summary>
    /// Proposes the next value without the Paxos prepare phase, if a majority has accepted this sentinel's previous proposal and promised its next ballot.
    /// </summary>
    private bool TryProposeWithoutPrepare()
    {
        var (ready, wanted) = (_ready, _wanted);
        _ready = null;
        if (ready is not { } next || wanted is null || VersionOf(wanted) != next.Version + 1 || next.Ballot < _state.Promised)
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

    private void Propose(Ballot ballot, T value)
    {
        _promisedNext.Clear();
        var proposal = new ValueProposed<T>(_myId, ballot, value);
        _outbox.Add(new SendConsensusMessage<T>(null, proposal));
        Accept(proposal);
    }

    private void OnPromised(BallotPromised<T> joined)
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
        else if (_latest.Value is null || joined.AcceptedIn > _latest.In)
        {
            _latest = (joined.AcceptedIn, accepted);
        }

        if (!IsEnough(_promised))
        {
            return;
        }

        var newest = NewestKnown();
        _missingReports = _votersWithoutState.Count >= _voters.Majority ? FindMissingReports(newest, _now) : null;
        if (_missingReports is not null)
        {
            return;
        }

        // Propose this sentinel's own new value only if its version directly follows the newest known value. Otherwise propose the newest known value again,
        // because it may have reached only a minority of the sentinels.
        var next = _wanted ?? First;
        _proposed = VersionOf(next) == VersionOf(newest) + 1 ? next : newest;
        if (_proposed is null)
        {
            // No value exists or is proposed, so there is nothing to agree on.
            FoundNoValue = true;
            End();
            return;
        }

        Propose(_ballot, _proposed);
    }

    /// <summary>
    /// The newest known value: normally the last one that the sentinels accepted. It is a data node's newer value if the sentinels have lost state or were
    /// restored from a backup.
    /// </summary>
    private T? NewestKnown() => RestoredOver(_latest.Value) ?? _latest.Value;

    private void OnAccepted(ValueAccepted<T> accepted)
    {
        NoteIfLate(accepted.Ballot);
        if (accepted.Ballot != _ballot || _proposed is not { } value)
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
            _ready = (_ballot.Following(), VersionOf(value));
        }

        _timeout.Succeeded(_now - _ballotOpenedAt);
        Learn(_ballot, value);
        End();
        Repeat();
    }

    private void OnRefused(BallotRefused<T> refused)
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
    /// Whether the given sentinels are enough for a Paxos ballot: either all voters, or a majority counting only voters that have accepted a value before
    /// and so cannot have lost their disks.
    /// </summary>
    private bool IsEnough(HashSet<string> sentinels) =>
        sentinels.Count == _voters.Count || sentinels.Count(id => !_votersWithoutState.Contains(id)) >= _voters.Majority;

    /// <summary>Ends the current Paxos ballot, and schedules another if this sentinel still has a value to propose.</summary>
    private void End()
    {
        _ballot = Ballot.None;
        _proposed = null;
        _backOff.Reset();
        _tryAt = _wanted is null ? long.MaxValue : _now;
    }

    private void Learn(Ballot ballot, T value)
    {
        // Drop this sentinel's pending value proposal if a value with that version, or a later one, has already been chosen.
        if (VersionOf(_wanted) <= VersionOf(value))
        {
            _wanted = null;
        }

        // Persist the announced value as accepted, even if the announcement is a repeat. A sentinel that has never accepted a value does not accept one just
        // after its start, so it needs the repeat to become a full voter.
        if (!(ballot < _chosenIn) && (_state.Accepted is not null || _now - _startedAt >= OldBallotsEndedMs) && ballot > _state.AcceptedIn
            && _voters.Includes(_myId))
        {
            PersistState(new ConsensusState<T>(ballot > _state.Promised ? ballot : _state.Promised, ballot, value));
        }

        if (ballot > _chosenIn)
        {
            _chosenIn = ballot;
        }

        if (VersionOf(value) <= VersionOf(Chosen))
        {
            return;
        }

        (Chosen, FoundNoValue, _missingReports) = (value, false, null);
        _outbox.Add(new ValueLearned<T>(value));
        _repeatAt = _now + RepeatMs;
        if (AcceptedVersion <= VersionOf(value))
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

        _outbox.Add(new SendConsensusMessage<T>(null, new ValueChosen<T>(_myId, _chosenIn, Chosen)));
        _repeatAt = _now + RepeatMs;
    }

    private void PersistState(ConsensusState<T> memory)
    {
        if (memory == _state)
        {
            return;
        }

        Invariant.Check(!(memory.Promised < _state.Promised), "A sentinel never takes back a promise.");
        Invariant.Check(!(memory.AcceptedIn < _state.AcceptedIn), "A value is never replaced by one from an earlier ballot.");
        _state = memory;
        if (memory.Promised > _largestHeard)
        {
            _largestHeard = memory.Promised;
        }

        _outbox.Add(new PersistConsensusState<T>(memory));
    }

    /// <summary>
    /// Sends a Paxos answer to a sentinel. An answer to this sentinel itself is handled at once, which is safe because no resulting message is sent before the
    /// promise is persisted.
    /// </summary>
    private void Answer(string sentinelId, ConsensusMessage<T> answer)
    {
        if (sentinelId == _myId)
        {
            Take(answer);
        }
        else
        {
            _outbox.Add(new SendConsensusMessage<T>(sentinelId, answer));
        }
    }
}
