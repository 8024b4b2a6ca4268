using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Health;

/// <summary>Gets the status at another port of a machine of <c>akkakv start</c>, whose router closes its own while it is cut off.</summary>
/// <param name="tls">The certificates that were given for the router's port; null: without TLS.</param>
/// <param name="login">The words of the login command; empty: no login.</param>
internal sealed class MachineStatusFallback(TlsContext? tls, string[] login)
{
    /// <summary>Fetches the status after the router's port has refused the connection.</summary>
    /// <exception cref="AdminException">There is no such machine, or it cannot be asked. The message begins with <paramref name="refusal"/>.</exception>
    public async Task<string> FetchAsync(HostPort router, string refusal)
    {
        // With any other port, the host may run several clusters.
        if (router.Port != ServerAddress.Default.Endpoint.Port)
        {
            throw new AdminException(refusal);
        }

        // The sentinel's port has no TLS, so a password that was meant for TLS does not go there unasked.
        var sentinel = router with { Port = StartDirectory.SentinelPort };
        if (tls is not null)
        {
            throw new AdminException($"{refusal}. A machine of akkakv start that is cut off gives the status at {sentinel}, without TLS");
        }

        try
        {
            using var session = new AdminSession(tls: null, login, isDryRun: false, TextWriter.Null);
            await session.CallAsync(sentinel, "SENTINEL", "MACHINES").ConfigureAwait(false);
            return await new StatusClient(tls: null, login).FetchAsync(sentinel, url: null).ConfigureAwait(false);
        }
        catch (AdminException failure)
        {
            var needsLogin = failure.Message.Split(' ') is [_, "NOAUTH" or "WRONGPASS", ..];
            throw new AdminException(needsLogin ? $"{refusal}. The sentinel at {sentinel} runs, and needs the default user's password" : refusal);
        }
    }
}
