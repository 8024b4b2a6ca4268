using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Gateway;

/// <summary>Decides how a client learns that its writes may or may not have reached a majority: by an error, or by a disconnect.</summary>
/// <remarks>
/// Client libraries send their requests again after a disconnect, so a batch that must not run twice always gets errors. A repeatable batch is disconnected after EXEC or a blocking command, because
/// job workers exit on such an error, and also when the connection is about to end.
/// </remarks>
internal static class UnknownOutcomePolicy
{
    /// <summary>Whether the client is disconnected instead of getting errors.</summary>
    /// <param name="session">The client.</param>
    /// <param name="requestCount">The number of requests in its batch.</param>
    /// <param name="endsAnyway">Whether the connection is about to end.</param>
    public static bool Disconnects(ClientSession session, int requestCount, bool endsAnyway) =>
        session is { LastCommand: { } last, Effects: not RequestEffects.Unrepeatable }
        && (last.Has(CommandFlags.Blocking) || last.Name == "exec" || (endsAnyway && !session.IsRouted && requestCount == 1 && last.IsAboutData));
}
