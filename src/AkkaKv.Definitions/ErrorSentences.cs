using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions;

/// <summary>
/// Infers an error's kind from its words, on a socket: to Redis, to 1.0.0, or from a router without the secret. A script can imitate any of these errors. More
/// than the code is matched where a request would be repeated, so that this does not happen by accident.
/// </summary>
public sealed class ErrorSentences : IErrorClassifier
{
    /// <summary>The first match counts.</summary>
    private static readonly (byte[] Start, ErrorKind Kind)[] Starts =
    [
        .. Rows(ErrorKind.Moved, "MOVED "),
        .. Rows(ErrorKind.Fenced, "READONLY This master "),
        .. Rows(ErrorKind.NotMaster, "READONLY You can't write ", "READONLY Can not run script ", "UNBLOCKED force unblock"),
        .. Rows(ErrorKind.NotMaster, "TRYAGAIN This node has not heard ", "TRYAGAIN A placement rule "),
        .. Rows(ErrorKind.NotServing, "LOADING Redis is loading the dataset in memory", "LOADING This node does not have the users "),
        .. Rows(ErrorKind.MustRunAlone, "TRYAGAIN A transaction across shards must run alone"),
        .. Rows(ErrorKind.MustRunLater, "TRYAGAIN A transaction across shards must run before "),
        .. Rows(ErrorKind.StuckLock, "TRYAGAIN A transaction across shards waits for another shard "),
        .. Rows(ErrorKind.WatchEnded, "TRYAGAIN A transaction across shards has lost the WATCH "),
        .. Rows(ErrorKind.ShardUnavailable, "TRYAGAIN A transaction across shards "),
        .. Rows(ErrorKind.Unblocked, "UNBLOCKED "),
        .. Rows(ErrorKind.WithheldByQuorum, "UNKNOWNOUTCOME The command was executed, and it is not known ", "TRYAGAIN This master cannot confirm "),
        .. Rows(ErrorKind.WithheldByDisk, "MISCONF The command was executed"),
        .. Rows(ErrorKind.UnknownOutcome, "UNKNOWNOUTCOME "),
        .. Rows(ErrorKind.NotFound, "Unknown index name", "Unknown Index name", "ERR Library not found"),
        .. Rows(ErrorKind.Aborted, "EXECABORT "),
        .. Rows(ErrorKind.NotExecuted, "CLUSTERDOWN ", "CROSSSLOT ", "LOADING ", "MASTERDOWN ", "NOPERM ", "NOREPLICAS ", "NOSCRIPT "),
        .. Rows(ErrorKind.NotExecuted, "READONLY ", "TRYAGAIN "),
        .. Rows(ErrorKind.NotUnderstood, "ERR unknown ", "ERR wrong number of arguments ", "ERR Can't execute '", "ERR Error compiling ", "NOAUTH "),
    ];

    private ErrorSentences()
    {
    }

    /// <summary>The only instance.</summary>
    public static IErrorClassifier Classifier { get; } = new ErrorSentences();

    /// <summary>Whether a server has turned a new connection away. It does so before there is a session that could state a kind.</summary>
    public static bool RefusesConnection(RespValue reply) =>
        reply.IsError && (reply.Bytes.AsSpan().StartsWith("ERR max number of clients"u8) || reply.Bytes.AsSpan().StartsWith("DENIED"u8));

    /// <summary>Whether a server could not parse its input, and closes the socket.</summary>
    public static bool IsProtocolError(RespValue reply) => reply.IsError && reply.Bytes.AsSpan().StartsWith("ERR Protocol error"u8);

    /// <inheritdoc/>
    public ErrorKind Classify(ref ReadOnlySpan<byte> reply)
    {
        ReadOnlySpan<byte> aborted = "-EXECABORT Transaction discarded because of: "u8;
        if (reply.StartsWith(aborted))
        {
            ErrorKind reason = KindOf(reply[aborted.Length..]);
            return reason is ErrorKind.NotMaster or ErrorKind.Fenced or ErrorKind.NotServing ? reason : ErrorKind.Aborted;
        }

        return reply is [(byte)'-', .. var error] ? KindOf(error) : ErrorKind.None;
    }

    private static ErrorKind KindOf(ReadOnlySpan<byte> error)
    {
        if (error.StartsWith("NOREPLICAS "u8) && error.EndsWith(". Nothing was executed.\r\n"u8))
        {
            return ErrorKind.NotServing;
        }

        foreach ((byte[] start, ErrorKind kind) in Starts)
        {
            if (error.StartsWith(start))
            {
                return kind;
            }
        }

        return ErrorKind.None;
    }

    private static IEnumerable<(byte[], ErrorKind)> Rows(ErrorKind kind, params string[] starts) =>
        starts.Select(start => (Encoding.ASCII.GetBytes(start), kind));
}
