using AkkaKv.Client;
using AkkaKv.Engine.Sessions;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode;

/// <summary>Forwards a request that arrived after this node's handover to the current master; see <c>NewMasterForwarder</c>.</summary>
internal static class PostHandoverRequestForwarder
{
    /// <summary>The timeout for a forwarded request. It is long because the new master may have to wait for its lease first.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Starts forwarding a request that arrived after this node's handover to the current master. The reply is posted to <paramref name="keyspace"/>.
    /// </summary>
    public static void Begin(
        MachineServices machine, ForwardedClientRequest late, UpstreamSettings master, Credentials credentials, TlsContext? tls, IMailbox keyspace)
    {
        var request = new RespRequest(new ConnectRequest(master.Host, master.Port, tls), late.Request, late.PrecedingReplyCount + 1, Timeout)
        {
            // Only requests of direct clients with all permissions are forwarded, so they gain nothing from the proof.
            Proof = credentials.ProofFor(master.Host, master.Port),
            Logins = credentials.ToCommands(),
            Preamble = [.. late.SetupCommands],
        };
        var call = RespCall.Start(
            machine.Network,
            machine.Workers,
            request,
            outcome => keyspace.Post(new ForwardedRequestAnswered(late, outcome.Stage == RespCallStage.Answered ? outcome.Replies[^1] : [], outcome.WasSent)));
        late.Cancelled.Register(call.Cancel);
    }
}

/// <summary>
/// Delivers the new master's reply to a request that this node forwarded after handing over its master role. The reply is empty if the new master did not
/// answer.
/// </summary>
internal sealed record ForwardedRequestAnswered(ForwardedClientRequest Late, byte[] Reply, bool WasSent) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => turn.Engine.Events.CompleteForwardedRequest(Late, Reply, WasSent, turn.NowMs);
}
