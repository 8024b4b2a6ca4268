using AkkaKv.Slots;

namespace AkkaKv.Commands.Host;

/// <summary>Slot moves as CLUSTER MIGRATION tasks. A task is requested at the target, and has the same id on both masters.</summary>
public interface ISlotMigrationTasks
{
    /// <summary>The imports that this node has asked for and its own moves, the newest one first.</summary>
    IReadOnlyList<SlotMigrationTask> GetAll();

    /// <summary>This node's queued slot moves, newest first.</summary>
    IReadOnlyList<SlotMoveReport> GetWaitingMoves();

    /// <summary>Asks the master of another shard to move slots here. Returns the id of the task.</summary>
    string BeginImport(IReadOnlyList<SlotRange> slots, string sourceShard);

    /// <summary>Begins the move that another master has asked for. Returns why it cannot, or null.</summary>
    string? BeginExport(string taskId, IReadOnlyList<SlotRange> slots, string targetShard);

    /// <summary>Cancels a task, or with null all of them, unless the sentinels are deciding already. Returns how many.</summary>
    int Cancel(string? taskId);
}
