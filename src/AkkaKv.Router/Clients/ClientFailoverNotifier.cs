using System.Text;
using AkkaKv.Node.Operations;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Clients;

/// <summary>The messages that the router itself sends a client when a master changes.</summary>
internal sealed class ClientFailoverNotifier(ClientEndpoint client)
{
    /// <summary>The sequence number of the last failover notice. Client libraries treat two notices with the same number as duplicates.</summary>
    private long _lastNumber;

    private RoutedShard? _failingOver;

    /// <summary>The connections whose master could not reach the receiver of the client's invalidations yet.</summary>
    private List<(DedicatedConnection Connection, long UntilMs)>? _unflushed;

    /// <summary>Tells a client with client-side caching to flush its cache, because the next master does not know which keys it has read.</summary>
    public void FlushCache()
    {
        var state = client.State;
        if (state.IsResp3 && (state is { IsTracking: true, RedirectsTracking: false } || state.IsSubscribedToInvalidations))
        {
            client.PushLast(">2\r\n$10\r\ninvalidate\r\n_\r\n"u8);
        }
        else if (state.IsSubscribedToInvalidations)
        {
            client.PushLast("*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n$-1\r\n"u8);
        }
    }

    /// <summary>
    /// Does the same for invalidations that are redirected from or to the client, through the master on its new connection. Only that knows both ends. The
    /// receiver may be at another router, and gets as long to reach the master as a request does.
    /// </summary>
    public void FlushRedirectedCache(DedicatedConnection connection)
    {
        if (client.State.RedirectsTracking || (client.State is { KnowsId: true, IsResp3: true } && connection.Link is not null))
        {
            AskForInvalidation(connection, untilMs: client.Loop.NowMs + client.Loop.Limits.ParkTimeoutMs);
        }
    }

    /// <summary>
    /// Sends FAILING_OVER to a client that has turned on CLIENT MAINT_NOTIFICATIONS. Client libraries then extend their timeouts until FAILED_OVER arrives.
    /// </summary>
    public void BeginFailover(RoutedShard shard)
    {
        if (_failingOver is not null || client.State is not { WantsMaintenanceNotifications: true, IsResp3: true })
        {
            return;
        }

        _failingOver = shard;
        SendNotice($">3\r\n$12\r\nFAILING_OVER\r\n:{++_lastNumber}\r\n:{client.Loop.Limits.ParkTimeoutMs / 1000}\r\n");
    }

    public void Review()
    {
        foreach (var (connection, untilMs) in _unflushed ?? [])
        {
            AskForInvalidation(connection, untilMs);
        }

        _unflushed = null;
        if (!client.State.WantsMaintenanceNotifications)
        {
            return;
        }

        if (client.Routes.All.Find(lane => lane.Shard.IsHandingOver) is { } leaving)
        {
            BeginFailover(leaving.Shard);
        }

        if (_failingOver is not { } shard)
        {
            return;
        }

        if (shard.IsInUse && (shard is not { IsUp: true, IsHandingOver: false, Control.IsUsable: true } || !client.Routes.IsAdmitted))
        {
            if (shard.IsUp && !client.Routes.IsPostponed)
            {
                client.Loop.ReviewAtTick(client);
            }

            return;
        }

        _failingOver = null;
        if (client.State.IsResp3)
        {
            SendNotice($">2\r\n$11\r\nFAILED_OVER\r\n:{++_lastNumber}\r\n");
        }
    }

    private void AskForInvalidation(DedicatedConnection connection, long untilMs)
    {
        if (!connection.IsUsable)
        {
            return;
        }

        connection.Ask(RouterRequestBuilder.Routed("INVALIDATE").View, reply =>
        {
            if (reply is { IsError: false, Integer: 1 })
            {
                return;
            }

            if (reply.IsError || client.Loop.NowMs >= untilMs)
            {
                client.Dismiss(RouterErrorKind.StateLost);
                return;
            }

            (_unflushed ??= []).Add((connection, untilMs));
            client.Loop.ReviewAtTick(client);
        });
    }

    private void SendNotice(string notice) => client.OnPush(null, Encoding.ASCII.GetBytes(notice));
}
