namespace AkkaKv.Node.Router;

/// <summary>The clients of one router. Safe from any thread.</summary>
internal sealed class RoutedClients
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly HashSet<IRoutedClient> _clients = [];

    /// <summary>Creates an empty set, whose ticks this router runs.</summary>
    public RoutedClients(IMailbox router) => Ticker = new Ticker(router, TickInterval, TickAll);

    /// <summary>Calls <see cref="IRoutedClient.Tick"/> while any client waits.</summary>
    public Ticker Ticker { get; }

    /// <summary>The number of clients.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _clients.Count;
        }
    }

    /// <summary>A client has connected.</summary>
    public void Add(IRoutedClient client)
    {
        lock (_gate)
            _clients.Add(client);
    }

    /// <summary>A client has gone.</summary>
    public void Remove(IRoutedClient client)
    {
        lock (_gate)
            _clients.Remove(client);
    }

    /// <summary>A copy, so that no client is called under this lock.</summary>
    public IRoutedClient[] ToArray()
    {
        lock (_gate)
            return [.. _clients];
    }

    private bool TickAll()
    {
        var isWaiting = false;
        foreach (var client in ToArray())
            isWaiting |= client.Tick();
        return isWaiting;
    }
}
