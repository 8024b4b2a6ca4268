using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// Where Redis Sentinels are told that this one is. Who listens on all addresses and announces none tells the one from which it connects to the others, as Redis's do; loopback only as
/// long as there is no other.
/// </summary>
internal sealed class OwnAddress(MonitorState monitor)
{
    private readonly HashSet<HostPort> _told = [];
    private string _localHost = "";

    /// <summary>A connection was established from this address.</summary>
    public void ConnectedFrom(string host)
    {
        if (host.Length > 0 && (_localHost.Length == 0 || !IsLoopback(host)))
            _localHost = host;
    }

    /// <summary>The address to tell now.</summary>
    public HostPort Tell()
    {
        var address = monitor.Identity.Address;
        if (address.Host is "*" or "0.0.0.0" or "::" or "::*" && _localHost.Length > 0)
            address = address with { Host = _localHost };
        _told.Add(address);
        return address;
    }

    /// <summary>Whether a greeting from there may be an own one.</summary>
    public bool WasTold(HostPort address) => _told.Contains(address);

    private static bool IsLoopback(string host) => host == "::1" || host.StartsWith("127.", StringComparison.Ordinal);
}
