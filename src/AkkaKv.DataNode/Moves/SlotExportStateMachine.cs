using AkkaKv.Platform;
using static AkkaKv.DataNode.Moves.SlotExportStage;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// The state machine of a slot move at its source. It does no I/O; <see cref="SlotTransfer"/> and <see cref="SlotTransferAttempt"/> drive it.
/// </summary>
/// <remarks>
/// The stages of a slot move at its source shard:
/// <code>
/// Starting → Announcing → Connecting → Clearing → Checking → [Measuring] → Copying → Following ⇄ [AwaitingReplica] → HandingOver → Deciding → Over
///
/// Connecting … HandingOver → Connecting   an attempt has failed
/// Connecting … Deciding    → Cancelling   the move is given up, but the slot map still lists it
/// any stage                → Over         the slot map no longer lists the move, or this node is no longer a master
/// </code>
/// Time is monotonic milliseconds.
/// </remarks>
/// <param name="startedAt">When the slot move began, in monotonic milliseconds.</param>
internal sealed class SlotExportStateMachine(long startedAt)
{
    /// <summary>The slot move's current stage.</summary>
    public SlotExportStage Stage { get; private set; }

    /// <summary>Tracks the slot move's progress, and decides when to retry the move and when to abandon it.</summary>
    public MoveProgress Progress { get; } = new(startedAt);

    /// <summary>
    /// The slot move's outcome, or null while it is undecided. During <see cref="Cancelling"/> it is provisional, because the sentinels may already have
    /// completed the move.
    /// </summary>
    public MoveOutcome? Outcome { get; private set; }

    /// <summary>The last problem that the slot move ran into; empty if there was none.</summary>
    public string Problem { get; set; } = "";

    /// <summary>The name of the slot move's state as CLUSTER GETSLOTMIGRATIONS shows it. The names match Valkey's.</summary>
    public string Name => Stage switch
    {
        < Copying => "connecting",
        Copying => "snapshotting",
        Following => "replicating",
        AwaitingReplica or HandingOver => "failover-paused",
        Deciding => "failover-granted",
        Cancelling => "cancelling",
        _ => Outcome switch { MoveOutcome.MoveSucceeded => "success", MoveOutcome.MoveCancelled => "cancelled", _ => "failed" },
    };

    /// <summary>Advances the slot move to the given stage, which must be a valid next stage towards handing the slots over to the target shard.</summary>
    /// <exception cref="BrokenInvariantException">The slot move cannot go from its current stage to the requested stage.</exception>
    public void Enter(SlotExportStage next, long now) => Go(next, now, isLegal: next switch
    {
        Announcing => Stage is Starting,
        Connecting => Stage is >= Announcing and <= HandingOver,
        Clearing => Stage is Connecting,
        Checking => Stage is Clearing,
        Measuring => Stage is Checking,
        Copying => Stage is Checking or Measuring,
        Following => Stage is Copying or AwaitingReplica,
        AwaitingReplica => Stage is Following,
        HandingOver => Stage is Following or AwaitingReplica,
        Deciding => Stage is HandingOver,
        _ => false,
    });

    /// <summary>
    /// Abandons the slot move. If the move is known to be recorded in the slot map, it must first be cancelled there; otherwise it ends at once.
    /// </summary>
    /// <exception cref="BrokenInvariantException">The slot move was already abandoned.</exception>
    public void GiveUp(MoveOutcome outcome, long now)
    {
        Go(Stage <= Announcing ? Over : Cancelling, now, isLegal: Stage <= Deciding && outcome is not MoveOutcome.MoveSucceeded);
        Outcome = outcome;
    }

    /// <summary>
    /// Ends the slot move. Success is a valid outcome only once the sentinels have been asked to complete the move, including when a later cancellation came
    /// too late.
    /// </summary>
    /// <exception cref="BrokenInvariantException">The slot move is already over, or cannot have succeeded.</exception>
    public void End(MoveOutcome outcome, long now)
    {
        Go(Over, now, isLegal: outcome is MoveOutcome.MoveSucceeded ? Stage is Deciding or Cancelling : Stage is not Over);
        Outcome = outcome;
    }

    private void Go(SlotExportStage next, long now, bool isLegal)
    {
        if (!isLegal)
        {
            throw new BrokenInvariantException($"A move of slots cannot go from {Stage} to {next}.");
        }

        Stage = next;
        Progress.Reached((int)next, long.MinValue, now);
    }
}
