using AkkaKv.Slots;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>
/// Runs one session against a single server and against a router. Each pipeline first goes to the single server request by request, which shows each request's
/// effect on every connection. The router then gets the whole pipeline at once, and must produce the same effects.
/// </summary>
internal sealed class DifferentialSessionRunner(ISessionTestServer singleServer, ISessionTestServer routerServer, SessionComparisonOptions options)
    : IDisposable
{
    /// <summary>
    /// The commands that can change whether a connection receives broadcast cache invalidations, which are sent only at the end of a pipeline.
    /// </summary>
    private static readonly string[] ChangeDelivery = ["RESET", "QUIT", "HELLO", "SUBSCRIBE", "UNSUBSCRIBE", "PSUBSCRIBE", "PUNSUBSCRIBE", "SSUBSCRIBE",
        "SUNSUBSCRIBE"];

    private static readonly DifferentialTestCommand Unknown = DifferentialTestCommand.Of("REFUSED");

    private readonly ComparedSessionServer _single = new(singleServer, options);
    private readonly ComparedSessionServer _router = new(routerServer, options);
    private readonly Dictionary<int, SessionClient> _clients = [];
    private bool _hasBroadcasts;

    /// <summary>How many requests the router got from the session's clients.</summary>
    public int Requests { get; private set; }

    /// <summary>The session steps that were executed, up to the first difference between the router and the reference server.</summary>
    public List<SessionStep> Played { get; } = [];

    /// <summary>
    /// Runs the session's steps against the standalone server and the router, and returns the first difference between them; null if there is none.
    /// </summary>
    public SessionDifference? Play(IEnumerable<SessionStep> steps)
    {
        if ((_single.Clear() ?? _router.Clear()) is { } failure)
        {
            return OfObserver("preparation", "OK", failure);
        }

        SessionDifference? difference = AwaitSameObservedState();
        foreach (IGrouping<int, SessionStep> turn in steps.GroupBy(step => step.Turn).TakeWhile(_ => difference is null))
        {
            Played.AddRange(turn);
            difference = PlayTurn(turn.Key, turn.First().Client, [.. turn.SelectMany(step => step.Requests)], turn.Last().Ending);
        }

        return difference ?? AwaitSameObservedState() ?? CompareData() ?? AwaitRouter();
    }

    public void Dispose()
    {
        foreach (SessionClient client in _clients.Values)
        {
            client.Dispose();
        }

        _single.Dispose();
        _router.Dispose();
    }

    private SessionDifference? PlayTurn(int turn, int number, List<DifferentialTestCommand> drawn, ConnectionEnding ending)
    {
        if (!_clients.TryGetValue(number, out SessionClient? client))
        {
            _clients[number] = client = new SessionClient(number, _single, _router, options);

            // Send a PING on the new connection first, so that the standalone reference server has accepted it and reads from it as promptly as from the test's
            // control connection.
            client.AtSingle.Ask([DifferentialTestCommand.Of("PING")]);
        }

        if (client.IsBlocked)
        {
            // Send nothing more on a blocked connection: further requests would race with those of the client that unblocks it.
            (drawn, ending) = ([], ending == ConnectionEnding.ProtocolError ? ConnectionEnding.None : ending);
        }

        bool wasBlocked = client.IsBlocked;
        List<DifferentialTestCommand> sent = PlayAtSingle(client, drawn);
        ending = client.AtSingle.IsClosed && ending != ConnectionEnding.Close ? ConnectionEnding.None : ending;
        EndAtSingle(client, ending);
        Requests += sent.Count;
        _hasBroadcasts |= sent.Exists(request => DocumentedDifferences.Has(request, "BCAST"));
        foreach (SessionClient each in _clients.Values)
        {
            each.Pushes.EndTurn(_hasBroadcasts && (ending != ConnectionEnding.None || sent.Exists(request => ChangeDelivery.Contains(request.Name))));
        }

        if (ending == ConnectionEnding.Close)
        {
            client.AtRouter.SendAtOnce(sent.Select(_router.Ids.Fill));
            client.Abandon();
        }
        else if (client.AtSingle.IsClosed && ending == ConnectionEnding.None && options.Disturbance != ClusterDisturbance.None)
        {
            client.AtRouter.SendAtOnce(sent.Select(_router.Ids.Fill));
        }
        else
        {
            client.AtRouter.SendInPieces(sent.Select(_router.Ids.Fill), new Random(turn));
            client.AtRouter.End(ending);
        }

        if (AwaitRouter() is { } difference)
        {
            return difference;
        }

        int[] closed = [.. _clients.Where(pair => pair.Value.AtSingle.IsClosed).Select(pair => pair.Key)];
        Array.ForEach(closed, gone => _clients.Remove(gone));
        return closed.Length > 0 || (client.IsBlocked && !wasBlocked) ? AwaitSameObservedState() : null;
    }

    /// <summary>
    /// Runs a pipeline on the standalone reference server, one request at a time. Returns the requests that were not skipped, which the test then sends to the
    /// router for comparison.
    /// </summary>
    private List<DifferentialTestCommand> PlayAtSingle(SessionClient client, List<DifferentialTestCommand> drawn)
    {
        List<DifferentialTestCommand> sent = [];

        // Substitute the client ids into all requests before running any. The router gets the pipeline at once, so a request cannot use an id that the same
        // pipeline returns.
        foreach ((DifferentialTestCommand request, DifferentialTestCommand filled) in drawn.Select(request => (request, _single.Ids.Fill(request))).ToList())
        {
            RequestComparisonMode treatment = client.Rules.Judge(request);

            // Do not send on a closed connection: that causes a TCP reset, which can overtake the last replies in the simulated network.
            if (treatment == RequestComparisonMode.LeftOut || (client.AtSingle.IsClosed && options.Disturbance != ClusterDisturbance.None))
            {
                continue;
            }

            sent.Add(request);
            if (client.AtSingle.IsClosed)
            {
                continue;
            }

            client.AtSingle.Send(treatment == RequestComparisonMode.Refused ? Unknown : filled);
            _single.CatchUp();
            RespFrame? reply = client.ReadSingle(request, treatment);
            if (reply is null && DocumentedDifferences.MayBlock(request))
            {
                client.IsBlocked = true;
                if (DocumentedDifferences.Has(request, KeyCommandScenarios.ShortTimeout))
                {
                    singleServer.Await(() => client.ReadSingle(request) is not null);
                }
            }

            client.Rules.Note(request, reply);
            _single.HasLostPassword |= DocumentedDifferences.Has(request, "requirepass") && request.Arguments[^1].Length == 0;
            foreach ((int number, SessionClient each) in _clients)
            {
                each.Rules.IsRedirectTarget |= DocumentedDifferences.Has(request, "REDIRECT") && DocumentedDifferences.Has(request, $"@{number}");
            }

            bool mayBeLocked = options.Disturbance is ClusterDisturbance.Moves or ClusterDisturbance.Handovers
                && request.Arguments.Skip(1).Select(key => KeySlot.Of(key)).Distinct().Count() > 1;
            if (options.HasShards && request.Name is "MGET" or "EXISTS" or "TOUCH"
                && (mayBeLocked || reply?.Text.StartsWith("-NOPERM", StringComparison.Ordinal) == true))
            {
                // Allow extra cache invalidations after a multi-key read is refused with NOPERM: the shards whose keys the user may read have still started
                // tracking those keys. A read of several slots that meets a move is repeated under locks, and such reads are invalidated at once.
                _clients.Values.ToList().ForEach(other => Array.ForEach(request.Arguments, other.Pushes.Allow));
            }
        }

        return sent;
    }

    private void EndAtSingle(SessionClient client, ConnectionEnding ending)
    {
        client.AtSingle.End(ending);
        _single.CatchUp();
        foreach (SessionClient each in _clients.Values)
        {
            each.ReadSingle();
        }
    }

    private SessionDifference? AwaitRouter()
    {
        SessionDifference? difference = null;
        routerServer.Await(() =>
        {
            difference = _clients.Values.Select(client => client.ReadRouter()).FirstOrDefault(found => found is not null);
            return difference is not null || _clients.Values.All(client => client.Missing is null);
        });
        return difference ?? _clients.Values.Select(client => client.Missing).FirstOrDefault(missing => missing is not null);
    }

    private SessionDifference? AwaitSameObservedState()
    {
        _single.CatchUp();
        (string expected, string actual) = (_single.ObservedState(), "");
        return routerServer.Await(() => (actual = _router.ObservedState()) == expected)
            ? null
            : AwaitRouter() ?? OfObserver("waiting clients, subscriptions and last writes", expected, actual);
    }

    private SessionDifference? CompareData()
    {
        List<DifferentialTestCommand> reads = _single.ReadsOfAllData();
        (List<RespFrame> expected, List<RespFrame> actual) = (_single.Observer.Ask(reads), _router.Observer.Ask(reads));
        for (int i = 0; i < reads.Count; i++)
        {
            if (i >= actual.Count || !ReplyComparison.Same(reads[i], expected[i].Bytes, actual[i].Bytes))
            {
                return OfObserver($"{reads[i]} at the end", expected[i].ToString(), actual.ElementAtOrDefault(i)?.ToString() ?? "no reply");
            }
        }

        (string expectedKeys, string actualKeys) = (_single.ScannedKeys(), _router.ScannedKeys());
        return expectedKeys == actualKeys ? null : OfObserver("SCAN at the end", expectedKeys, actualKeys);
    }

    private SessionDifference OfObserver(string subject, string expected, string actual) => new(
        subject, $"{subject}\n  single server: {expected}\n  router:        {actual}",
        options.Disturbance == ClusterDisturbance.Crashes && ((string[])["no reply", "-TRYAGAIN", "-UNKNOWNOUTCOME"])
            .Any(text => actual.Contains(text, StringComparison.Ordinal)));
}
