using AkkaKv.Client;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>Reaches a data node of <c>akkakv start</c> through the router of any machine.</summary>
internal static class RouterPassage
{
    /// <summary>Tries the routers in turn, until one answers.</summary>
    public static async Task<ServerConnection> OpenAsync(
        JobEventLoop loop, ServerConnectionOptions access, MachineRouters routers, HostPort node, CancellationToken stop)
    {
        BackupException? firstFailure = null;
        foreach (var router in routers.InOrder)
        {
            (ServerConnection Connection, RespValue Reply) answer;
            try
            {
                answer = await AskAsync(loop, access, router, node, stop);
            }
            catch (BackupException failure)
            {
                firstFailure ??= failure;
                routers.PutLast(router);
                continue;
            }

            if (!answer.Reply.IsError)
            {
                routers.Learn(router, MachineAddresses.Read(answer.Reply));
                return answer.Connection;
            }

            throw new BackupException(ServerConnection.KindOf(answer.Reply.Text), $"{router} has refused a connection to {node}: {answer.Reply.Text}");
        }

        throw firstFailure!;
    }

    /// <summary>Returns a closed connection with an error reply. A router closes it after a wrong password, so the previous one needs another.</summary>
    private static async Task<(ServerConnection, RespValue)> AskAsync(
        JobEventLoop loop, ServerConnectionOptions access, HostPort router, HostPort node, CancellationToken stop)
    {
        var logins = new Queue<string[]>(access.ReadCredentials().ToCommands().DefaultIfEmpty([]));
        while (true)
        {
            var connection = await ServerConnection.ConnectAsync(loop, access, router, name: node);
            RespValue? reply = null;
            try
            {
                reply = await connection.CallAsync(new OperatorRequest(node.ToString(), logins.Dequeue()).ToWords(), stop);
            }
            finally
            {
                if (reply is not { IsError: false })
                {
                    connection.Dispose();
                }
            }

            if (logins.Count == 0 || !reply.Text.StartsWith("WRONGPASS", StringComparison.Ordinal))
            {
                return (connection, reply);
            }
        }
    }
}
