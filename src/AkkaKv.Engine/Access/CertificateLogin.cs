using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Access;

/// <summary>
/// tls-auth-clients-user: logs a client in as the first enabled user named in its certificate. If there is none, the client stays the default user and ACL LOG
/// shows the last name.
/// </summary>
internal sealed class CertificateLogin(AccessControl access, SessionAccessControl logins)
{
    /// <summary>Logs a data node's client in, before its first request runs.</summary>
    /// <param name="session">The session of the client to log in.</param>
    /// <param name="names">The names in the client's verified certificate.</param>
    /// <param name="first">The first batch of requests from the client, which shows whether the client is a router.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    public void Apply(ClientSession session, IReadOnlyList<string> names, RequestBatch first, long nowMs)
    {
        if (names.Count == 0 || (first.Count > 0 && IsFromRouter(first[0])))
        {
            return;
        }

        if (CertifiedUsers.Find(access, names) is { } user)
        {
            (session.Account, session.IsAuthenticated) = (user, true);
        }
        else if (first.Count < 2 || !IsFromRouter(first[1]))
        {
            // A member that asks for a challenge after its PING needs no user.
            logins.LogDenial(session, CertifiedUsers.Refusal(names), nowMs);
        }
    }

    /// <summary>
    /// Whether the request is CLIENT ROUTED, the first command on every router connection. Such a connection must not be logged in as the user of the router's
    /// certificate, because the router's clients would inherit that user. The certificate login checks this itself, because the command's handler may never
    /// run.
    /// </summary>
    private static bool IsFromRouter(in RequestArguments request) =>
        request.Count > 1 && Ascii.EqualsIgnoreCase(request[0], "CLIENT"u8) && Ascii.EqualsIgnoreCase(request[1], "ROUTED"u8);
}
