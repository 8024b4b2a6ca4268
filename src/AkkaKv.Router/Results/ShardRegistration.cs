using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Results;

/// <summary>
/// This event loop's registration at a shard, under which the shard keeps the results of its links. It is replicated, and so outlasts a failover. The
/// control connection keeps it alive, and releases the results of links that have ended.
/// </summary>
internal sealed class ShardRegistration(RoutedShard shard)
{
    private ControlConnection? _askedOn;

    /// <summary>The connection whose master has confirmed the registration, or needs none.</summary>
    private ControlConnection? _settledOn;
    private ControlConnection? _confirmedOn;

    /// <summary>The last attempt to register that has failed.</summary>
    private (ControlConnection? On, long AtMs) _refused;
    private long? _delaysSinceMs;

    /// <summary>Whether the last report came from a master that takes no writes, and cannot tell whether a first registration is needed.</summary>
    private bool _isUndecided;

    /// <summary>The registration's number; 0 until a master has given one.</summary>
    public long Id { get; private set; }

    /// <summary>Whether a link has ended since the master's last report, which is how the router learns of results to release.</summary>
    public bool HasEndedLinks { get; set; }

    /// <summary>Whether the current master has confirmed <see cref="Id"/>, or has reported that it records no results.</summary>
    public bool IsSettled => _settledOn is not null && _settledOn == shard.Control;

    /// <summary>
    /// Whether the master has yet to answer the attempt to register, or the shard takes no writes and has refused the first one or cannot tell whether one is
    /// needed. Requests that need the registration wait as for a missing master.
    /// </summary>
    public bool IsAwaited => !IsSettled
        && (_isUndecided || (_askedOn is not null && _askedOn == shard.Control) || (Id == 0 && _refused.On is not null && !shard.ServingState.TakesWrites));

    /// <summary>Whether the master on a connection has confirmed a registration. If so, no loss has been accepted since that was made.</summary>
    public bool IsConfirmed(long id, MasterConnection connection) =>
        id == Id && _confirmedOn is { } control && control.RunId == connection.RunId && control == shard.Control;

    /// <summary>Handles a master's report.</summary>
    /// <param name="control">The connection to the master.</param>
    /// <param name="wantsRegister">Whether the master lacks the registration's holder, or has results of ended links.</param>
    public void OnReport(ControlConnection control, bool wantsRegister)
    {
        if (_askedOn == control)
        {
            return;
        }

        // A node that has lost its files may not know the feature level yet, and so wants no registration.
        _isUndecided = !wantsRegister && Id == 0 && control.Link is not null && !shard.ServingState.TakesWrites && _settledOn != control;
        if (_isUndecided)
        {
            return;
        }

        // A spare at a lost master's address wants no registration, but its successor will know this one.
        if (!wantsRegister && _refused.On != control && (Id == 0 || control.Link is null || _confirmedOn == control))
        {
            Settle(control);
            return;
        }

        _settledOn = _confirmedOn == control ? _settledOn : null;
        Register(control, released: []);
    }

    /// <summary>
    /// Whether a request must wait for the registration, without which its outcome could not be found out. Its client is woken later. After
    /// <c>park-timeout</c> a request waits for only one more attempt, so that its client hears from the master why that takes no writes.
    /// </summary>
    public bool Delays(AwaitedRequest request, MasterConnection? own, IWaitingClient client)
    {
        var (loop, control) = (shard.Loop, shard.Control);
        if (control is not { IsUsable: true, Link: not null } && own is not { IsUsable: true, Link: not null })
        {
            return false;
        }

        // Without any registration the outcome could never be found out, so then each request waits the whole time itself.
        var arrivedAtMs = request.ArrivedAtMs;
        if (loop.NowMs - Math.Max(_delaysSinceMs ??= loop.NowMs, Id == 0 ? arrivedAtMs : long.MinValue) >= loop.Limits.RetryTimeoutMs
            && (control is not { IsAnswering: true } || _refused.AtMs >= arrivedAtMs))
        {
            return false;
        }

        shard.AddWaiter(client);
        if (control is { IsIdle: true })
        {
            control.Report();
        }

        loop.ReviewAtTick(client);
        return !IsAwaited;
    }

    private void Settle(ControlConnection control)
    {
        (_settledOn, _refused, _delaysSinceMs) = (control, default, null);
        shard.WakeWaiters();
    }

    private void Register(ControlConnection control, long[] released)
    {
        _askedOn = control;
        control.Ask(RouterRequestBuilder.Routed(["REGISTER", .. released.Prepend(Id).Select(RouterRequestBuilder.Number)]).View, reply =>
        {
            if (control != shard.Control)
            {
                return;
            }

            _askedOn = null;
            if (reply.Items is not [var registration, ..])
            {
                (_settledOn, _refused) = (null, (control, shard.Loop.NowMs));
                return;
            }

            (Id, _confirmedOn) = (registration.Integer, control);
            Settle(control);
            var ended = reply.Items.Skip(1).Select(link => link.Integer).Where(link => !shard.LostLinks.Has(link));

            // A link to a former master may still be open, and be lost later.
            if (reply.Items.Count > 1 && ended.Except(shard.Connections.Select(connection => connection.Link?.Id ?? 0)).ToArray() is [_, ..] unneeded)
            {
                Register(control, unneeded);
            }
        });
    }
}
