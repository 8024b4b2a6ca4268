using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>Whether the differential test compares the replies to a generated request, expects the router to refuse it, or skips it.</summary>
internal enum RequestComparisonMode
{
    Compared,

    /// <summary>The router must reject the request with an error. The reference server is sent an unknown command in its place, so that it fails too.</summary>
    Refused,

    /// <summary>The request is sent to neither server, because its replies cannot be compared.</summary>
    LeftOut,
}

/// <summary>
/// Decides which of a connection's requests the router may answer differently from a standalone server, according to docs/reference/router.md. The connection's
/// state is derived from the standalone server's replies, so a test session stays valid when some of its requests are removed.
/// </summary>
internal sealed class DocumentedDifferences(SessionComparisonOptions options)
{
    private static readonly string[] Split = ["MGET", "MSET", "DEL", "UNLINK", "EXISTS", "TOUCH", "SSUBSCRIBE", "SUNSUBSCRIBE"];
    private static readonly string[] ForOneServer = ["REPLICAOF", "SLAVEOF", "FAILOVER", "SHUTDOWN", "PSYNC", "SYNC"];
    private static readonly string[] ForAllShards = ["KEYS", "DBSIZE", "FLUSHALL", "FLUSHDB", "SCAN", "RANDOMKEY", "SWAPDB", "SAVE"];
    private static readonly string[] Blocking = ["BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BLMPOP", "BZPOPMIN", "BZPOPMAX", "BZMPOP"];

    /// <summary>Commands that show how a value is stored, which may change when the value is copied to another node.</summary>
    private static readonly string[] AboutStorage = ["OBJECT", "PFDEBUG", "XINFO"];

    private static readonly string[] QueuedWithoutKeys =
    [
        "multi", "exec", "discard", "unwatch", "reset", "quit", "ping", "echo", "select", "publish", "auth", "save", "subscribe", "unsubscribe", "psubscribe",
        "client|setname", "client|getname", "acl|whoami",
    ];

    private int? _slot;
    private bool _hasSubscribed;
    private bool _isResp3;
    private bool _hasTracked;
    private bool _ignoresOwnBroadcasts;

    public bool IsInTransaction { get; private set; }

    /// <summary>Whether some client has named this connection as the REDIRECT target of CLIENT TRACKING.</summary>
    public bool IsRedirectTarget { get; set; }

    /// <summary>Whether any request on this connection has ever received a NOAUTH error.</summary>
    public bool HasReceivedNoAuth { get; private set; }

    /// <summary>Whether this connection has ever sent WATCH.</summary>
    public bool HasWatched { get; private set; }

    /// <summary>
    /// Whether the router is allowed to close this client's connection on a failover. That is so if the client uses client-side caching but cannot be told to
    /// drop its cache, or if its current user may lack the permission to restore its subscriptions.
    /// </summary>
    public bool EndsWithMaster { get; private set; }

    public static bool MayBlock(DifferentialTestCommand request) =>
        Blocking.Contains(request.Name) || (request.Name == "XREAD" && Has(request, "BLOCK"));

    /// <summary>
    /// Whether the router replied with ERR where Redis replied with NOPERM. That difference is allowed for a request on several hash slots that is also invalid
    /// for another reason.
    /// </summary>
    public static bool IsOtherError(DifferentialTestCommand request, RespFrame expected, RespFrame actual) =>
        expected.Text.StartsWith("-NOPERM", StringComparison.Ordinal)
        && actual.Text.StartsWith("-ERR ", StringComparison.Ordinal) && SlotsOf(request).Length > 1;

    public static bool Has(DifferentialTestCommand request, string word) =>
        request.Arguments.Any(argument => Encoding.Latin1.GetString(argument).Equals(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>The request's row in the command table; null if the command is unknown or has a wrong number of arguments.</summary>
    public static CommandRow? RowOf(DifferentialTestCommand request) =>
        CommandTable.Default.FindForCall(new OwnedRequestArguments(request.Arguments).View) is { IsRunnable: true } row
            && row.AcceptsCount(request.Arguments.Length) ? row : null;

    public static List<int> KeyPositions(DifferentialTestCommand request)
    {
        List<(int Position, KeySpec Spec)> keys = [];
        return RowOf(request) is { } row && CommandKeyExtractor.TryFind(row, new OwnedRequestArguments(request.Arguments).View, keys, withChannels: true)
            ? [.. keys.Select(key => key.Position)]
            : [];
    }

    public RequestComparisonMode Judge(DifferentialTestCommand request)
    {
        if (RowOf(request) is not { } row)
        {
            return RequestComparisonMode.Compared;
        }

        if (IsIncomparable(request, row))
        {
            return RequestComparisonMode.LeftOut;
        }

        int[] slots = SlotsOf(request);
        bool isBoundToSlot = IsInTransaction || request.Name == "WATCH";
        bool crosses = slots.Length > 1 ? isBoundToSlot || !Split.Contains(request.Name) : isBoundToSlot && slots.Any(slot => slot != (_slot ?? slot));
        if (options.HasShards && options.HasTransactions && slots.Length > 1 && request.Name is "XREAD" or "XREADGROUP")
        {
            // It is refused only while its streams are on several shards.
            return RequestComparisonMode.LeftOut;
        }

        if (options.HasShards && ((crosses && !options.HasTransactions) || ForOneServer.Contains(request.Name)))
        {
            return IsInTransaction && request.Name == "WATCH" ? RequestComparisonMode.LeftOut : RequestComparisonMode.Refused;
        }

        return IsInTransaction ? JudgeQueued(request, row, hasKeys: slots.Length > 0) : RequestComparisonMode.Compared;
    }

    /// <summary>Updates the tracked connection state from a request sent to the reference Redis server, and from that server's first reply to it.</summary>
    public void Note(DifferentialTestCommand request, RespFrame? reply)
    {
        bool isAccepted = reply is { Value.IsError: false };
        _hasSubscribed |= request.Name.EndsWith("SUBSCRIBE", StringComparison.Ordinal);
        _ignoresOwnBroadcasts |= Has(request, "BCAST") && Has(request, "NOLOOP");
        _isResp3 = isAccepted && request.Name is "HELLO" or "RESET" ? reply!.Value.Kind == RespKind.Map : _isResp3;
        _hasTracked |= isAccepted && Has(request, "TRACKING");
        EndsWithMaster |= _hasTracked && (!_isResp3 || Has(request, "REDIRECT"));
        EndsWithMaster |= _hasSubscribed && isAccepted && Has(request, "AUTH");
        HasReceivedNoAuth |= reply?.Text.StartsWith("-NOAUTH", StringComparison.Ordinal) == true;
        HasWatched |= request.Name == "WATCH";
        if ((request.Name == "WATCH" ? isAccepted : IsInTransaction) && SlotsOf(request) is [var slot])
        {
            _slot ??= slot;
        }

        bool isAborted = reply?.Text.StartsWith("-EXECABORT", StringComparison.Ordinal) == true;
        if (isAborted || (isAccepted && (request.Name is "EXEC" or "DISCARD" or "RESET" || (request.Name == "UNWATCH" && !IsInTransaction))))
        {
            (IsInTransaction, _slot) = (false, null);
        }

        IsInTransaction |= isAccepted && request.Name == "MULTI";
    }

    private static int[] SlotsOf(DifferentialTestCommand request) =>
        [.. KeyPositions(request).Select(position => (int)KeySlot.Of(request.Arguments[position])).Distinct()];

    private bool IsIncomparable(DifferentialTestCommand request, CommandRow row) => row switch
    {
        // If a transaction triggers a pub/sub or invalidation message for its own client, Redis 7.0 writes that message into the middle of EXEC's reply, so the
        // replies cannot be compared.
        _ when IsInTransaction && (_hasSubscribed || (IsRedirectTarget && _isResp3)) && !options.HasNewerCommands
            && row.Has(CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.RunsScript) => true,

        // Do not compare scripts from a client that tracks keys with NOLOOP, because Redis still sends it invalidations for its own scripts' writes.
        { Group: CommandGroup.Scripting, Parent: null } => _ignoresOwnBroadcasts,

        // Redis 7.0 crashes when a subscriber revokes its own channel permissions, and skips the key permission check for a PFMERGE without sources.
        { FullName: "acl|setuser" } => _hasSubscribed,
        { Name: "pfmerge" } => request.Arguments.Length == 2,

        // With shards, one SCAN call has other keys and cursors, so single calls are not compared with Redis. A complete scan is compared at the end of the
        // session instead.
        { FullName: "scan" } => options.HasShards,
        _ => options.Disturbance != ClusterDisturbance.None && AboutStorage.Contains(request.Name),
    };

    private RequestComparisonMode JudgeQueued(DifferentialTestCommand request, CommandRow row, bool hasKeys)
    {
        if (options is { HasShards: true, HasTransactions: true } && KeyspaceCommands.CoversAllKeys(row))
        {
            // CrossShardDifferentialTests compares these, with a single client.
            return RequestComparisonMode.LeftOut;
        }

        bool isSubscription = request.Name.EndsWith("SUBSCRIBE", StringComparison.Ordinal);
        if ((options.HasRouter && isSubscription && request.Arguments.Length != 2) || (options.HasShards && ForAllShards.Contains(request.Name)))
        {
            return RequestComparisonMode.Refused;
        }

        // The elements of EXEC's reply are compared byte for byte.
        bool isExact = !ReplyComparison.IsApproximate(request) && request.Name is not ("DUMP" or "MEMORY");
        bool isKnown = hasKeys || QueuedWithoutKeys.Contains(row.FullName) || (!options.HasShards && request.Name == "DBSIZE");
        return isExact && isKnown ? RequestComparisonMode.Compared : RequestComparisonMode.LeftOut;
    }
}
