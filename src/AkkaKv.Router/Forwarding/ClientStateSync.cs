using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Merging;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Records a client state change that a master has accepted, and replays it on the client's other connections. If push messages depend on the change, the reply
/// waits until every shard that is up has it.
/// </summary>
internal sealed class ClientStateSync(RoutedClient client)
{
    /// <summary>The longest time that the reply to CLIENT ID waits for a slow shard.</summary>
    private const long IdWaitMaxMs = 500;

    private DedicatedConnection? _userQueryConnection;
    private long _sinceMs;
    private bool _affectsMessages;

    /// <summary>
    /// The request that changed the client's connection state, and whose reply is delayed until the change has been replayed on the client's other shards.
    /// </summary>
    public RoutedRequest? Pending { get; private set; }

    /// <summary>
    /// Whether new push messages are delayed until the client has the reply to a command that changed its connection state, such as SUBSCRIBE. False when
    /// unsubscribing, because a subscription's last messages must precede that reply.
    /// </summary>
    public bool HoldsMessages { get; private set; }

    /// <summary>Handles the reply to a request that may have changed the client's connection state, or to the EXEC of such requests.</summary>
    public void OnAnswered(RoutedRequest request, DedicatedConnection origin)
    {
        (Pending, request.State, _sinceMs, _affectsMessages, HoldsMessages) = (request, RequestState.Syncing, client.Loop.NowMs, client.State.Listens, false);
        var changes = new List<(OwnedRequestArguments Request, int Frames)>();
        var mayLogIn = false;
        foreach (var (arguments, isAccepted) in FindOutcomes(request))
        {
            var command = RoutedCommand.Of(arguments.View);

            // A HELLO with AUTH may change the user even if it then returns an error.
            mayLogIn |= command.Name == "reset" || (command.Action == RouterAction.Login && (isAccepted || arguments.View.Count > 4));
            if (!isAccepted && origin.Session.LosesUser(command, arguments.View.Count, request.Reply.Span))
            {
                client.Dismiss(RouterErrorKind.StateLost);
            }

            if (isAccepted)
            {
                Apply(command, arguments.View, origin, changes);
            }
        }

        client.Forwarder.Transactions.MayPipeline &= !mayLogIn;
        client.State.LoginCount += mayLogIn ? 1 : 0;
        _affectsMessages |= client.State.Listens;

        if (mayLogIn)
        {
            _userQueryConnection = origin;
            origin.Session.FollowUser(origin, client.State, () => Repeat(origin, changes, withLogin: true));
        }
        else
        {
            Repeat(origin, changes, withLogin: false);
        }
    }

    /// <summary>
    /// Releases the delayed reply to a command that changed the client's connection state, once the reply no longer has to wait for other shards.
    /// </summary>
    public void Advance()
    {
        if (Pending is not { } request)
        {
            return;
        }

        if (_userQueryConnection is { State: ConnectionState.Closed })
        {
            OnUserQueryLost(request);
        }
        else if (_userQueryConnection is not null || (MustWaitForShards(request) && client.Routes.All.Exists(IsBehind)))
        {
            client.Loop.ReviewAtTick(client);
            return;
        }

        (Pending, _userQueryConnection, request.State) = (null, null, RequestState.Answered);
    }

    /// <summary>
    /// The master is gone before it has said which user the client now is. New connections repeat an accepted login with its password, and ask again. A login
    /// that failed or was queued may have left any user, and a subscriber would miss messages, so those clients are disconnected.
    /// </summary>
    private void OnUserQueryLost(RoutedRequest request)
    {
        if (request.Transaction is not null || RouterErrors.IsError(request.Reply.Span) || client.State.Listens)
        {
            client.Dismiss(RouterErrorKind.StateLost);
            return;
        }

        client.State.ForgetUser();
        client.Routes.Disconnect();
        client.Review();
    }

    private static bool IsBehind(ClientShardRoute lane) => lane.Shard.IsUp
        && (lane.Own is { IsStateReplayed: true } own ? own.HasOwnRequests : lane.Client.State.NeedsAllShards && lane.Shard.IsInUse && lane.Refusal is null);

    private bool MustWaitForShards(RoutedRequest request) =>
        _affectsMessages || (request.Command.Name == "client|id" && client.Loop.NowMs - _sinceMs < IdWaitMaxMs);

    private List<(OwnedRequestArguments Request, bool IsAccepted)> FindOutcomes(RoutedRequest request)
    {
        if (request.Transaction?.StateChanges is not { } queued)
        {
            return [(new OwnedRequestArguments(client.Loop.Requests.Parse(request)), !RouterErrors.IsError(request.Reply.Span))];
        }

        var replies = request.Reply.Span[0] == '*' ? ReplyMerge.Elements(request.Reply.Span) : [];
        return [.. queued.Where(change => change.Index < replies.Count)
            .Select(change => (change.Request, !RouterErrors.IsError(request.Reply.Span[replies[change.Index]])))];
    }

    private void Apply(RoutedCommand command, in RequestArguments arguments, DedicatedConnection origin, List<(OwnedRequestArguments, int)> changes)
    {
        var frames = command.Action == RouterAction.Subscription ? client.State.CountConfirmations(command, arguments) : 1;
        changes.AddRange(client.State.Apply(command, arguments).Select(change => (change, frames)));
        HoldsMessages |= !command.Name.EndsWith("unsubscribe", StringComparison.Ordinal);
        if (command.Name is "client|tracking" or "reset")
        {
            client.Forwarder.ForgetCaching();
            client.Routes.All.ForEach(lane => lane.Own?.HasCaching = false);
        }

        if (command.Action == RouterAction.Reset)
        {
            client.Routes.Disconnect(except: origin);
        }
    }

    private void Repeat(DedicatedConnection origin, List<(OwnedRequestArguments Request, int Frames)> changes, bool withLogin)
    {
        _userQueryConnection = null;
        if (withLogin && client.State.MustLogIn)
        {
            // No request logs a connection out, and one that was opened after a RESET, before the router knew its outcome, has the former user.
            client.Routes.Disconnect(except: origin);
        }

        foreach (var lane in client.Routes.All)
        {
            if (lane.Own is not { IsStateReplayed: true } own || own == origin)
            {
                continue;
            }

            // Close the client's connection to a node that is down or no longer the master, instead of replaying the state change there. A node that does not
            // answer would keep the client's old connection state.
            if (!lane.Shard.IsUp || own.RetiredUntilMs is not null)
            {
                own.Close();
                continue;
            }

            if (withLogin)
            {
                own.RepeatLogin();
            }

            changes.ForEach(change => own.Repeat(change.Request, change.Frames));
        }

        client.Review();
    }
}
