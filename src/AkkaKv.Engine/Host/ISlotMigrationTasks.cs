using AkkaKv.Slots;

namespace AkkaKv.Engine.Host;

/// <summary>Slot moves as CLUSTER MIGRATION tasks. A task is requested at the target, and has the same id on both masters.</summary>
public interface ISlotMigrationTasks
{
    /// <summary>The slot imports that this node has requested and its own outgoing slot moves, newest first.</summary>
    IReadOnlyList<SlotMigrationTask> GetAll();

    /// <summary>This node's queued slot moves, newest first.</summary>
    IReadOnlyList<SlotMoveReport> GetWaitingMoves();

    /// <summary>Asks the master of another shard to move slots to this node's shard. Returns the id of the migration task.</summary>
    string BeginImport(IReadOnlyList<SlotRange> slots, string sourceShard);

    /// <summary>Starts moving slots from this master to the shard that has requested them. Returns an error, or null.</summary>
    string? BeginExport(string taskId, IReadOnlyList<SlotRange> slots, string targetShard);

    /// <summary>
    /// Cancels a slot migration task, or all tasks if the id is null, unless the sentinels are already deciding the move. Returns the number cancelled.
    /// </summary>
    int Cancel(string? taskId);
}
