using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Checks the documented guarantees of slot moves: every move ends, an impossible move fails at once, and no move is interrupted without a cause.
/// </summary>
internal sealed class MoveChecker
{
    /// <summary>
    /// The time within which a slot move must end. It covers the documented timeout of 30 s without progress, and another 30 s for an attempt that starts just
    /// before that timeout.
    /// </summary>
    private const long EndMaxMs = 70_000;

    private static readonly string[] LastingErrors = ["says: OOM", "says: NOPERM", "says: MISCONF"];
    private static readonly string[] RefusalsAtStart = ["says: NOPERM", "has room for"];

    private readonly ClusterSimulation _world;
    private readonly List<(SimulatedHost Node, int? Slot)> _cancellations = [];
    private readonly HashSet<string> _acceptedUnchecked = [];
    private readonly List<Action> _repairs = [];

    public MoveChecker(ClusterSimulation world)
    {
        _world = world;
        world.Moves.Reported += Check;
    }

    /// <summary>Whether clients flush or swap databases, which interrupts moves.</summary>
    public bool ExpectsFlushes { get; set; }

    /// <summary>Records that an operator told a node to cancel the move of a hash slot. A null slot means all of the node's moves.</summary>
    public void NoteCancellation(SimulatedHost node, int? slot) => _cancellations.Add((node, slot));

    /// <summary>Records that a resharding tool got an OK reply for a slot move that had not yet started to copy keys.</summary>
    public void NoteAcceptedUnchecked(string moveId) => _acceptedUnchecked.Add(moveId);

    /// <summary>
    /// Registers a fault's repair to run only after the current slot moves have ended. Used for faults that affect only slot moves, which an operator would
    /// notice only when a move fails.
    /// </summary>
    public void RepairAfterMoves(Action repair) => _repairs.Add(repair);

    /// <summary>Runs the simulation until all slot moves now in progress have ended, successfully or not.</summary>
    public void AwaitEnd()
    {
        var pending = _world.Moves.Active.ToList();
        if (!_world.RunUntil(() => !_world.Moves.Active.Intersect(pending).Any(), EndMaxMs))
        {
            throw new InvariantViolation(
                "moves", $"{_world.Moves.Active.Intersect(pending).First()} has neither succeeded nor failed {EndMaxMs} ms after the cluster came to rest");
        }

        _repairs.ForEach(repair => repair());
        _repairs.Clear();
    }

    private void Check(ObservedSlotMove move)
    {
        bool Says(string text) => move.Message.Contains(text, StringComparison.Ordinal);
        if (!move.IsOver && move.State != ObservedSlotMove.Cancelling && LastingErrors.Any(Says))
        {
            _world.Fail("moves", $"{move} goes on after an error that does not pass by itself");
        }

        if (Says("flushed or swapped") && !ExpectsFlushes)
        {
            _world.Fail("moves", $"{move} was interrupted, but no client flushes or swaps a database");
        }

        if (move.State == ObservedSlotMove.Cancelled
            && !_cancellations.Exists(order => order.Node == move.Source && (order.Slot is not { } slot || move.Has(slot))))
        {
            _world.Fail("moves", $"nobody has cancelled {move}");
        }

        if (move.State == ObservedSlotMove.Failed && _acceptedUnchecked.Contains(move.Id) && RefusalsAtStart.Any(Says))
        {
            _world.Fail("moves", $"CLUSTER SETSLOT NODE answered OK before the target had accepted {move}");
        }
    }
}
