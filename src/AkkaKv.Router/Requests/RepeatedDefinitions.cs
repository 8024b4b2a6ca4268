using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Requests;

/// <summary>Judges the reply to a transaction that defines users, settings, functions or indexes, and that the router has sent again.</summary>
/// <remarks>
/// A master has the sentinels agree on the definitions before it runs the transaction. If it is lost in between, they stand without the writes. The stored
/// results tell whether the writes were made, so the router completes such a transaction by repeating it.
/// </remarks>
internal static class RepeatedDefinitions
{
    /// <summary>
    /// Whether the reply may be due to the first attempt, or deny what that has done. FT.CREATE fails if its index exists already, and a null or an error
    /// for the whole transaction would say that nothing has changed.
    /// </summary>
    public static bool MayMislead(RoutedRequest request) =>
        request is { Transaction.MayHaveDefined: true, Command.Action: RouterAction.Exec, Error: not ErrorKind.UnknownOutcome }
        && !HasOnlySuccesses(request.Reply.Span);

    private static bool HasOnlySuccesses(ReadOnlySpan<byte> reply)
    {
        if (reply is not [(byte)'*', not (byte)'-', ..])
        {
            return false;
        }

        var scanner = new ReplyScanner();
        var position = reply.IndexOf((byte)'\n') + 1;
        while (position < reply.Length)
        {
            if (RouterErrors.IsError(reply[position..]) || scanner.Scan(reply, ref position) != ParseStatus.Ok)
            {
                return false;
            }
        }

        return true;
    }
}
