using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Answers <c>INFO akkakv_status</c> in the router itself, because the status is needed most when no master is responding.</summary>
/// <remarks>
/// Only a master can check a client's login. If no master is available, the router gives the client a redacted status, unless the masters last reported that
/// they require no login.
/// </remarks>
internal static class StatusInfoResponder
{
    /// <summary>How long the router waits for a master to accept a new client before it answers that client's status request anyway.</summary>
    private const long AdmissionMs = 1_000;

    public static bool Is(RoutedClient client, RoutedRequest request) =>
        request is { Command.Name: "info", Transaction: null }
            && client is { Loop.Common.Status: not null, Forwarder.Transactions.Open: null, State.IsSubscribed: false }
        && client.Loop.Requests.Parse(request) is { Count: 2 } arguments && Ascii.EqualsIgnoreCase(arguments[1], IClusterStatusSource.Section);

    public static bool HasWaitedForMaster(RoutedClient client) =>
        client.Loop.NowMs - client.ConnectedAtMs >= AdmissionMs || client.Loop.HasWaitedTooLong(client.ConnectedAtMs);

    public static void Answer(RoutedClient client, RoutedRequest request, bool isChecked)
    {
        if (request.State != RequestState.Unsent)
        {
            return;
        }

        client.HasAskedForStatus = true;
        var text = client.Loop.Common.Status!.Describe(isRedacted: !isChecked && !client.Loop.Shards.AllowsUnauthenticated);
        client.Replies.Answer(request, Encoding.UTF8.GetBytes($"${Encoding.UTF8.GetByteCount(text)}\r\n{text}\r\n"));
    }
}
