using AkkaKv.Commands;
using AkkaKv.Node.Durability;
using AkkaKv.Node.Gateway;
using AkkaKv.Node.Saving.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Node.DataNode;

/// <summary>What the keyspace actor lends to the work it executes; to be used only while that work runs.</summary>
internal sealed class KeyspaceTurn(CommandEngine engine, CommitGate commits, Fence? fence, Machine machine)
{
    private const long TimeAgeMaxNanoseconds = 1_000_000;

    private readonly List<ClientConnection> _withOutput = [];
    private readonly IClock _clock = machine.Clock;
    private readonly TurnClock _duration = new(engine, machine.Clock, machine.Process);
    private ClockComparison _comparison;
    private long _timeReadAtNanoseconds;
    private long _changesAtBegin;
    private long _placeAtBegin;

    /// <summary>The engine over the node's data.</summary>
    public CommandEngine Engine { get; } = engine;

    /// <summary>Holds replies back until the disk has what they say.</summary>
    public CommitGate Commits { get; } = commits;

    /// <summary>How much output clients may let pile up.</summary>
    public OutputLimits Limits { get; } = new(engine.Settings);

    /// <summary>Clients that are close to being disconnected for it.</summary>
    public LaggingClients Lagging { get; } = new();

    /// <summary>The time of the turn, Unix milliseconds.</summary>
    public long NowMs { get; private set; }

    /// <summary>Whether a turn has begun and not ended. Any thread may ask.</summary>
    public bool IsUnderWay { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>A turn begins.</summary>
    public void Begin()
    {
        IsUnderWay = true;
        ReadTime(_duration.Begin());
        _changesAtBegin = Engine.Propagation.Changes;
        _placeAtBegin = Commits.Place;
    }

    /// <summary>Between two requests of a batch: brings <see cref="NowMs"/> up to date after slow commands. Otherwise a lock with a short TTL could expire before it is taken.</summary>
    public void RefreshTime()
    {
        if (Engine.CommandEndedAtNanoseconds - _timeReadAtNanoseconds >= TimeAgeMaxNanoseconds)
            ReadTime(Engine.CommandEndedAtNanoseconds);
    }

    private void ReadTime(long nanoseconds)
    {
        _timeReadAtNanoseconds = nanoseconds;
        NowMs = _clock.UnixMs();
        if (_comparison.Compare(NowMs, _clock.MonotonicMs) is not 0 and var change)
            Engine.Housekeeping.ClockWasSet(change);
    }

    /// <summary>
    /// Whether clients may be told of what this turn has changed. Not if the lease ended meanwhile, because a command took its time or the process stood still: then another master may have written already, and
    /// what was written here will be lost. With a quorum <see cref="Commits"/> knows more, and lets the answer wait for the next lease.
    /// </summary>
    public bool MayAnswer() => Engine.Propagation.Changes == _changesAtBegin || MayAnswerLate();

    /// <summary>The same for what an earlier turn has changed.</summary>
    public bool MayAnswerLate() => fence is null || Commits.Quorum is { IsOn: true } || Engine.Replication.IsReplica || fence.Holds();

    /// <summary>This node is about to stop leading its quorum: no reply that it has written so far leaves as a success, unless a majority has the writes.</summary>
    public void GiveUpQuorum()
    {
        Commits.GiveUpQuorum();
        if (Commits.Quorum is not { HoldsReplies: true })
            return;
        foreach (var session in Engine.Sessions.All)
            (session.Host as ClientConnection)?.DoubtOutput();
    }

    /// <summary>The connection's session got output that none of its own requests caused: it is sent when the turn ends.</summary>
    public void SendAtEnd(ClientConnection connection) => _withOutput.Add(connection);

    /// <summary>The turn ends: what was written for other connections leaves, one send for each.</summary>
    public void End()
    {
        SendOutputs();
        _duration.End();
        IsUnderWay = false;
    }

    /// <summary>Sends what was written for other connections so far.</summary>
    public void SendOutputs()
    {
        if (_withOutput.Count == 0)
            return;

        // Who waited for a pop is answered by another client's turn, and loses the element if its removal is lost.
        var isAfterWrite = Commits.HasWrittenSince(_placeAtBegin);
        foreach (var connection in _withOutput)
        {
            if (connection.MayAnswer(this))
                connection.SendOutput(isAfterWrite, isAboutData: true);
            else
                connection.Close();
        }

        _withOutput.Clear();
    }
}
