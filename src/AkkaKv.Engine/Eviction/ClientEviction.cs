using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;

namespace AkkaKv.Engine.Eviction;

/// <summary>
/// Keeps the total memory of clients below <c>maxmemory-clients</c> by disconnecting the largest first. Replicas, the master and the source of a slot move are
/// not counted. Other members, and clients with CLIENT NO-EVICT, are counted but never disconnected.
/// </summary>
internal sealed class ClientEviction(
    ServerSettings settings, IServerControl server, SessionRegistry sessions, ServerStatistics statistics, ClientSessionCloser closer,
    MaxMemoryAccounting memory)
{
    private readonly List<(long Bytes, ClientSession Session)> _clients = [];

    // The clients' memory when it last exceeded the limit with no client left to evict; 0 if it was within the limit.
    private long _unevictableBytes;

    /// <summary>
    /// Enforces maxmemory-clients; call it between requests. It is nearly free while the clients' total memory is below the limit, or has not grown since the
    /// last time that no client could be evicted.
    /// </summary>
    public void Enforce()
    {
        long limit = settings.MaxMemoryClients.BytesWith(settings.MaxMemory);
        if (limit > 0 && memory.ClientBytes > Math.Max(limit, _unevictableBytes))
        {
            Measure(limit);
            long left = memory.ClientBytes;
            _unevictableBytes = left > limit ? left : 0;
        }
    }

    /// <summary>
    /// Checks <c>maxmemory-clients</c> again, because clients that could not be disconnected earlier may be evictable now. Call several times a second.
    /// </summary>
    public void Cron()
    {
        _unevictableBytes = 0;
        Enforce();
    }

    private void Measure(long limit)
    {
        long bytes = 0;
        foreach (ClientSession session in sessions.InAnyOrder)
        {
            if (session.Kind != SessionKind.Normal || session.Import is not null || session.IsClosing)
            {
                continue;
            }

            long own = ClientMemoryUsage.Of(session);
            bytes += own;
            if (!session.IsNoEvict && !session.IsMember && session.Router is not { Role: RouterConnectionRole.Shared })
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
            statistics.EvictedClients++;
            server.Log(2, $"Evicting client {session.Id} ({session.Address}), which takes {bytes} bytes: maxmemory-clients is exceeded");
            closer.AbortWithoutReconnect(session, "evicted: maxmemory-clients is exceeded");
        }
    }
}
