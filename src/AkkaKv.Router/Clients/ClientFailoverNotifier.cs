using System.Text;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Clients;

/// <summary>The messages that the router itself sends a client when a master changes.</summary>
internal sealed class ClientFailoverNotifier(RoutedClient client)
{
    /// <summary>The sequence number of the last failover notice. Client libraries treat two notices with the same number as duplicates.</summary>
    private long _lastNumber;

    private RoutedShard? _failingOver;

    /// <summary>Tells a client with client-side caching to flush its cache, because the next master does not know which keys it has read.</summary>
    public void FlushCache()
    {
        var state = client.State;
        if (state.IsResp3 && (state is { IsTracking: true, RedirectsTracking: false } || state.IsSubscribedToInvalidations))
        {
            client.Replies.PushLast(">2\r\n$10\r\ninvalidate\r\n_\r\n"u8);
        }
        else if (state.IsSubscribedToInvalidations)
        {
            client.Replies.PushLast("*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n$-1\r\n"u8);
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

    private void SendNotice(string notice) => client.Replies.OnPush(null, Encoding.ASCII.GetBytes(notice));
}
