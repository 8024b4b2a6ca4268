using System.Text;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Gateway;

/// <summary>Decides how a client learns that the outcome of its writes is unknown: by an error, or by a disconnect.</summary>
/// <remarks>
/// Client libraries resend their requests after a disconnect, so a request batch that must not run twice always gets errors. A batch that is safe to repeat
/// gets a disconnect instead in two cases: it ends with EXEC or a blocking command, where an error would make a job worker exit; or its connection is about to
/// close anyway.
/// </remarks>
internal static class UnknownOutcomePolicy
{
    private const string LeaseEnded = "UNKNOWNOUTCOME The command was executed, but this master's lease ended before it could answer";

    /// <summary>Whether a client whose writes have an unknown outcome is disconnected instead of getting errors.</summary>
    /// <param name="session">The session of the client whose writes have an unknown outcome.</param>
    /// <param name="requestCount">The number of requests in the client's batch.</param>
    /// <param name="endsAnyway">Whether the client's connection is about to end.</param>
    public static bool Disconnects(ClientSession session, int requestCount, bool endsAnyway) =>
        session is { LastCommand: { } last, Effects: not RequestRetrySafety.Unrepeatable }
        && (last.Has(CommandFlags.Blocking) || last.Name == "exec" || (endsAnyway && !session.IsRouted && requestCount == 1 && last.MayRevealData));

    /// <summary>
    /// Replaces a request batch's replies with errors because the master's lease expired after the writes were executed but before the replies were sent. Used
    /// in shards without a quorum. Returns false if the client must be disconnected instead.
    /// </summary>
    public static bool TryFailWithoutLease(ClientSession session, OutputBuffer replies) =>
        session is { Kind: SessionKind.Normal, Effects: RequestRetrySafety.Unrepeatable, IsSubscribed: false, IsMonitor: false }
            && TryReplace(replies, LeaseEnded);

    /// <summary>Replaces each reply with an error. Returns false if that is impossible because the output contains push messages.</summary>
    public static bool TryReplace(OutputBuffer replies, string error)
    {
        var count = 0;
        var scanner = new ReplyScanner();
        var bytes = replies.ToArray();
        for (var position = 0; position < bytes.Length; count++)
        {
            if (bytes[position] == (byte)'>' || scanner.Scan(bytes, ref position) != ParseStatus.Ok)
            {
                return false;
            }
        }

        replies.Clear();
        for (var number = 0; number < count; number++)
        {
            replies.Write(Encoding.UTF8.GetBytes($"-{error}\r\n"));
        }

        return true;
    }
}
