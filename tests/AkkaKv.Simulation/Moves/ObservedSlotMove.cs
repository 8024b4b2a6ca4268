using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Moves;

/// <summary>The state of a slot move, as last reported by CLUSTER GETSLOTMIGRATIONS on the source master.</summary>
internal sealed class ObservedSlotMove(string id, SimulatedHost source, IReadOnlyList<SlotRange> slots)
{
    public const string Connecting = "connecting", Copying = "snapshotting", Following = "replicating", Paused = "failover-paused",
        Deciding = "failover-granted";
    public const string Cancelling = "cancelling", Cancelled = "cancelled", Failed = "failed", Succeeded = "success";

    public string Id => id;

    public SimulatedHost Source => source;

    /// <summary>The master of the slot move's target shard; null if the source does not name a node that the simulation knows.</summary>
    public SimulatedHost? Target { get; set; }

    /// <summary>
    /// Whether the slot move's source master lists a replica of the target shard that is not down. Kept up to date only in clusters without write quorums.
    /// </summary>
    public bool HasTargetReplica { get; set; }

    public string State { get; set; } = "";

    /// <summary>The last problem reported for the slot move, or the reason why the move failed.</summary>
    public string Message { get; set; } = "";

    public long KeysSent { get; set; }

    /// <summary>The bytes that the source has buffered for the target and not sent yet.</summary>
    public long BytesLeft { get; set; }

    /// <summary>The simulation time at which the slot move's status was requested.</summary>
    public long AskedAtMs { get; set; }

    public bool IsOver => IsFinal(State);

    public static bool IsFinal(string state) => state is Succeeded or Failed or Cancelled;

    public bool Has(int slot) => slots.Any(range => range.First <= slot && slot <= range.Last);

    public override string ToString() => $"the move {id[..8]} from {source} to {Target} ({State}{(Message.Length > 0 ? ": " : "")}{Message})";
}
