using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>Keeps a session with the commands of any client: in front of Redis, or without the cluster's secret.</summary>
internal sealed class OrdinarySessionControl : ISessionControl
{
    public static OrdinarySessionControl Instance { get; } = new();

    public OwnedRequestArguments? LoginOf(ClientState state, long nowMs) => state.Auth;

    public OwnedRequestArguments RepetitionOf(OwnedRequestArguments change) => change;

    public void FindUser(DedicatedConnection connection, ClientEndpoint client)
    {
        if (!connection.ShardRoute.IsHome)
        {
            return;
        }

        client.State.ForgetUser();
        if (!client.Routes.WasAdmitted)
        {
            // HELLO without arguments changes nothing and needs no permission, but is refused before the login.
            connection.Ask(RouterRequestBuilder.Of("HELLO").View,
                reply => client.State.NeedsPassword = reply.IsError && reply.Text.StartsWith("NOAUTH", StringComparison.Ordinal));
        }
    }

    /// <summary>This master will not name the user, and the name that another master has given may be wrong now.</summary>
    public void FollowUser(DedicatedConnection connection, ClientState state, Action then)
    {
        state.ForgetUser();
        then();
    }

    /// <summary>A HELLO can log in, and then fail at a later option.</summary>
    public bool LosesUser(RoutedCommand command, int argumentCount, ReadOnlySpan<byte> error) =>
        command.Name == "hello" && argumentCount > 5 && error.StartsWith("-ERR "u8);

    /// <summary>In a planned failover of AkkaKv, the old master sends its scripts to the new one.</summary>
    public bool LosesScripts(DedicatedConnection connection) => !connection.HasItsId || connection.RetiredUntilMs is null;

    public bool TryUnblock(DedicatedConnection connection) => false;
}
