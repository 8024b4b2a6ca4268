using AkkaKv.Engine.Host;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>Presents this node's outgoing slot moves, and the slot imports that it has requested, as the tasks of the CLUSTER MIGRATION command.</summary>
internal sealed class SlotMigrationTaskList(SlotMoveServices host, SlotMover mover) : ISlotMigrationTasks
{
    private const int ImportsKept = 50;

    private readonly List<SlotImportTask> _imports = [];

    private List<SlotMoveReport> Moves => [.. mover.Waiting, .. mover.Reports];

    /// <inheritdoc/>
    public IReadOnlyList<SlotMoveReport> GetWaitingMoves() => mover.Waiting;

    /// <inheritdoc/>
    public IReadOnlyList<SlotMigrationTask> GetAll() =>
        [.. Moves.Select(TaskOf).Concat(_imports.Select(import => import.Report).Reverse()).OrderByDescending(task => task.CreatedAtMs)];

    /// <inheritdoc/>
    public string BeginImport(IReadOnlyList<SlotRange> slots, string sourceShard)
    {
        if (_imports.Count == ImportsKept)
        {
            _imports.RemoveAt(0);
        }

        var id = host.Machine.Random.NextHex(40);
        _imports.Add(new SlotImportTask(host, new SlotMigrationTask(id, slots, sourceShard, host.Cluster.ShardName, host.NowMs)));
        return id;
    }

    /// <inheritdoc/>
    public string? BeginExport(string taskId, IReadOnlyList<SlotRange> slots, string targetShard) => mover.Move([(slots, targetShard)], taskId: taskId);

    /// <inheritdoc/>
    public int Cancel(string? taskId) =>
        _imports.Where(import => taskId is null || import.Report.Id == taskId).Count(import => import.Cancel())
        + Moves.Where(report => taskId is null || TaskOf(report).Id == taskId).Count(report => mover.Cancel(report.Move));

    /// <summary>
    /// Updates the state of the newest slot import, which is the only one that can still be running. Called several times a second, and when the slot map
    /// changes.
    /// </summary>
    public void Poll() => _imports.LastOrDefault()?.Poll();

    private static SlotMigrationTask TaskOf(SlotMoveReport report) =>
        new(report.TaskId ?? report.Move.Id, report.Move.Slots, report.Move.From, report.Move.To, report.CreatedAtMs)
        {
            State = report.State switch
            {
                "snapshotting" => "send-bulk-and-stream",
                "replicating" => "send-stream",
                "failover-paused" => "handoff-prep",
                "failover-granted" => "handoff",
                "success" => SlotMigrationTask.Completed,
                "cancelled" => SlotMigrationTask.Canceled,
                var same => same,
            },
            Error = report.State == "success" ? "" : report.Message,
            EndedAtMs = report.State is "success" or "cancelled" or "failed" ? report.ChangedAtMs : null,
            PauseMs = report.PauseMs,
        };
}
