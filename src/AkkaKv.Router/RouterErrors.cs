using System.Text;
using AkkaKv.Definitions;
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

/// <summary>The router's own errors, and the classification of errors from masters.</summary>
internal static class RouterErrors
{
    private static readonly byte[][] CodesOfNotExecuted =
    [
        .. "CLUSTERDOWN CROSSSLOT EXECABORT LOADING MASTERDOWN MOVED NOPERM NOREPLICAS NOSCRIPT READONLY TRYAGAIN".Split(' ')
            .Select(code => Encoding.ASCII.GetBytes($"-{code} ")),
    ];

    public static RouterError UnknownOutcome { get; } =
        new(RouterErrorKind.UnknownOutcome,
            "UNKNOWNOUTCOME The connection to the master was lost before it answered; the command may or may not have been executed");

    /// <summary>The catalog is changed before the transaction runs, so a new index or user does not prove that the writes were made.</summary>
    public static RouterError UnknownOutcomeWithCatalog { get; } =
        new(RouterErrorKind.UnknownOutcome,
            "UNKNOWNOUTCOME The connection to the master was lost before it answered; the transaction may or may not have been executed. "
            + "Its changes of users, settings, functions or indexes may have been made without its writes");

    /// <summary>
    /// The error for WAIT after a change of master. The new master would report its replicas as caught up with writes that it may never have received.
    /// </summary>
    public static RouterError WaitAfterMasterChange { get; } =
        new(RouterErrorKind.UnknownOutcome, "UNKNOWNOUTCOME The connection to the master has changed; its replicas may not have what was written before");

    /// <summary>How a master's refusal begins if a transaction across shards is the reason.</summary>
    public static ReadOnlySpan<byte> OfTransaction => "-TRYAGAIN A transaction across shards "u8;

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
        "ERR This command goes to all shards, but a transaction runs on one; send it outside the transaction");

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

    /// <summary>Whether an error says that no part of its request was executed.</summary>
    public static bool SaysNotExecuted(ReadOnlySpan<byte> error)
    {
        foreach (var code in CodesOfNotExecuted)
        {
            if (error.StartsWith(code))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a master's error says that it did not understand or accept the command. Use this only for commands that the router does not know, because a
    /// script could return the same error after it has written.
    /// </summary>
    public static bool SaysNotUnderstood(ReadOnlySpan<byte> error) =>
        error.StartsWith("-ERR unknown "u8) || error.StartsWith("-ERR wrong number of arguments "u8) || error.StartsWith("-ERR Can't execute '"u8);

    /// <summary>
    /// Whether an error was sent in place of the command's real reply. A master that loses its quorum or its disk replaces all replies that still wait for
    /// durability with such errors.
    /// </summary>
    public static bool HidesReply(ReadOnlySpan<byte> error) =>
        IsUnconfirmed(error) || error.StartsWith("-MISCONF The command was executed"u8);

    /// <summary>Whether a master has withdrawn a reply because its quorum did not confirm what the reply revealed.</summary>
    public static bool IsUnconfirmed(ReadOnlySpan<byte> error) =>
        error.StartsWith("-UNKNOWNOUTCOME "u8) || error.StartsWith("-TRYAGAIN This master cannot confirm "u8);

    /// <summary>As <see cref="IsUnconfirmed"/>, but without the errors of the catalog, which concern only their own request.</summary>
    public static bool IsWithheldByQuorum(ReadOnlySpan<byte> error) =>
        error.StartsWith("-UNKNOWNOUTCOME The command was executed, and it is not known "u8) || error.StartsWith("-TRYAGAIN This master cannot confirm "u8);

    /// <summary>Whether a refusal, which may be that of an EXEC, comes from a master without a lease.</summary>
    public static bool IsFenced(ReadOnlySpan<byte> error) => error.IndexOf("READONLY This master "u8) > 0;

    /// <summary>Whether a member of a quorum has refused a request, or its EXEC, because it lacks a majority or is still loading.</summary>
    public static bool IsNotServingYet(ReadOnlySpan<byte> error)
    {
        var aborted = "-EXECABORT Transaction discarded because of: "u8;
        var reason = error[(error.StartsWith(aborted) ? aborted.Length : 1)..];
        return (reason.StartsWith("NOREPLICAS "u8) && reason.EndsWith(". Nothing was executed.\r\n"u8))
            || reason.StartsWith(CommonErrorReplies.Loading) || reason.StartsWith("LOADING This node does not have the users "u8);
    }

    public static bool MustRunAlone(ReadOnlySpan<byte> reply) => reply is [(byte)'-', .. var error] && error.StartsWith(CommonErrorReplies.MustRunAlone);

    public static bool MustRunLater(ReadOnlySpan<byte> reply) => reply is [(byte)'-', .. var error] && error.StartsWith(CommonErrorReplies.MustRunLater);

    /// <summary>Whether an error is a MOVED redirection to another shard.</summary>
    public static bool IsRedirection(ReadOnlySpan<byte> error) => error.StartsWith("-MOVED "u8);

    /// <summary>
    /// Whether an error means that the node did not execute the request because it, or another shard's node that it needs, is not a serving master. The text is
    /// matched as well as the code, because a script that has already written may return the same code.
    /// </summary>
    public static bool IsFromNonMaster(ReadOnlySpan<byte> error) =>
        error.StartsWith("-READONLY You can't write "u8) || error.StartsWith("-READONLY This master "u8) || error.StartsWith("-READONLY Can not run script "u8)
        || error.StartsWith("-UNBLOCKED force unblock"u8) || (error.StartsWith("-EXECABORT "u8) && error.IndexOf("READONLY "u8) > 0)
        || error.StartsWith("-TRYAGAIN This node has not heard "u8) || error.StartsWith(OfTransaction)
        || error.StartsWith("-TRYAGAIN A placement rule "u8);

    /// <summary>Whether an error is transient, so that the same request may succeed in a moment.</summary>
    public static bool IsTransient(string error) =>
        error.Split(' ')[0] is "LOADING" or "TRYAGAIN" or "BUSY" or "READONLY" or "MASTERDOWN" or "UNKNOWNOUTCOME" or "MISCONF";
}
