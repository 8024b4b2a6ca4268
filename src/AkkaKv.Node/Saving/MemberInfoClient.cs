using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Outbound;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Node.Saving;

/// <summary>Asks other data nodes for <c>INFO replication</c>, logging in as a replica does.</summary>
/// <param name="machine">Provides the network and the timers.</param>
/// <param name="credentials">User and password; empty without one.</param>
/// <param name="tls">The certificates; null: without TLS.</param>
internal sealed class MemberInfoClient(Machine machine, Credentials credentials, TlsContext? tls)
{
    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>Asks one node.</summary>
    /// <param name="member"><c>host:port</c>.</param>
    /// <param name="answered">Receives the text once, on any thread; empty if there is none.</param>
    public void Ask(string member, Action<string> answered)
    {
        if (!HostPort.TryParse(member, out var address))
        {
            answered("");
            return;
        }

        // AUTH is not a preamble: a node without a password refuses it, and still answers INFO.
        var request = RespRequest.Of(
            new ConnectRequest(address.Host, address.Port, tls), AnswerTimeMax, [.. credentials.ToCommands(), ["INFO", "replication"]]);
        RespCall.Start(machine.Network, machine.Workers, request, outcome => answered(outcome.Answer is { IsError: false } info ? info.Text : ""));
    }
}
