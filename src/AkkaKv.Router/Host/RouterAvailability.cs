using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>Decides whether the router of a machine of <c>akkakv start</c> is one to which clients should be sent.</summary>
/// <remarks>A failover does not count against a router, because its clients wait for the next master, and no other router would serve them sooner.</remarks>
/// <param name="address">The address at which applications reach the router.</param>
/// <param name="clock">The router's clock.</param>
internal sealed class RouterAvailability(HostPort address, IClock clock)
{
    private long _servingSinceUnixMs;
    private bool _reachesShard;
    private bool _isStopping;

    /// <summary>What the machine tells the others about its router.</summary>
    public RouterState State => new() { Host = address.Host, Port = address.Port, ServingSinceUnixMs = _servingSinceUnixMs, ReachesShard = _reachesShard };

    /// <summary>Records the result of a check.</summary>
    public void Record(bool reachesShard)
    {
        _reachesShard = reachesShard && !_isStopping;
        if (_reachesShard && _servingSinceUnixMs == 0)
        {
            _servingSinceUnixMs = clock.UnixMs();
        }
    }

    /// <summary>Records that the router has closed its ports for good.</summary>
    public void Stop() => (_isStopping, _reachesShard, _servingSinceUnixMs) = (true, false, 0);
}
