using AkkaKv.Client;
using AkkaKv.Engine.Host;
using AkkaKv.Network;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// Runs one CLUSTER MIGRATION IMPORT on the target shard: asks the source shard to start a slot move, then polls its status. This object only observes the
/// move, so losing it loses no data. The result that the source reports is final only once the move has left this node's slot map, because the sentinels may
/// still complete a move whose source has failed.
/// </summary>
internal sealed class SlotImportTask
{
    private const long AskEveryMs = 250;

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(5);

    private readonly SlotMoveServices _host;
    private SlotMigrationTask _task;
    private (string State, string Error)? _verdict;
    private bool _isCalling;
    private bool _isCancelRequested;
    private long _askAt;

    /// <summary>
    /// Asks the source to start the slot move. The request is never repeated, because a source that accepted it may already have finished or cancelled the
    /// move.
    /// </summary>
    public SlotImportTask(SlotMoveServices host, SlotMigrationTask task)
    {
        (_host, _task) = (host, task);
        Call(OnRequested, [["CLUSTER", "EXPORTSLOTS", task.Id, task.To, .. task.Slots.SelectMany(range => (string[])[$"{range.First}", $"{range.Last}"])]]);
    }

    /// <summary>The slot import task's status, for operators.</summary>
    public SlotMigrationTask Report =>
        !IsOver && IsMoving ? _task with { State = _host.Cluster.Holds(_task.Slots[0].First) ? "takeover" : "streaming-buffer" } : _task;

    private bool IsOver => _task.EndedAtMs is not null;

    private bool IsMoving => _host.Cluster.View.Map?.Moves.Any(move => move.To == _task.To && move.HasAnyOf(_task.Slots)) == true;

    /// <summary>Asks the source shard to cancel the slot move. Returns false if it is too late to cancel, or if cancellation was already requested.</summary>
    public bool Cancel()
    {
        if (IsOver || _isCancelRequested || _verdict is not null)
        {
            return false;
        }

        (_isCancelRequested, _askAt) = (true, 0);
        Poll();
        return true;
    }

    /// <summary>Updates the slot import task's state. Called several times a second, and when the slot map changes.</summary>
    public void Poll()
    {
        if (IsOver || _host.Cluster.View.Map is not { } map)
        {
            return;
        }

        if (_task.Slots.All(range => !range.Without(map.RangesOf(_task.To)).Any()))
        {
            End(SlotMigrationTask.Completed, "");
        }
        else if (_host.Engine.Replication.IsReplica)
        {
            End(SlotMigrationTask.Failed, "this node is no longer the master of its shard; the move may continue with the new master, see CLUSTER SHARDS");
        }
        else if (_verdict is var (state, error) && !IsMoving)
        {
            End(state, error);
        }
        else if (_verdict is null && !_isCalling && _host.Now >= _askAt)
        {
            AskForStatus();
        }
    }

    private void End(string state, string error) => _task = _task with { State = state, Error = error, EndedAtMs = _host.NowMs };

    private void AskForStatus()
    {
        string[] status = ["CLUSTER", "MIGRATION", "STATUS", "ID", _task.Id];
        Call(OnStatus, _isCancelRequested ? [["CLUSTER", "MIGRATION", "CANCEL", "ID", _task.Id], status] : [status]);
    }

    private void Call(Action<RespCallResult> answered, string[][] commands)
    {
        if (_host.Cluster.View.Find(_task.From)?.Master is not { } source)
        {
            _verdict = (SlotMigrationTask.Failed, "the source's shard is gone");
            return;
        }

        _isCalling = true;
        var request = RespRequest.Of(new ConnectRequest(source.Host, source.Port, _host.Tls()), AnswerMax,
            commands) with
        { Proof = _host.ProofFor(source), Logins = _host.Login(), Traffic = _host.Traffic };
        RespCall.Start(_host.Machine.Network, _host.Machine.Workers, request, outcome => _host.Keyspace.Post(new SourceReplyReceived(this, answered, outcome)));
    }

    private void OnRequested(RespCallResult outcome)
    {
        if (outcome.Answer is { IsError: true } refusal)
        {
            _verdict = (SlotMigrationTask.Failed, $"the source says: {refusal.Text}");
        }
        else if (!outcome.WasSent)
        {
            _verdict = (SlotMigrationTask.Failed, $"the source cannot be reached: {outcome.Error?.Message ?? "it has closed the connection"}");
        }
    }

    private void OnStatus(RespCallResult outcome)
    {
        if (outcome.Answer is not { IsError: false } answer)
        {
            _task = _task with { Error = outcome.Answer is { } refusal ? $"the source says: {refusal.Text}" : "the source does not answer" };
            return;
        }

        if (answer.Items is not [var status, ..])
        {
            _verdict = _isCancelRequested
                ? (SlotMigrationTask.Canceled, "")
                : (SlotMigrationTask.Failed, "the source has dropped the move, or is no longer the master of its shard");
            return;
        }

        var (state, error) = (status.Field("state"), status.Field("last_error"));
        _task = _task with { Error = error };
        if (status.Field("slots") != _task.SlotText)
        {
            _verdict = (SlotMigrationTask.Canceled, "an operator has kept some of the slots at the source");
        }
        else if (state is SlotMigrationTask.Completed or SlotMigrationTask.Failed or SlotMigrationTask.Canceled)
        {
            _verdict = (state, error);
        }
    }

    private void OnAnswered(Action<RespCallResult> answered, RespCallResult outcome)
    {
        (_isCalling, _askAt) = (false, _host.Now + AskEveryMs);
        if (IsOver)
        {
            return;
        }

        answered(outcome);
        Poll();
    }

    private sealed record SourceReplyReceived(SlotImportTask Request, Action<RespCallResult> Handler, RespCallResult Outcome) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => Request.OnAnswered(Handler, Outcome);
    }
}
