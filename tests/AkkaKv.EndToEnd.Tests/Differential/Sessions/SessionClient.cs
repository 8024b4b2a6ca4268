namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>A difference between the router and the single server.</summary>
/// <param name="Kind">
/// The category of the difference between the two servers. It stays the same when the failing test session is shrunk to fewer commands.
/// </param>
/// <param name="Text">The description for the failure message.</param>
/// <param name="IsDocumented">Whether docs/reference/router.md allows the difference. The session still ends, because the data may then differ.</param>
internal sealed record SessionDifference(string Kind, string Text, bool IsDocumented = false);

/// <summary>
/// One test client, connected to both a standalone reference server and the router. It records what the reference server sends, and expects the same from the
/// router.
/// </summary>
internal sealed class SessionClient(int number, ComparedSessionServer single, ComparedSessionServer router, SessionComparisonOptions options) : IDisposable
{
    private readonly Queue<(DifferentialTestCommand? Request, RequestComparisonMode Treatment, RespFrame Reply)> _replies = [];

    public SessionConnection AtSingle { get; } = new(single.Server);

    public SessionConnection AtRouter { get; } = new(router.Server);

    public DocumentedDifferences Rules { get; } = new(options);

    public ExpectedPushes Pushes { get; } = new(options);

    /// <summary>Whether the standalone reference server has yet to answer this client's blocking command.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>
    /// Describes the first output that the router still owes this client, compared with the reference server: a reply, a push message or the closing of the
    /// connection. Null if nothing is missing. Push messages may be lost when a connection closes.
    /// </summary>
    public SessionDifference? Missing =>
        _replies.TryPeek(out var next) ? Difference($"no reply to {next.Request?.Name}", $"{next.Request}", next.Reply, "nothing")
        : AtSingle.IsClosed ? (AtRouter.IsClosed ? null : Difference("not closed", "the end of the connection", "closed", "open"))
        : Pushes.Missing is { } push
            ? Difference("no push", "a push", push, "nothing") with { IsDocumented = options.Disturbance == ClusterDisturbance.Crashes }
        : null;

    /// <summary>Reads what the standalone reference server has sent, records it as the expected output, and returns the first reply.</summary>
    /// <param name="request">The request of this client that is being answered, if any.</param>
    /// <param name="treatment">How the router treats the request being answered.</param>
    public RespFrame? ReadSingle(DifferentialTestCommand? request = null, RequestComparisonMode treatment = RequestComparisonMode.Compared)
    {
        RespFrame? first = null;
        foreach (RespFrame frame in AtSingle.Take())
        {
            if (ExpectedPushes.IsPush(frame))
            {
                Pushes.Expect(frame);
                continue;
            }

            first ??= frame;
            IsBlocked = false;
            single.Ids.Note(number, request, frame);
            _replies.Enqueue((request, treatment, frame));
        }

        return first;
    }

    /// <summary>Closes the connection to the router without reading from it.</summary>
    public void Abandon()
    {
        _replies.Clear();
        AtRouter.Dispose();
    }

    /// <summary>Reads the router's replies, and returns the first difference from what the standalone reference server sent; null if there is none.</summary>
    public SessionDifference? ReadRouter()
    {
        if (AtRouter.Take().Select(Compare).FirstOrDefault(difference => difference is not null) is { } difference)
        {
            return difference;
        }

        if (!AtRouter.IsClosed || (AtSingle.IsClosed && _replies.Count == 0))
        {
            return null;
        }

        string expected = _replies.TryPeek(out var next) ? $"{next.Reply} for {next.Request}" : "open";
        bool isDocumented = options.Disturbance == ClusterDisturbance.Crashes || (options.Disturbance == ClusterDisturbance.Handovers && Rules.EndsWithMaster);
        return Difference("closed", "the end of the connection", expected, "closed") with { IsDocumented = isDocumented };
    }

    public void Dispose()
    {
        AtSingle.Dispose();
        AtRouter.Dispose();
    }

    private SessionDifference? Compare(RespFrame actual)
    {
        if (ExpectedPushes.IsPush(actual))
        {
            string? missing = Pushes.Missing;
            bool isFarewell = AtSingle.IsClosed && actual.Value.Items[^1].IsNull;
            return isFarewell || Pushes.Accept(actual) ? null : Difference("extra push", "a push", missing ?? "nothing", actual);
        }

        if (!_replies.TryDequeue(out var next))
        {
            return Difference("extra reply", "no request", "nothing", actual) with { IsDocumented = IsDocumented(null, actual) };
        }

        (DifferentialTestCommand? request, RequestComparisonMode treatment, RespFrame expected) = next;
        router.Ids.Note(number, request, actual);
        if (treatment == RequestComparisonMode.Refused
            || (options.HasShards && request is not null && DocumentedDifferences.IsOtherError(request, expected, actual)))
        {
            return actual.Value.IsError ? null : Difference($"{request?.Name} is not refused", $"{request}", "(the router should refuse it)", actual);
        }

        bool isSame = request is null
            ? expected.Text == actual.Text
            : ReplyComparison.Same(request, expected.Bytes, actual.Bytes)
                || (expected.Bytes[0] == actual.Bytes[0]
                    && SessionReplyNormalizer.Essence(request, expected, single.Ids) == SessionReplyNormalizer.Essence(request, actual, router.Ids));
        return isSame ? null : Difference($"reply to {request?.Name}", request?.ToString() ?? "the end of a wait", expected,
            actual) with
        { IsDocumented = IsDocumented(request, actual) };
    }

    private bool IsDocumented(DifferentialTestCommand? request, RespFrame reply) =>
        (options.Disturbance != ClusterDisturbance.None && request?.Name == "EXEC" && Rules.HasWatched && reply.Value.IsNull)
        || (options.HasRouter && Rules.HasReceivedNoAuth && single.HasLostPassword
            && (reply.Text.StartsWith("-NOAUTH", StringComparison.Ordinal) || reply.Text.Contains("unauthenticated", StringComparison.Ordinal)))
        || (options.Disturbance == ClusterDisturbance.Handovers && request?.Name == "WAIT"
            && reply.Text.StartsWith("-UNKNOWNOUTCOME", StringComparison.Ordinal))
        || (options.Disturbance == ClusterDisturbance.Crashes && reply.Value.IsError && reply.Value.Text.Split(' ')[0] is "UNKNOWNOUTCOME" or "TRYAGAIN");

    private SessionDifference Difference(string kind, string subject, object expected, object actual) =>
        new(kind, $"client {number}, {subject}\n  single server: {expected}\n  router:        {actual}");
}
