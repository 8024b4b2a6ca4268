using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// The second phase of a round: has the other shards execute their parts, for as long as that takes, and answers the clients. It needs only the record, so a
/// successor of the coordinator does the same, and the routers fetch the replies from it.
/// </summary>
/// <param name="decided">The round's record.</param>
/// <param name="clients">The record's requests; empty at a successor.</param>
/// <param name="onAnswered">Is called once, when the round has finished or met its first fault.</param>
internal sealed class CommittingRound(
    IServerControl server, ShardScope scope, OtherShards otherShards, ClientSessionCloser closer, RoundSteps roundSteps, RoundRecords roundRecords,
    LockAdmission lockAdmission, RoundReplies.Factory createReplies, RoundDecided decided, List<BlockedOnShards> clients, Action? onAnswered,
    Action<long> onFinished)
{
    private const long RetryPauseMs = 20;
    private const int Warning = 3;

    /// <summary>After this long the clients' links are closed. Their routers then ask for the outcomes, until their <c>park-timeout</c>.</summary>
    private const long ClientWaitMaxMs = 5_000;

    private readonly RoundReplies _replies = createReplies(decided);
    private readonly long _sinceMs = server.MonotonicMs;
    private Action? _onAnswered = onAnswered;
    private int _awaited = decided.Parts.Count - 1;
    private bool _isOver;

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate CommittingRound Factory(RoundDecided decided, List<BlockedOnShards> clients, Action? onAnswered, Action<long> onFinished);

    /// <summary>Whether a majority has the decision.</summary>
    public bool IsConfirmed { get; private set; }

    /// <summary>Waits for a majority. Before that the decision could still be lost, so no other shard may act on it.</summary>
    public void Confirm() => otherShards.Peers!.WhenConfirmed(isConfirmed =>
    {
        IsConfirmed = isConfirmed && !_isOver;
        if (!IsConfirmed)
        {
            Repeat(Confirm);
            return;
        }

        for (int index = 1; index < decided.Parts.Count; index++)
        {
            Send(index);
        }
    });

    public void Cron()
    {
        if (server.MonotonicMs - _sinceMs >= ClientWaitMaxMs)
        {
            CloseLinks();
        }
    }

    public void Abandon()
    {
        _isOver = true;
        CloseLinks();
        LeaveLane();
    }

    private void Send(int index)
    {
        RoundPart part = decided.Parts[index];
        roundSteps.Call(part.Shard, "COMMIT", new CommitRequest { Round = decided.Round, Part = part }, reply => OnAnswer(index, reply));
    }

    private void OnAnswer(int index, RespValue? reply)
    {
        string shard = decided.Parts[index].Shard;
        if (_isOver || (reply is null or { IsError: true } && !scope.Cluster!.View.IsDissolved(shard)))
        {
            Repeat(() => Send(index));
            return;
        }

        if (reply is { IsNull: true })
        {
            server.Log(Warning, $"Shard {shard} has lost its part of transaction {decided.Round:x16}, as after an accepted loss. The other parts stand");
        }

        _replies.Add(index, reply?.Items.Select(item => item.Bytes) ?? []);
        if (--_awaited == 0)
        {
            Finish();
        }
    }

    private void Finish()
    {
        if (!lockAdmission.MayFinish)
        {
            Repeat(Finish);
            return;
        }

        _isOver = true;
        roundSteps.RunAtomically(() =>
        {
            roundRecords.Propagate(new() { RoundFinished = decided.Round });
            _replies.Deliver(clients, isRecorded: true);
        });
        onFinished(decided.Round);
        LeaveLane();
    }

    private void Repeat(Action step)
    {
        LeaveLane();
        if (!_isOver)
        {
            otherShards.Peers!.Later(RetryPauseMs, () => (_isOver ? null : step)?.Invoke());
        }
    }

    private void LeaveLane()
    {
        _onAnswered?.Invoke();
        _onAnswered = null;
    }

    /// <summary>An error instead would let the link go on, and its later results would be stored before this one.</summary>
    private void CloseLinks() =>
        clients.FindAll(wait => wait.IsCurrent).ForEach(wait => closer.Abort(wait.Session, "its transaction waits for another shard"));
}
