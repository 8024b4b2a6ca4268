using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Clients;

/// <summary>
/// Moves idle clients to a shard's new master a few at a time. Closing and opening thousands of connections takes seconds, for which clients with requests must
/// not wait.
/// </summary>
/// <remarks>
/// Clients with requests, and subscribers, do not wait for a turn. CLIENT LIST and CLIENT KILL through this router wait for the idle ones, for up to
/// park-timeout. Other routers do not see them yet, but a client that CLIENT KILL or ACL DELUSER would have ended is disconnected before its next command.
/// </remarks>
internal sealed class IdleClientPacer(RoutedShard shard)
{
    /// <summary>The most clients that start in one tick. Unfinished handshakes count too, so a slow master slows the pace.</summary>
    private const int TurnsMax = 32;

    private readonly HashSet<ClientShardRoute> _waiting = [];
    private readonly HashSet<ClientShardRoute> _started = [];
    private bool _isBehind;

    /// <summary>A new master first registers the router, for which all writes wait. The idle clients give it up to a second for that.</summary>
    private bool IsMasterStarting => shard is { HasQuorum: true, AwaitsSubscribers: true, Registration.IsSettled: false };

    /// <summary>Whether an idle client may connect now. If not, it gets <see cref="ClientShardRoute.OnTurn"/> later.</summary>
    public bool TryStart(ClientShardRoute lane)
    {
        if (_started.Contains(lane))
        {
            return true;
        }

        Add(lane);
        if (_started.Count >= TurnsMax || shard.Control is not { IsUsable: true } || IsMasterStarting)
        {
            SetBehind(shard.IsUp);
            return false;
        }

        _waiting.Remove(lane);
        _started.Add(lane);
        return true;
    }

    public void Add(ClientShardRoute lane)
    {
        _waiting.Add(lane);
        shard.Loop.Host.RequestTicks();
    }

    public void Remove(ClientShardRoute lane) => _waiting.Remove(lane);

    /// <summary>Called in place of the waiting clients, which sleep through a change of the masters.</summary>
    public void OnMastersChanged() => SetBehind(shard.IsUp && (_isBehind || _waiting.Count > 0));

    /// <summary>Gives the next clients their turn. Returns whether more ticks are needed.</summary>
    public bool Tick()
    {
        _started.RemoveWhere(lane => lane.Own is null or { WasReady: true });
        if (_waiting.Count > 0 && !IsMasterStarting)
        {
            foreach (var lane in _waiting.Take(TurnsMax - _started.Count).ToArray())
            {
                _waiting.Remove(lane);
                _started.Add(lane);
                lane.OnTurn();
            }
        }

        var hasClients = _started.Count + _waiting.Count > 0;
        SetBehind(_isBehind && hasClients && shard.IsUp);
        return hasClients;
    }

    private void SetBehind(bool isBehind)
    {
        if (isBehind != _isBehind)
        {
            shard.Loop.Common.CountPacers(isBehind ? 1 : -1);
        }

        _isBehind = isBehind;
    }
}
