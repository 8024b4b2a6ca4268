using AkkaKv.Commands.Host;
using AkkaKv.Platform;
using AkkaKv.Routing.Forwarding;
using AkkaKv.Routing.Searching;

namespace AkkaKv.Routing;

/// <summary>What all loops of one router share. Safe from any thread.</summary>
/// <param name="limits">The router's limits.</param>
/// <param name="secret">The cluster's secret; empty if the router has none.</param>
public sealed class RouterCommon(RouterLimits limits, RotatingSecret secret)
{
    private long _heldBytes;
    private int _resubscribing;

    /// <summary>See <see cref="StatusRequests"/>; null: they are forwarded like any other INFO.</summary>
    public IStatusSource? Status { get; init; }

    internal RouterLimits Limits => limits;

    internal SecretPair Secret => secret.Value;

    internal RouterScripts Scripts { get; } = new();

    internal ChangeLine Changes { get; } = new();

    /// <summary>The memory of clients that hold much; see <see cref="Clients.ClientLimits"/>.</summary>
    internal long HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>Whether subscriptions are on their way to a master.</summary>
    internal bool IsResubscribing => Volatile.Read(ref _resubscribing) > 0;

    /// <summary>Until when users may have rules about keys that the masters have not reported yet.</summary>
    internal long UsersChangeUntilMs { get; set; } = long.MinValue;

    internal void Hold(long bytes) => Interlocked.Add(ref _heldBytes, bytes);

    internal void CountResubscribing(int change) => Interlocked.Add(ref _resubscribing, change);
}
