using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>
/// The one socket between a router loop and a master that carries all other connections, as channels. So a new client needs no TCP or TLS handshake, and
/// the requests of all clients share system calls. If the master declines to be linked, the connections get sockets of their own.
/// </summary>
internal sealed class ShardLink(RoutedShard shard, MasterAddress address) : MasterConnection(shard, address)
{
    /// <summary>The connections on this link, or those that wait until it is ready.</summary>
    private readonly HashSet<MasterConnection> _connections = [];
    private bool _isDeclined;

    /// <summary>How long the handshake has taken so far. As in <see cref="ConnectionWatchdog"/>, time is counted in runs of the cron.</summary>
    private long _handshakeMs;

    /// <summary>Whether the master has no links at all, as Redis and earlier releases.</summary>
    public bool IsUnsupported { get; private set; }

    /// <summary>
    /// A link whose handshake hangs keeps all clients from a master that may well answer on other sockets. Nothing is lost by giving it up, as it has carried
    /// no request.
    /// </summary>
    public override bool HasTimedOut => base.HasTimedOut || (!WasReady && _handshakeMs >= Loop.Limits.LinkTimeoutMs);

    public override long Id { get; } = shard.Loop.Host.NextClientId();

    public override bool CarriesClients => false;

    protected override bool NeedsSocket => true;

    protected override bool IsUnused => _connections.Count == 0;

    public void Add(MasterConnection connection)
    {
        _connections.Add(connection);
        if (State == ConnectionState.Ready)
        {
            connection.OnConnected(Socket!.OpenChannel(connection));
        }
    }

    public void Remove(MasterConnection connection)
    {
        if (_connections.Remove(connection) && RetiredUntilMs is not null && IsUnused)
        {
            Close();
        }
    }

    public override void Watch()
    {
        base.Watch();
        if (State is ConnectionState.Greeting or ConnectionState.Introducing)
        {
            _handshakeMs += (long)RouterLimits.CronInterval.TotalMilliseconds;
        }
    }

    public override void Abandon()
    {
        if (!WasReady && Shard.IsUp)
        {
            Loop.Host.Warn($"The master {Address.Host}:{Address.Port} has not answered on a new link for {_handshakeMs} ms. The router connects again");
        }

        base.Abandon();
        Array.ForEach([.. _connections], connection => connection.Close());
    }

    protected override void SendSetup()
    {
        if (IsTrusted)
        {
            Ask(RouterRequestBuilder.Routed("LINK").View, OnLinkAnswered);
        }
        else
        {
            Decline(isUnsupported: true);
        }
    }

    protected override void OnReady()
    {
        Socket!.CarryChannels();
        Array.ForEach([.. _connections], Add);
    }

    /// <summary>Open channels end by themselves, after the replies that they have got.</summary>
    protected override void OnEnded()
    {
        foreach (var waiting in WasReady ? [] : _connections.ToArray())
        {
            // Beyond maxclients, a socket of its own brings each client the master's error.
            if (_isDeclined || Refusal is not null || Shard.RejectsProof)
            {
                waiting.OpenSocket();
            }
            else
            {
                waiting.Close();
            }
        }
    }

    private void OnLinkAnswered(RespValue reply)
    {
        if (reply is not { IsError: false, Integer: 1 })
        {
            Decline(isUnsupported: reply.IsError && !RouterErrors.IsTransient(reply.Text));
        }
    }

    private void Decline(bool isUnsupported)
    {
        (_isDeclined, IsUnsupported) = (true, isUnsupported);
        Close();
    }
}
