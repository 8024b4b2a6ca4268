using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>The state of a blocked client session, which says what the session is waiting for.</summary>
public abstract record BlockedState
{
    /// <summary>Whether only the shards cause this wait, so that a single server would not count the client as blocked.</summary>
    internal virtual bool IsBetweenShards => false;

    /// <summary>When the blocked session times out, in Unix milliseconds; <see cref="long.MaxValue"/> for never.</summary>
    public required long DeadlineMs { get; set; }

    /// <summary>Whether CLIENT UNBLOCK may end the wait.</summary>
    public virtual bool CanBeUnblocked => true;

    /// <summary>The session's linked-list node in the list of blocked sessions.</summary>
    internal LinkedListNode<ClientSession>? ListNode { get; set; }
}

/// <summary>
/// The state of a session whose request has been delayed before execution, for example by CLIENT PAUSE. The request runs when the reason for the delay ends.
/// </summary>
public abstract record HeldBackRequest(OwnedRequestArguments Request) : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;
}

/// <summary>A held request that runs again when the part that holds it queues it, so that nothing has to poll it.</summary>
public abstract record QueuedForResume(ClientSession Session, OwnedRequestArguments Request) : HeldBackRequest(Request);

/// <summary>A request that is held back by CLIENT PAUSE.</summary>
public sealed record BlockedByPause(OwnedRequestArguments Request) : HeldBackRequest(Request)
{
    /// <summary>Whether the request waits for the <c>WriteThrottle</c> instead.</summary>
    public bool IsThrottled { get; init; }

    /// <summary>Whether it is the throttle's <c>LargeWriteGate</c> that holds the request.</summary>
    public bool IsLarge { get; init; }
}

/// <summary>The state of a session whose SHUTDOWN waits for the replicas.</summary>
public sealed record BlockedByShutdown : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;
}

/// <summary>A request that is held back because it would change a key that MIGRATE is sending.</summary>
public sealed record BlockedByMigration(OwnedRequestArguments Request) : HeldBackRequest(Request);

/// <summary>A request that is held until the owner of its keys' slots is decided.</summary>
public sealed record BlockedBySlotMove(OwnedRequestArguments Request) : HeldBackRequest(Request);

/// <summary>The state of a session that waits for the new master's reply to a forwarded request.</summary>
public sealed record BlockedOnForwardedRequest(ForwardedClientRequest Request) : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;
}

/// <summary>The state of a session that is blocked in MIGRATE until the target server has replied.</summary>
public sealed record BlockedOnMigrateTarget(Migrations.RunningKeyMigration Migration) : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;
}

/// <summary>The state of a session that is blocked in WAIT until <paramref name="Replicas"/> replicas have acknowledged <paramref name="Offset"/>.</summary>
public sealed record BlockedForReplicas(int Replicas, long Offset) : BlockedState;

/// <summary>
/// WAITAOF: waiting until <paramref name="Replicas"/> replicas, and this server if <paramref name="Local"/> is set, have fsynced the client's writes.
/// </summary>
/// <param name="Local">Whether to wait for the local fsync.</param>
/// <param name="Replicas">How many replicas to wait for.</param>
/// <param name="FileOffset">The position up to which the local append-only file must be fsynced.</param>
/// <param name="Offset">The replication offset up to which the replicas must have fsynced.</param>
public sealed record BlockedForFsync(bool Local, int Replicas, long FileOffset, long Offset) : BlockedState;

/// <summary>The state of a session whose command goes on as a background job of an <see cref="EngineModule"/>, which also records the completed call.</summary>
internal abstract record BlockedOnBackgroundJob : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;

    /// <summary>The total run time of the command over all its time slices.</summary>
    public long Nanoseconds { get; set; }

    /// <summary>Called when the client has closed its sending side of the connection.</summary>
    public abstract void HandleHalfClose();

    /// <summary>Called when the session no longer waits, whether or not it was answered.</summary>
    public abstract void Forget();
}

/// <summary>A request that waits for a transaction across shards.</summary>
internal abstract record BlockedOnRound(ClientSession Session, OwnedRequestArguments Request) : QueuedForResume(Session, Request)
{
    /// <summary>Only a pop that waits for an element can be unblocked.</summary>
    internal override bool IsBetweenShards => !CanBeUnblocked;
}
