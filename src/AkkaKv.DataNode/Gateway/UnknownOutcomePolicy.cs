using System.Text;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Gateway;

/// <summary>Decides how a client learns that the outcome of its writes is unknown: by an error, or by a disconnect.</summary>
/// <remarks>
/// Client libraries resend their requests after a disconnect, so a request batch that must not run twice always gets errors. A batch that is safe to repeat
/// gets a disconnect instead in two cases: it ends with EXEC or a blocking command, where an error would make a job worker exit; or its connection is about to
/// close anyway.
/// </remarks>
internal static class UnknownOutcomePolicy
{
    public const string LeaseEnded = "UNKNOWNOUTCOME The command was executed, but this master's lease ended before it could answer";

    /// <summary>The error for a plain read, whose outcome is never in doubt.</summary>
    public static ReadOnlySpan<byte> UnconfirmedRead => "TRYAGAIN This master cannot confirm that the data which it has read are committed"u8;

    /// <summary>Whether a client whose writes have an unknown outcome is disconnected instead of getting errors.</summary>
    /// <param name="session">The client's session.</param>
    /// <param name="batch">The replies that no majority has confirmed.</param>
    /// <param name="effects">The effects of that batch and of all later requests.</param>
    /// <param name="isLast">Whether no later reply waits.</param>
    public static bool Disconnects(ClientSession session, HeldReplyBatch batch, RequestRetrySafety effects, bool isLast) =>
        batch.LastCommand is { } last && effects != RequestRetrySafety.Unrepeatable && (last.Has(CommandFlags.Blocking) || last.Name == "exec"
            || (batch is { EndsAnyway: true, RequestCount: 1 } && isLast && !session.IsRouted && last.MayRevealData));

    /// <summary>
    /// Whether a client is disconnected instead of getting errors if the master's lease has expired between its writes and their replies. Used in shards
    /// without a quorum.
    /// </summary>
    public static bool DisconnectsWithoutLease(ClientSession session, RequestRetrySafety effects) =>
        effects != RequestRetrySafety.Unrepeatable || session is not { Kind: SessionKind.Normal, IsSubscribed: false, IsMonitor: false };

    /// <summary>Replaces each reply with an error. Returns false if that is impossible because the output contains push messages.</summary>
    /// <param name="session">The client's session.</param>
    /// <param name="replies">The replies to replace.</param>
    /// <param name="error">The error for all but plain reads.</param>
    /// <param name="reads">Where the replies to plain reads are.</param>
    /// <param name="start">The position of the first reply in <paramref name="reads"/>.</param>
    public static bool TryReplace(ClientSession session, OutputBuffer replies, string error, ReadReplyRanges reads, long start)
    {
        var scanner = new ReplyScanner();
        var (bytes, failure) = (replies.ToArray(), Encoding.UTF8.GetBytes(error));
        var writer = new ReplyWriter(replies) { MarksErrors = session.Reply.MarksErrors };
        var kind = error switch
        {
            ReplyDurabilityGate.UnknownOutcome => ErrorKind.WithheldByQuorum,
            LeaseEnded => ErrorKind.UnknownOutcome,
            _ => ErrorKind.WithheldByDisk,
        };
        replies.Clear();
        for (var position = 0; position < bytes.Length;)
        {
            var isRead = reads.Covers(start + position);
            writer.Error(isRead ? UnconfirmedRead : failure, isRead ? ErrorKind.WithheldByQuorum : kind);
            if (bytes[position] == (byte)'>' || scanner.Scan(bytes, ref position) != ParseStatus.Ok)
            {
                replies.Clear();
                return false;
            }
        }

        return true;
    }
}
