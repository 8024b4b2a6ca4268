using AkkaKv.Commands.Handlers.Connection;
using AkkaKv.Commands.Sessions;

namespace AkkaKv.Commands.Execution.Eviction;

/// <summary>
/// Keeps the memory of all clients together below <c>maxmemory-clients</c>: whoever takes most is disconnected first. Replicas, the master and the source of a slot move are no
/// clients, and who has said CLIENT NO-EVICT counts and stays.
/// </summary>
internal sealed class ClientEviction(CommandEngine engine)
{
    private readonly List<(long Bytes, ClientSession Session)> _clients = [];

    // What clients took when nobody was left who could be disconnected; 0: all was well.
    private long _bytesInVain;

    /// <summary>To be called between requests. It costs an addition while clients are below the limit, or have taken no more since it could not be kept.</summary>
    public void Keep()
    {
        long limit = engine.Settings.MaxMemoryClients.BytesWith(engine.Settings.MaxMemory);
        if (limit > 0 && CountedMemory.OfClients(engine) > Math.Max(limit, _bytesInVain))
        {
            Measure(limit);
            long left = CountedMemory.OfClients(engine);
            _bytesInVain = left > limit ? left : 0;
        }
    }

    /// <summary>To be called several times a second: who could not be disconnected then may be now.</summary>
    public void Cron()
    {
        _bytesInVain = 0;
        Keep();
    }

    private void Measure(long limit)
    {
        long bytes = 0;
        foreach (ClientSession session in engine.Sessions.InAnyOrder)
        {
            if (session.Kind != SessionKind.Normal || session.Import is not null || session.IsClosing)
            {
                continue;
            }

            long own = ClientMemory.Of(session);
            bytes += own;
            if (!session.IsNoEvict && session.Router is not { Role: RouterLinkRole.Shared })
            {
                _clients.Add((own, session));
            }
        }

        if (bytes > limit)
        {
            Evict(bytes - limit);
        }

        _clients.Clear();
    }

    private void Evict(long excess)
    {
        _clients.Sort(static (left, right) => right.Bytes.CompareTo(left.Bytes));
        foreach ((long bytes, ClientSession session) in _clients)
        {
            if (excess <= 0)
            {
                return;
            }

            excess -= bytes;
            engine.Statistics.EvictedClients++;
            engine.Server.Log(2, $"Evicting client {session.Id} ({session.Address}), which takes {bytes} bytes: maxmemory-clients is exceeded");
            engine.Closing.Dismiss(session, "evicted: maxmemory-clients is exceeded");
        }
    }
}
