using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Links;

/// <summary>What a firewall or a broken link does to a packet.</summary>
internal enum PacketDeliveryOutcome
{
    Open,
    Dropped,

    /// <summary>A REJECT rule: the sender's connection is refused.</summary>
    Rejected,
}

/// <summary>Blocks the packets from one host to another.</summary>
/// <param name="From">The address of the host whose packets are blocked.</param>
/// <param name="To">The address of the host that the blocked packets are for.</param>
/// <param name="Port">Only packets of connections to this port, whichever side listens; null: all packets.</param>
/// <param name="Effect">Whether the packets are dropped or rejected.</param>
internal sealed record FirewallRule(string From, string To, int? Port, PacketDeliveryOutcome Effect);

/// <summary>The simulated network between the hosts: delays, partitions and listening ports.</summary>
internal sealed class NetworkFabric(EventQueue queue, SimulationRandom random, NetworkConditions weather)
{
    private const long RetransmissionMaxUs = 400_000;

    private readonly List<FirewallRule> _rules = [];
    private readonly HashSet<string> _poweredOff = [];
    private readonly Dictionary<(string Host, int Port), Action<SimulatedTcpEndpoint>> _listeners = [];
    private readonly List<Action> _blocked = [];
    private readonly List<SimulatedTcpEndpoint> _ends = [];
    private readonly Dictionary<string, string> _movedHosts = [];
    private int _connections;

    /// <summary>Raised when a process sends bytes on a TCP connection. Checkers listen to it, as tcpdump would.</summary>
    public event Action<SimulatedTcpEndpoint, ReadOnlySpan<byte>>? Sent;

    /// <summary>Raised when a connection is established, with the client's end of it.</summary>
    public event Action<SimulatedTcpEndpoint>? Opened;

    /// <summary>A connection to this host and port was refused, by the host or by a firewall.</summary>
    public event Action<string, int>? Refused;

    public EventQueue Queue => queue;

    public SimulationRandom Random => random;

    public NetworkConditions Weather { get; set; } = weather;

    public bool HasRules => _rules.Count > 0;

    /// <summary>The simulated TCP endpoints that their owners have not closed yet.</summary>
    public IReadOnlyList<SimulatedTcpEndpoint> OpenEnds => _ends;

    public void OnSent(SimulatedTcpEndpoint end, ReadOnlySpan<byte> bytes) => Sent?.Invoke(end, bytes);

    public long DrawDelayUs() =>
        random.Between(Weather.DelayMinUs, Weather.DelayMaxUs) + (random.Chance(Weather.SpikeChance) ? random.Between(0, Weather.SpikeMaxUs) : 0);

    public PacketDeliveryOutcome Check(string from, string to, int port)
    {
        if (_poweredOff.Count > 0 && _poweredOff.Contains(to))
        {
            return PacketDeliveryOutcome.Dropped;
        }

        foreach (var rule in _rules)
        {
            if (rule.From == from && rule.To == to && (rule.Port is null || rule.Port == CopyPorts.MachinePortOf(port)))
            {
                return rule.Effect;
            }
        }
        return PacketDeliveryOutcome.Open;
    }

    public bool HasRulesFor(int port) => _rules.Exists(rule => (rule.Port ?? port) == port);

    public bool IsOpenBothWays(string one, string other, int port) =>
        Check(one, other, port) == PacketDeliveryOutcome.Open && Check(other, one, port) == PacketDeliveryOutcome.Open;

    public void Add(IEnumerable<FirewallRule> rules) => _rules.AddRange(rules);

    public void Remove(IEnumerable<FirewallRule> rules)
    {
        foreach (var rule in rules)
        {
            _rules.Remove(rule);
        }

        Retransmit();
    }

    /// <summary>Gives a host another address. The fabric, its rules and the clients go on knowing it by its first one; only processes must find it.</summary>
    public void Move(string host, string address) => _movedHosts[host] = address;

    public string AddressOf(string host) => _movedHosts.GetValueOrDefault(host, host);

    /// <summary>The host that has an address now, or one that nothing listens on.</summary>
    public string HostAt(string address) =>
        _movedHosts.FirstOrDefault(moved => moved.Value == address).Key ?? (_movedHosts.ContainsKey(address) ? "0.0.0.0" : address);

    public void PowerOff(string host) => _poweredOff.Add(host);

    public void PowerOn(string host)
    {
        if (_poweredOff.Remove(host))
        {
            Retransmit();
        }
    }

    /// <summary>Calls <paramref name="retry"/> some time after the next change to the simulated network that may let blocked packets through.</summary>
    public void RetryLater(Action retry) => _blocked.Add(retry);

    public void Listen(string host, int port, Action<SimulatedTcpEndpoint> accepted) => _listeners.Add((host, port), accepted);

    public void StopListening(string host, int port) => _listeners.Remove((host, port));

    /// <summary>Connects as TCP does, and repeats the first packet while it gets no answer.</summary>
    /// <param name="from">The host that connects.</param>
    /// <param name="to">The host that listens.</param>
    /// <param name="port">The port to connect to.</param>
    /// <param name="timeoutUs">The connect timeout in microseconds.</param>
    /// <param name="done">
    /// The callback that receives the established connection. On failure it receives null, and a flag that says whether the connection was refused.
    /// </param>
    public void Connect(string from, string to, int port, long timeoutUs, Action<SimulatedTcpEndpoint?, bool> done)
    {
        const long RepeatUs = 1_000_000;
        var deadlineUs = queue.NowUs + timeoutUs;
        Attempt();

        void Attempt()
        {
            var (there, back) = (DrawDelayUs(), DrawDelayUs());
            var leftUs = deadlineUs - queue.NowUs;
            if (there + back >= leftUs)
            {
                queue.After(leftUs, () => done(null, false));
            }
            else
            {
                queue.After(there, () => Arrive(back));
            }
        }

        void Arrive(long backUs)
        {
            var passage = Check(from, to, port);
            if (passage == PacketDeliveryOutcome.Dropped || (passage == PacketDeliveryOutcome.Open && Check(to, from, port) != PacketDeliveryOutcome.Open))
            {
                queue.After(Math.Min(RepeatUs, deadlineUs - queue.NowUs), Attempt);
            }
            else if (passage == PacketDeliveryOutcome.Open && !_listeners.ContainsKey((to, port))
                && _listeners.Keys.Any(open => open.Host == to && CopyPorts.MachinePortOf(open.Port) == CopyPorts.MachinePortOf(port)))
            {
                // The machine's other shard copies keep the port open, so the handshake fails instead.
                queue.After(backUs, () => done(null, false));
            }
            else if (passage == PacketDeliveryOutcome.Rejected || !_listeners.TryGetValue((to, port), out var accepted))
            {
                Refused?.Invoke(to, port);
                queue.After(backUs, () => done(null, true));
            }
            else
            {
                var (client, server) = SimulatedTcpEndpoint.CreatePair(this, from, 30_000 + (_connections++ % 30_000), to, port);
                _ends.Add(client);
                _ends.Add(server);
                Opened?.Invoke(client);
                accepted(server);
                queue.After(backUs, () => done(client, false));
            }
        }
    }

    public void Forget(SimulatedTcpEndpoint end) => _ends.Remove(end);

    private void Retransmit()
    {
        foreach (var retry in _blocked)
        {
            queue.After(random.Between(0, RetransmissionMaxUs), retry);
        }

        _blocked.Clear();
    }
}
