using AkkaKv.Commands.Host;
using AkkaKv.Platform;
using AkkaKv.Routing.Forwarding;
using AkkaKv.Routing.Searching;

namespace AkkaKv.Routing;

/// <summary>The state that all loops of one router share. Thread-safe.</summary>
/// <param name="limits">The router's timeouts and memory limits.</param>
/// <param name="secret">The cluster's secret; empty if the router has none.</param>
public sealed class RouterSharedState(RouterLimits limits, RotatingSecret secret)
{
    private long _heldBytes;
    private int _resubscribing;

    /// <summary>
    /// Supplies the status with which <see cref="StatusInfoResponder"/> answers status requests. If null, those requests are forwarded to a master like any
    /// other INFO.
    /// </summary>
    public IStatusSource? Status { get; init; }

    internal RouterLimits Limits => limits;

    internal CurrentAndPreviousSecret Secret => secret.Value;

    internal RouterScriptCache Scripts { get; } = new();

    internal DefinitionChangeQueue Changes { get; } = new();

    /// <summary>The total memory of clients with large buffers; see <see cref="Clients.ClientLimits"/>.</summary>
    internal long HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>Whether any client is still resubscribing at a master.</summary>
    internal bool IsResubscribing => Volatile.Read(ref _resubscribing) > 0;

    /// <summary>
    /// After a client has changed the configuration, the router assumes until this time that ACL users may have key rules that the masters have not reported
    /// yet.
    /// </summary>
    internal long UsersChangeUntilMs { get; set; } = long.MinValue;

    internal void Hold(long bytes) => Interlocked.Add(ref _heldBytes, bytes);

    internal void CountResubscribing(int change) => Interlocked.Add(ref _resubscribing, change);
}
