using System.Text;
using AkkaKv.Node.Operations;

namespace AkkaKv.Router;

/// <summary>An error reply that the router generates itself.</summary>
/// <param name="kind">The category under which the router's statistics count the error.</param>
/// <param name="text">The error prefix and message.</param>
internal sealed class RouterError(RouterErrorKind kind, string text)
{
    public RouterErrorKind Kind => kind;

    public byte[] Reply { get; } = Encoding.UTF8.GetBytes($"-{text}\r\n");
}

/// <summary>The router's own errors.</summary>
internal static class RouterErrors
{
    public static RouterError UnknownOutcome { get; } =
        new(RouterErrorKind.UnknownOutcome,
            "UNKNOWNOUTCOME The connection to the master was lost before it answered; the command may or may not have been executed");

    /// <summary>For <see cref="Requests.RoutedTransaction.ChangesCatalogFirst"/>, where a new index or user does not prove that the writes were made.</summary>
    public static RouterError UnknownOutcomeWithCatalog { get; } =
        new(RouterErrorKind.UnknownOutcome,
            "UNKNOWNOUTCOME The connection to the master was lost before it answered; the transaction may or may not have been executed. "
            + "Its changes of users, settings, functions or indexes may have been made without its writes");

    /// <summary>
    /// The error for WAIT after a change of master. The new master would report its replicas as caught up with writes that it may never have received.
    /// </summary>
    public static RouterError WaitAfterMasterChange { get; } =
        new(RouterErrorKind.UnknownOutcome, "UNKNOWNOUTCOME The connection to the master has changed; its replicas may not have what was written before");

    public static RouterError Overtaken { get; } =
        new(RouterErrorKind.Overtaken, "TRYAGAIN The master was unavailable and a later command may have taken effect; this command was not executed");

    public static RouterError NoMaster { get; } = new(RouterErrorKind.NoMaster, "TRYAGAIN No master is reachable; the command was not executed");

    public static RouterError ReadUnanswered { get; } = new(RouterErrorKind.NoMaster, "TRYAGAIN No master could answer this read; nothing was changed");

    /// <summary>The code is not TRYAGAIN, on which client libraries would repeat the request themselves.</summary>
    public static RouterError BlockedMaster { get; } =
        Refused("ERR The command blocked its master until that was lost, and is not sent to the next one; it has changed no data");

    public static RouterError SlotMoved { get; } = new(
        RouterErrorKind.SlotMoved, "TRYAGAIN The slots of these keys have just moved to another shard; nothing was executed");

    public static RouterError CrossSlot { get; } = new(RouterErrorKind.CrossSlot, "CROSSSLOT Keys in request don't hash to the same slot");

    /// <summary>The error for a compaction rule between slots, in a cluster without transactions across shards.</summary>
    public static RouterError CrossSlotRule { get; } =
        new(RouterErrorKind.CrossSlot, "CROSSSLOT The keys of a compaction rule must be in one slot; give them a common hash tag");

    public static RouterError NoAuth { get; } = Refused("NOAUTH Authentication required.");

    public static RouterError ExecAbort { get; } = Refused("EXECABORT Transaction discarded because of previous errors.");

    public static RouterError SeveralShardsInTransaction { get; } = Refused(
        "ERR This command goes to all shards, and cannot be part of a transaction; send it by itself");

    public static RouterError NotInTransaction { get; } = Refused("ERR A router does not take this command in a transaction");

    public static RouterError Internal { get; } = Refused("ERR This command is for routers; a router does not pass it on");

    public static RouterError OneServerOnly { get; } = Refused("ERR This command is for one server; a router of several shards does not pass it on");

    /// <summary>
    /// The error for a replica that tries to replicate through the router. The master would take the router's address for the replica's, so the sentinels would
    /// monitor or even promote the router.
    /// </summary>
    public static RouterError Replica { get; } =
        Refused("ERR A replica cannot follow a router, because it would be known by the router's address; let it follow the master itself");

    public static RouterError Refused(string text) => new(RouterErrorKind.Refused, text);

    public static RouterError ConnectionRefused(string reason) =>
        new(RouterErrorKind.NoMaster, $"TRYAGAIN A master refuses another connection ({reason}); the command was not executed");

    public static bool IsError(ReadOnlySpan<byte> reply) => reply is [(byte)'-' or (byte)'!', ..];

    /// <summary>Whether the code of an error says that a request of the router's own may succeed in a moment.</summary>
    public static bool IsTransient(string error) =>
        error.Split(' ')[0] is "LOADING" or "TRYAGAIN" or "BUSY" or "READONLY" or "MASTERDOWN" or "UNKNOWNOUTCOME" or "MISCONF";
}
