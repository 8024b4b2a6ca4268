using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Node.Routes;

/// <summary>Connects a router or a data node to the shards' masters: directly, or through a master's replica while that link is broken. Thread-safe.</summary>
/// <remarks>
/// A failover would not help, because it only moves the broken link to another pair of roles. Routes are checked beside the connections that carry requests,
/// and only after a sign of trouble. So a healthy cluster opens no socket for them, and a dead master is noticed as early as without them.
/// </remarks>
/// <param name="machine">The network and the timers.</param>
/// <param name="log">Gets each change of a route.</param>
/// <param name="tls">The certificates for links to data nodes; null: without TLS.</param>
/// <param name="secret">The cluster's secret.</param>
public sealed class MasterRoutes(MachineServices machine, ILog log, Func<TlsContext?> tls, Func<CurrentAndPreviousSecret> secret)
{
    /// <summary>A relay is left when so many checks in a row have reached the master directly, so that a link that comes and goes is not used.</summary>
    private const int DirectSuccessesMin = 5;

    /// <summary>A master whose process has ended is usually replaced sooner, and then no check competes with the failover.</summary>
    private static readonly TimeSpan FirstCheckDelay = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();

    /// <summary>The routes that are being checked, which includes all that have a relay.</summary>
    private readonly Dictionary<HostPort, Route> _routes = [];
    private volatile ClusterView _view = ClusterView.Unknown;

    /// <summary>Raised on any thread with a master and its new relay, which is null for the direct link.</summary>
    public event Action<HostPort, HostPort?>? Changed;

    /// <summary>Takes the current masters and their replicas.</summary>
    public void Learn(ClusterView view, int featureLevel) => _view = featureLevel >= FeatureLevels.Relays ? view : ClusterView.Unknown;

    /// <summary>Lets the checks end, because the node stops.</summary>
    public void Close() => _view = ClusterView.Unknown;

    /// <summary>The replica through which new connections reach a master; null if they are direct.</summary>
    public HostPort? RelayOf(HostPort master)
    {
        lock (_gate)
        {
            return _routes.GetValueOrDefault(master)?.Relay;
        }
    }

    /// <inheritdoc cref="INetwork.Connect"/>
    public void Connect(ConnectRequest request, Action<ConnectResult> done)
    {
        var master = new HostPort(request.Host, request.Port);
        Connect(request, RelayOf(master), result =>
        {
            if (!result.IsConnected)
            {
                Suspect(master);
            }

            done(result);
        });
    }

    /// <summary>Has the route to a master checked, because packets to it are lost.</summary>
    public void Suspect(HostPort master)
    {
        var route = new Route(master);
        lock (_gate)
        {
            if (!secret().IsSet || ShardOf(master) is not { Master.IsDown: false } || !_routes.TryAdd(master, route))
            {
                return;
            }
        }

        machine.Workers.RunAfter(FirstCheckDelay, () => Check(route));
    }

    private Shard? ShardOf(HostPort master) => _view.Shards.FirstOrDefault(shard => shard.Master.Address == master);

    private void Connect(ConnectRequest request, HostPort? relay, Action<ConnectResult> done)
    {
        if (relay is { } replica)
        {
            RelayedConnection.Connect(machine, request, replica, secret(), done);
        }
        else
        {
            machine.Network.Connect(request, done);
        }
    }

    private void Probe(Route route, HostPort? relay, Action reached, Action failed) =>
        Connect(new ConnectRequest(route.Master.Host, route.Master.Port, tls()), relay, result =>
        {
            result.Socket?.Dispose();
            (result.IsConnected ? reached : failed)();
        });

    private void Check(Route route)
    {
        if (route.Relay is { } relay && ShardOf(route.Master) is not null)
        {
            Probe(route, relay, reached: () => CheckDirectLink(route, relay), failed: () => FindRelay(route));
        }
        else
        {
            FindRelay(route);
        }
    }

    /// <summary>Asks all other replicas at once, and goes on with the first that reaches the master.</summary>
    private void FindRelay(Route route)
    {
        var replicas = ShardOf(route.Master)?.Replicas.Where(replica => replica.Address != route.Relay).ToList() ?? [];
        var (successes, failures) = (0, 0);
        if (replicas.Count == 0)
        {
            EndCheck(route, relay: null);
        }

        foreach (var replica in replicas)
        {
            Probe(route, replica.Address, () => OnReached(replica.Address), OnFailed);
        }

        void OnReached(HostPort relay)
        {
            if (Interlocked.Increment(ref successes) == 1)
            {
                CheckDirectLink(route, relay);
            }
        }

        void OnFailed()
        {
            if (Interlocked.Increment(ref failures) == replicas.Count)
            {
                EndCheck(route, relay: null);
            }
        }
    }

    /// <summary>This comes after a relay has reached the master. Otherwise a master that has just started would look like a broken link.</summary>
    private void CheckDirectLink(Route route, HostPort relay)
    {
        Probe(route, relay: null, OnReached, OnFailed);

        void OnReached()
        {
            route.DirectSuccesses++;
            EndCheck(route, route.Relay == relay && route.DirectSuccesses < DirectSuccessesMin ? relay : null);
        }

        void OnFailed()
        {
            route.DirectSuccesses = 0;
            EndCheck(route, relay);
        }
    }

    private void EndCheck(Route route, HostPort? relay)
    {
        var isChanged = route.Relay != relay;
        lock (_gate)
        {
            route.Relay = relay;
            if (relay is null)
            {
                _routes.Remove(route.Master);
            }
        }

        if (isChanged && ShardOf(route.Master) is not null)
        {
            Announce(route.Master, relay);
        }

        if (relay is not null)
        {
            machine.Workers.RunAfter(CheckInterval, () => Check(route));
        }
    }

    private void Announce(HostPort master, HostPort? relay)
    {
        if (relay is { } replica)
        {
            log.Warning("The master {0} cannot be reached from here, so its replica {1} relays. Check the network between the two machines", master, replica);
        }
        else
        {
            log.Info("Connections to the master {0} are no longer relayed", master);
        }

        Changed?.Invoke(master, relay);
    }

    /// <summary>Only the route's check changes it, one step at a time.</summary>
    private sealed class Route(HostPort master)
    {
        public HostPort Master => master;

        public HostPort? Relay { get; set; }

        public int DirectSuccesses { get; set; }
    }
}
