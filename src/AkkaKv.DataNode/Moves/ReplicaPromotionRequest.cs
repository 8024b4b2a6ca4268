using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>Lets a replica request its own promotion: it opens a separate connection to its master and sends <c>FAILOVER TO</c> with its own address.</summary>
internal static class ReplicaPromotionRequest
{
    /// <summary>How long a master waits for the replica that has requested a handover to catch up, before it gives up and resumes serving.</summary>
    private const int HandoverMaxMs = 10_000;

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);

    /// <summary>Asks the master to hand its role to this replica. Success shows as a role change; a refusal is logged.</summary>
    public static void Send(SlotMoveServices host, ShardNode master, ShardNode self)
    {
        var request = RespRequest.Of(
            new ConnectRequest(master.Host, master.Port, host.Tls()), AnswerMax,
            [.. host.Login(), ["FAILOVER", "TO", self.Host, $"{self.Port}", "TIMEOUT", $"{HandoverMaxMs}"]]);
        RespCall.Start(host.Machine.Network, host.Machine.Workers, request with { Proof = host.ProofFor(master), Traffic = host.Traffic }, outcome =>
        {
            if (outcome.Error is { } error)
            {
                host.Log.Warning("Cannot ask the master for a handover: {0}", error.Message);
            }
            else if (outcome.Answer is { IsError: true } refusal)
            {
                host.Log.Warning("The master refuses to hand over to this node: {0}", refusal.Text);
            }
        });
    }
}
