using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Peers;

/// <summary>
/// The address that this sentinel announces to Redis Sentinels. If it listens on all interfaces and has no announce address, it uses the local address of its
/// outgoing connections, as Redis does; loopback only if there is no other.
/// </summary>
internal sealed class SentinelAnnounceAddress(MasterMonitorState monitor)
{
    private readonly HashSet<HostPort> _announced = [];
    private string _localHost = "";

    /// <summary>Records the local address from which this sentinel has opened a connection.</summary>
    public void ConnectedFrom(string host)
    {
        if (host.Length > 0 && (_localHost.Length == 0 || !IsLoopback(host)))
        {
            _localHost = host;
        }
    }

    /// <summary>The address that this sentinel should now announce to Redis Sentinels.</summary>
    public HostPort Announce()
    {
        var address = monitor.Identity.Address;
        if (address.Host is "*" or "0.0.0.0" or "::" or "::*" && _localHost.Length > 0)
        {
            address = address with { Host = _localHost };
        }

        _announced.Add(address);
        return address;
    }

    /// <summary>Whether this sentinel has ever announced the given address, so that a hello with that address may be its own.</summary>
    public bool WasAnnounced(HostPort address) => _announced.Contains(address);

    private static bool IsLoopback(string host) => host == "::1" || host.StartsWith("127.", StringComparison.Ordinal);
}
