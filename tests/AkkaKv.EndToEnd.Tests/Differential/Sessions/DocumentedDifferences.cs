using System.Text;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>How a generated request is treated.</summary>
internal enum RequestTreatment
{
    Compared,

    /// <summary>The router must answer with an error. The single server gets an unknown command instead.</summary>
    Refused,

    /// <summary>The request is sent to neither server, because its replies cannot be compared.</summary>
    LeftOut,
}

/// <summary>
/// Decides, for one connection, which requests the router may answer differently from a single server according to docs/compatibility.md. The connection's
/// state is derived from the single server's replies, so a session stays valid when steps are removed.
/// </summary>
internal sealed class DocumentedDifferences(SessionOptions options)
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

    /// <summary>Whether a request ever got NOAUTH.</summary>
    public bool HasReceivedNoAuth { get; private set; }

    /// <summary>Whether WATCH was ever sent.</summary>
    public bool HasWatched { get; private set; }

    /// <summary>
    /// Whether a failover may close the client's connection: the client cannot be notified to drop its cache, or its current user may not repeat its
    /// subscriptions.
    /// </summary>
    public bool EndsWithMaster { get; private set; }

    public static bool MayBlock(Request request) =>
        Blocking.Contains(request.Name) || (request.Name == "XREAD" && Has(request, "BLOCK"));

    /// <summary>
    /// Whether the router answered a different error instead of NOPERM, which is allowed for a multi-slot request that is also wrong in another way.
    /// </summary>
    public static bool IsOtherError(Request request, RespFrame expected, RespFrame actual) => expected.Text.StartsWith("-NOPERM", StringComparison.Ordinal)
        && actual.Text.StartsWith("-ERR ", StringComparison.Ordinal) && SlotsOf(request).Length > 1;

    public static bool Has(Request request, string word) =>
        request.Arguments.Any(argument => Encoding.Latin1.GetString(argument).Equals(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>The request's row in the command table; null if the command is unknown or has a wrong number of arguments.</summary>
    public static CommandRow? RowOf(Request request) =>
        CommandTable.Default.FindForCall(new OwnedArguments(request.Arguments).View) is { Handler: not null } row
            && row.AcceptsCount(request.Arguments.Length) ? row : null;

    public static List<int> KeyPositions(Request request)
    {
        List<(int Position, KeySpec Spec)> keys = [];
        return RowOf(request) is { } row && KeyExtraction.TryFind(row, new OwnedArguments(request.Arguments).View, keys, withChannels: true)
            ? [.. keys.Select(key => key.Position)]
            : [];
    }

    public RequestTreatment Judge(Request request)
    {
        if (RowOf(request) is not { } row)
        {
            return RequestTreatment.Compared;
        }

        if (IsIncomparable(request, row))
        {
            return RequestTreatment.LeftOut;
        }

        int[] slots = SlotsOf(request);
        bool isBoundToSlot = IsInTransaction || request.Name == "WATCH";
        bool crosses = slots.Length > 1 ? isBoundToSlot || !Split.Contains(request.Name) : isBoundToSlot && slots.Any(slot => slot != (_slot ?? slot));
        if (options.HasShards && (crosses || ForOneServer.Contains(request.Name)))
        {
            return IsInTransaction && request.Name == "WATCH" ? RequestTreatment.LeftOut : RequestTreatment.Refused;
        }

        return IsInTransaction ? JudgeQueued(request, row, hasKeys: slots.Length > 0) : RequestTreatment.Compared;
    }

    /// <summary>Notes a request that the single server got, and the first thing that it answered.</summary>
    public void Note(Request request, RespFrame? reply)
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

    private static int[] SlotsOf(Request request) => [.. KeyPositions(request).Select(position => (int)KeySlot.Of(request.Arguments[position])).Distinct()];

    private bool IsIncomparable(Request request, CommandRow row) => row switch
    {
        // Redis 7.0 writes a message that a transaction causes for its own client into the middle of the reply.
        _ when IsInTransaction && (_hasSubscribed || (IsRedirectTarget && _isResp3)) && !options.HasNewerCommands
            && row.Has(CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.RunsScript) => true,

        // Redis notifies a NOLOOP client of its own scripts' writes.
        { Group: CommandGroup.Scripting, Parent: null } => _ignoresOwnBroadcasts,

        // Redis 7.0 crashes when a subscriber revokes its own channel permissions, and skips the key permission check for a PFMERGE without sources.
        { FullName: "acl|setuser" } => _hasSubscribed,
        { Name: "pfmerge" } => request.Arguments.Length == 2,

        // One SCAN call visits only one shard, so only a whole scan is compared, at the end of the session.
        { FullName: "scan" } => options.HasShards,
        _ => options.Disturbance != ClusterDisturbance.None && AboutStorage.Contains(request.Name),
    };

    private RequestTreatment JudgeQueued(Request request, CommandRow row, bool hasKeys)
    {
        bool isSubscription = request.Name.EndsWith("SUBSCRIBE", StringComparison.Ordinal);
        if ((options.HasRouter && isSubscription && request.Arguments.Length != 2) || (options.HasShards && ForAllShards.Contains(request.Name)))
        {
            return RequestTreatment.Refused;
        }

        // The elements of EXEC's reply are compared byte for byte.
        bool isExact = !ReplyComparison.IsApproximate(request) && request.Name is not ("DUMP" or "MEMORY");
        bool isKnown = hasKeys || QueuedWithoutKeys.Contains(row.FullName) || (!options.HasShards && request.Name == "DBSIZE");
        return isExact && isKnown ? RequestTreatment.Compared : RequestTreatment.LeftOut;
    }
}
