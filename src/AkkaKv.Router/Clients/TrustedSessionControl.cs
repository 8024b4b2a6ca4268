using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>Keeps a session with CLIENT ROUTED, at a master to which the router has proved the cluster's secret.</summary>
internal sealed class TrustedSessionControl : ISessionControl
{
    public static TrustedSessionControl Instance { get; } = new();

    public OwnedRequestArguments? LoginOf(ClientState state, long nowMs) =>
        state.User is { } user ? RouterRequestBuilder.LogIn(user, state.HasPassword, nowMs - state.LoggedInAtMs) : state.Auth;

    /// <summary>The ACL check is skipped, except for subscriptions and MONITOR, for which the user may since have lost permission.</summary>
    public OwnedRequestArguments RepetitionOf(OwnedRequestArguments change)
    {
        var command = RoutedCommand.Of(change.View);
        var needsRights = command.Action == RouterAction.Subscription || command.Name == "monitor";
        return needsRights ? change : RouterRequestBuilder.Routed("DO", change.View);
    }

    public void FindUser(DedicatedConnection connection, ClientEndpoint client)
    {
        if (!client.State.IsUserKnown)
        {
            connection.AskForUser(client.Schedule);
        }
    }

    public void FollowUser(DedicatedConnection connection, ClientState state, Action then) => connection.AskForUser(then);

    public bool LosesUser(RoutedCommand command, int argumentCount, ReadOnlySpan<byte> error) => false;

    public bool LosesScripts(DedicatedConnection connection) => false;

    public bool TryUnblock(DedicatedConnection connection)
    {
        if (connection.Shard.Control is not { IsUsable: true } control)
        {
            return false;
        }

        control.Unblock(connection.Id);
        return true;
    }
}
