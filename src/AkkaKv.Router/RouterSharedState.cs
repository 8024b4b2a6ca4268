using AkkaKv.Definitions;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Forwarding;

namespace AkkaKv.Router;

/// <summary>The state that all event loops of one router share. Thread-safe.</summary>
/// <param name="limits">The router's timeouts and memory limits.</param>
/// <param name="secret">The cluster's secret; empty if the router has none.</param>
public sealed class RouterSharedState(RouterLimits limits, RotatingSecret secret)
{
    private long _heldBytes;
    private int _resubscribing;
    private int _pacersBehind;

    /// <summary>
    /// Supplies the status with which <see cref="StatusInfoResponder"/> answers status requests. If null, those requests are forwarded to a master like any
    /// other INFO.
    /// </summary>
    public IClusterStatusSource? Status { get; init; }

    /// <summary>The address that Cluster clients are given; null if the router shows them no cluster.</summary>
    public HostPort? AdvertisedAddress { get; init; }

    /// <summary>Whether the cluster has a catalog, so that any one master can change users, settings and functions for all.</summary>
    public bool HasCatalog { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the cluster has the feature level at which a master sends calls to the other shards.</summary>
    public bool HasRemoteCalls { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the cluster has <see cref="Protocol.FeatureLevels.PendingCatalogWrites"/>.</summary>
    public bool HasPendingCatalogWrites { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the cluster is about to get its catalog; see <see cref="Forwarding.CatalogWait"/>.</summary>
    internal bool AwaitsCatalog { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The machines of <c>akkakv start</c>, this one first; empty until the router's machine has its roster.</summary>
    internal IReadOnlyList<MachineAddresses> Machines { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = [];

    internal RouterLimits Limits => limits;

    internal CurrentAndPreviousSecret Secret => secret.Value;

    internal RouterScriptCache Scripts { get; } = new();

    internal PendingSubscriptions Subscriptions { get; } = new();

    /// <summary>The total buffer memory, in bytes, of those router clients whose buffers are large; see <see cref="ClientLimits"/>.</summary>
    internal long HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>Whether the router is still restoring any client's subscriptions at a master.</summary>
    internal bool IsResubscribing => Volatile.Read(ref _resubscribing) > 0;

    /// <summary>Whether idle clients are waiting for their turn to connect to a master, which therefore does not list them yet.</summary>
    internal bool HasUnlistedClients => Volatile.Read(ref _pacersBehind) > 0;

    /// <summary>
    /// The time until which the router assumes that ACL users may have key restrictions. It is set when a client changes the configuration, because the masters
    /// take a moment to report the new ACL rules.
    /// </summary>
    internal long UsersChangeUntilMs { get; set; } = long.MinValue;

    internal void Hold(long bytes) => Interlocked.Add(ref _heldBytes, bytes);

    internal void CountPacers(int change) => Interlocked.Add(ref _pacersBehind, change);

    internal void CountResubscribing(int change) => Interlocked.Add(ref _resubscribing, change);
}
