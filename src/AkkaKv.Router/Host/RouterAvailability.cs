using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>Decides whether the router of a machine of <c>akkakv start</c> is one to which clients should be sent.</summary>
/// <remarks>
/// A router turns new clients away only if another may serve them. During a failover, or while all shards are down, none would do so sooner, and an open port
/// lets clients wait and operators ask for the status.
/// </remarks>
/// <param name="address">The address at which applications reach the router.</param>
/// <param name="ports">The router's ports.</param>
/// <param name="clock">The router's clock.</param>
internal sealed class RouterAvailability(HostPort address, RouterPorts ports, IClock clock)
{
    /// <summary>Long enough to find a relay, or to hear of a new master that another router knows already.</summary>
    private const long CutOffMaxMs = 6_000;

    /// <summary>After a kill, the other machines hear the new process only when they have removed the former one from the membership.</summary>
    private const long CutOffAtStartMaxMs = 25_000;

    private long _servingSinceUnixMs;
    private long? _cutOffSinceMs;
    private bool _hasServed;
    private bool _reachesShard;

    /// <summary>What the machine tells the others about its router.</summary>
    public RouterState State => new()
    {
        Host = address.Host,
        Port = address.Port,
        ServingSinceUnixMs = ports.AreOpen ? _servingSinceUnixMs : 0,
        ReachesShard = ports.AreOpen && _reachesShard,
    };

    /// <summary>For how long the router has been cut off; 0 while its ports are open.</summary>
    public long CutOffForMs => ports.AreOpen ? 0 : clock.MonotonicMs - _cutOffSinceMs ?? 0;

    /// <summary>Takes the result of a check, and closes or opens the ports.</summary>
    public void Record(bool reachesShard, bool mayOthersServe)
    {
        (_reachesShard, _hasServed) = (reachesShard, _hasServed || reachesShard);
        _cutOffSinceMs = !reachesShard && mayOthersServe ? _cutOffSinceMs ?? clock.MonotonicMs : null;
        if (_cutOffSinceMs is null)
        {
            ports.Resume();
        }
        else if (clock.MonotonicMs - _cutOffSinceMs >= (_hasServed ? CutOffMaxMs : CutOffAtStartMaxMs))
        {
            ports.Suspend();
            _servingSinceUnixMs = 0;
        }

        if (reachesShard && ports.AreOpen && _servingSinceUnixMs == 0)
        {
            _servingSinceUnixMs = clock.UnixMs();
        }
    }
}
