using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Results;

/// <summary>
/// This event loop's registration at a shard, under which the shard keeps the results of its links. It is replicated, and so outlasts a failover. The
/// control connection keeps it alive, and releases the results of links that have ended.
/// </summary>
internal sealed class ShardRegistration(RoutedShard shard)
{
    private ControlConnection? _askedOn;

    /// <summary>The registration's number; 0 until a master has given one.</summary>
    public long Id { get; private set; }

    /// <summary>Whether a link has ended since the master's last report, which is how the router learns of results to release.</summary>
    public bool HasEndedLinks { get; set; }

    /// <summary>Called when a master reports that it lacks the registration's holder, or has results of ended links.</summary>
    public void Renew(ControlConnection control)
    {
        if (_askedOn != control)
        {
            Register(control, released: []);
        }
    }

    private void Register(ControlConnection control, long[] released)
    {
        _askedOn = control;
        control.Ask(RouterRequestBuilder.Routed(["REGISTER", .. released.Prepend(Id).Select(RouterRequestBuilder.Number)]).View, reply =>
        {
            _askedOn = null;
            if (control != shard.Control || reply.Items is not [var registration, ..])
            {
                return;
            }

            Id = registration.Integer;
            var ended = reply.Items.Skip(1).Select(link => link.Integer).Where(link => !shard.LostLinks.Has(link));

            // A link to a former master may still be open, and be lost later.
            if (reply.Items.Count > 1 && ended.Except(shard.Connections.Select(connection => connection.Link?.Id ?? 0)).ToArray() is [_, ..] unneeded)
            {
                Register(control, unneeded);
            }
        });
    }
}
