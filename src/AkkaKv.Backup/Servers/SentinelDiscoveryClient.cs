using AkkaKv.Client;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>Finds sentinels, and asks them for their masters.</summary>
internal static class SentinelDiscoveryClient
{
    /// <summary>How long to listen for sentinels' hello messages. They are sent every two seconds, but some are skipped during a failover.</summary>
    private const long ListenMs = 10_000;

    /// <summary>
    /// Asks a sentinel for the named master, or for all masters if the name is empty, and returns the given cluster report with the answer added.
    /// </summary>
    public static async Task<NodeClusterReport> AskAsync(ServerConnection connection, NodeClusterReport view, string masterName, CancellationToken stop)
    {
        var all = (await connection.RequireAsync(["SENTINEL", "MASTERS"], stop)).Items
            .Select(master => new ReportedShardMaster(
                master.Field("name"), AddressOf(master), (long)ParsedInfoReply.NumberOf(master.Field("config-epoch")), SlotSet.All))
            .ToList();
        if (all.Count == 0)
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"The sentinel at {view.Address} watches no master yet");
        }

        var masters = all.FindAll(master => masterName.Length == 0 || master.Name == masterName);
        if (masters.Count == 0)
        {
            throw new BackupException(BackupFailureKind.Usage,
                $"The sentinel at {view.Address} does not watch {masterName}. It watches {string.Join(", ", all.Select(master => master.Name))}");
        }

        // During a failover only GET-MASTER-ADDR-BY-NAME names the promoted replica, although the epoch is already the new one.
        if ((await connection.CallAsync(["SENTINEL", "GET-MASTER-ADDR-BY-NAME", masters[0].Name], stop)).Items is [var host, var port])
        {
            masters[0] = masters[0] with { Address = NodeClusterReportReader.ReadAddress($"{host.Text}:{port.Text}") };
        }

        var others = await connection.CallAsync(["SENTINEL", "SENTINELS", masters[0].Name], stop);
        return view with { Masters = masters, Peers = [.. masters.Select(master => master.Address)], Sentinels = [.. others.Items.Select(AddressOf)] };
    }

    /// <summary>Listens to a master's hello channel for a while, and reports each sentinel with its name for that master.</summary>
    public static async Task ListenAsync(
        JobEventLoop loop, ServerConnectionOptions access, HostPort master, Action<HostPort, string> heard, CancellationToken stop)
    {
        const string channel = "__sentinel__:hello";
        try
        {
            using var connection = await ServerConnection.OpenAsync(loop, access, master, stop);
            if ((await connection.CallAsync(["PUBSUB", "NUMSUB", channel], stop)).Items is not [_, { Integer: > 0 }])
            {
                return;
            }

            await connection.RequireAsync(["SUBSCRIBE", channel], stop);
            connection.SilenceMaxMs = ListenMs;
            for (var untilMs = loop.NowMs + ListenMs; loop.NowMs < untilMs;)
            {
                if ((await connection.ReadAsync(stop)).Items is [_, _, var greeting]
                    && greeting.Text.Split(',') is [var host, var port, _, _, var name, _, _, _])
                {
                    heard(NodeClusterReportReader.ReadAddress($"{host}:{port}"), name);
                }
            }
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            // A failure to listen for the sentinels' hello messages is ignored, because a new master can also be found through the replicas.
        }
    }

    private static HostPort AddressOf(RespValue instance) => NodeClusterReportReader.ReadAddress($"{instance.Field("ip")}:{instance.Field("port")}");
}
