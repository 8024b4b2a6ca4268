using AkkaKv.Definitions;
using AkkaKv.Engine.Host;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// CLUSTER FAILOVER [FORCE|TAKEOVER], sent to a replica: the master hands over its role, and no write is lost. Only the sentinels replace a dead master, based
/// on the replicas' data; this command cannot force that.
/// </summary>
internal sealed class FailoverCommand(IServerControl server, IReplicationControl replication)
{
    public void Run(CommandContext context)
    {
        if (ClusterCommands.FindKnown(context) is null)
        {
            return;
        }

        if (context.Args.Count > 3 || (context.Args.Count == 3 && !context.IsWord(2, "FORCE"u8) && !context.IsWord(2, "TAKEOVER"u8)))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (replication.GetFacts().Master is not { } master)
        {
            context.Reply.Error("ERR You should send CLUSTER FAILOVER to a replica"u8);
        }
        else if (master.State != "connected")
        {
            context.Reply.Error("ERR The master is down or failed; the sentinels will replace it once they know which replica is up to date"u8);
        }
        else
        {
            server.AskForRole(master.Host, master.Port);
            context.Reply.Ok();
        }
    }
}
