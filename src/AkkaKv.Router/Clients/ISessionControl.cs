using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>
/// How the router keeps a client's session at a master. <see cref="TrustedSessionControl"/> needs the cluster's secret, and
/// <see cref="OrdinarySessionControl"/> has all that a router needs without it.
/// </summary>
internal interface ISessionControl
{
    /// <summary>The request that logs a further connection in as the client; null if there is no login.</summary>
    OwnedRequestArguments? LoginOf(ClientState state, long nowMs);

    /// <summary>The request that repeats a change of the session which a master has accepted.</summary>
    OwnedRequestArguments RepetitionOf(OwnedRequestArguments change);

    /// <summary>Finds out whether the client is logged in, in the setup of a socket.</summary>
    void FindUser(DedicatedConnection connection, ClientEndpoint client);

    /// <summary>Called with the reply to a request that may have changed the user. Calls back when the client's state has the outcome.</summary>
    void FollowUser(DedicatedConnection connection, ClientState state, Action then);

    /// <summary>Whether a request that has failed may have left a user that the router cannot find out.</summary>
    bool LosesUser(RoutedCommand command, int argumentCount, ReadOnlySpan<byte> error);

    /// <summary>Whether the next master may lack the scripts that the client has used on a connection that has ended.</summary>
    bool LosesScripts(DedicatedConnection connection);

    /// <summary>Ends the client's blocking command. Returns false if only closing the connection can do that.</summary>
    bool TryUnblock(DedicatedConnection connection);
}
