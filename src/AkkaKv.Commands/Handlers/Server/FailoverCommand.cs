using System.Text;
using AkkaKv.Engine.Host;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>FAILOVER [TO host port [FORCE]] [ABORT] [TIMEOUT milliseconds], with Redis 7.0's error texts.</summary>
internal sealed class FailoverCommand(IReplicationControl replication)
{
    public void Run(CommandContext context)
    {
        if (replication.RefusesOrder(context.Session) is { } refusal)
        {
            context.Reply.Error(refusal);
            return;
        }

        if (context.Args.Count == 2 && context.IsWord(1, "ABORT"u8))
        {
            context.ReplyOkUnless(replication.AbortFailover());
            return;
        }

        string? host = null;
        long port = 0;
        bool isForced = false;
        long? timeoutMs = null;
        for (int i = 1; i < context.Args.Count; i++)
        {
            if (context.IsWord(i, "TIMEOUT"u8) && i + 1 < context.Args.Count && timeoutMs is null)
            {
                if (!context.TryReadInteger(++i, out long milliseconds))
                {
                    return;
                }

                if (milliseconds <= 0)
                {
                    context.Reply.Error("ERR FAILOVER timeout must be greater than 0"u8);
                    return;
                }

                timeoutMs = milliseconds;
            }
            else if (context.IsWord(i, "TO"u8) && i + 2 < context.Args.Count && host is null)
            {
                if (!context.TryReadInteger(i + 2, out port))
                {
                    return;
                }

                host = Encoding.UTF8.GetString(context.Args[i + 1]);
                i += 2;
            }
            else if (context.IsWord(i, "FORCE"u8) && !isForced)
            {
                isForced = true;
            }
            else
            {
                context.Reply.Error("ERR syntax error"u8);
                return;
            }
        }

        context.ReplyOkUnless(replication.BeginFailover(host, port, isForced, timeoutMs));
    }
}
