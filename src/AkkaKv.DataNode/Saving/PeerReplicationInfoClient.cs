using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Saving;

/// <summary>Asks other data nodes for <c>INFO replication</c>, logging in as a replica does.</summary>
/// <param name="machine">Provides the network and the timers.</param>
/// <param name="credentials">The user and password for logging in to other data nodes; empty if none is set.</param>
/// <param name="tls">The certificates for connections to other data nodes; null without TLS.</param>
internal sealed class PeerReplicationInfoClient(MachineServices machine, Credentials credentials, TlsContext? tls)
{
    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>Asks one data node for <c>INFO replication</c>.</summary>
    /// <param name="member">The data node's address, as <c>host:port</c>.</param>
    /// <param name="answered">Receives the INFO text once, on any thread; the text is empty if the node did not answer.</param>
    public void Ask(string member, Action<string> answered)
    {
        if (!HostPort.TryParse(member, out var address))
        {
            answered("");
            return;
        }

        // Send AUTH as an ordinary command, whose failure does not end the call: a node without a password refuses AUTH, and still answers INFO.
        var request = RespRequest.Of(
            new ConnectRequest(address.Host, address.Port, tls), AnswerTimeMax, [.. credentials.ToCommands(), ["INFO", "replication"]]);
        request = request with { Proof = credentials.ProofFor(address.Host, address.Port) };
        RespCall.Start(machine.Network, machine.Workers, request, outcome => answered(outcome.Answer is { IsError: false } info ? info.Text : ""));
    }
}
