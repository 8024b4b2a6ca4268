using System.Collections.Concurrent;

namespace AkkaKv.Proof.Soak.Links;

/// <summary>What happens to bytes that one process sends to another.</summary>
/// <param name="IsHeld">The bytes are held until the link heals, which is how packet loss looks over TCP.</param>
/// <param name="DelayMs">Added latency in milliseconds.</param>
internal readonly record struct LinkFaultState(bool IsHeld, int DelayMs);

/// <summary>The state of every link in each direction, and the connections on them. Links are healthy by default.</summary>
internal sealed class NetworkLinkFaults(SocketOwnerLookup owners)
{
    /// <summary>
    /// A wildcard that makes a network fault apply to any peer, including clients. It is checked first, to avoid looking up which process opened the
    /// connection.
    /// </summary>
    public const string Anybody = "*";

    private readonly ConcurrentDictionary<(string From, string To), LinkFaultState> _states = new();
    private readonly ConcurrentDictionary<ProxiedConnection, byte> _connections = new();

    /// <summary>Whether any link has a fault.</summary>
    public bool HasAnyFault => !_states.IsEmpty;

    /// <summary>The process that opened the connection from this port; see <see cref="SocketOwnerLookup.Find"/>.</summary>
    public string Owner(int port, long sinceTimestamp) => owners.Find(port, sinceTimestamp);

    /// <summary>The simulated network fault, if any, that affects the bytes sent from one process to another.</summary>
    public LinkFaultState this[string from, string to] => _states.GetValueOrDefault((from, to));

    /// <summary>Injects a network fault that blocks or delays the bytes that one process sends to another, in that direction only.</summary>
    public void InjectFault(string from, string to, LinkFaultState state) => _states[(from, to)] = state;

    /// <summary>Removes all injected network faults, so that the bytes which they blocked are delivered.</summary>
    public void HealAll() => _states.Clear();

    /// <summary>Breaks all connections between two processes.</summary>
    public void Break(string one, string other)
    {
        foreach (ProxiedConnection connection in _connections.Keys.Where(connection => connection.IsBetween(one, other)))
        {
            connection.Break();
        }
    }

    internal void Add(ProxiedConnection connection) => _connections[connection] = 0;

    internal void Remove(ProxiedConnection connection) => _connections.TryRemove(connection, out _);
}
