using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Client;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Local;

/// <summary>Asks the processes over RESP whether the topology is complete: links up, sentinels agreed, router forwarding.</summary>
internal static class TopologyReadinessCheck
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The time added to a readiness probe's timeout for each master, because the sentinels and the router have more work with more masters.</summary>
    private static readonly TimeSpan TimeoutPerMaster = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Whether a process of the local cluster is ready to serve in its planned role. Returns false, rather than throwing, if the process does not answer yet.
    /// </summary>
    public static Task<bool> IsReadyAsync(PlannedProcess process, LocalTopologyPlan plan, CancellationToken cancel) =>
        AskAsync(process, plan, cancel, async (client, deadline) => process.Role switch
    {
        LocalProcessRole.Router => (await client.CallAsync(deadline, "DBSIZE").ConfigureAwait(false)).Kind == RespKind.Integer,
        LocalProcessRole.Sentinel => await IsSentinelReadyAsync(client, plan, deadline).ConfigureAwait(false),
        _ => await IsDataNodeReadyAsync(client, plan, deadline).ConfigureAwait(false),
    });

    /// <summary>Whether a process of the local cluster has completed the part of its startup that does not depend on all data nodes being up.</summary>
    public static Task<bool> HasJoinedAsync(PlannedProcess process, LocalTopologyPlan plan, CancellationToken cancel) =>
        AskAsync(process, plan, cancel, (client, deadline) =>
        process.Role is LocalProcessRole.Router or LocalProcessRole.Sentinel ? Task.FromResult(true) : KnowsShardsAsync(client, plan, deadline));

    private static async Task<bool> AskAsync(
        PlannedProcess process, LocalTopologyPlan plan, CancellationToken cancel, Func<RespClient, CancellationToken, Task<bool>> ask)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ProbeTimeout + (plan.MasterNames.Count * TimeoutPerMaster));
        try
        {
            using RespClient client = await RespClient.ConnectAsync(process.Address, plan.Tls, deadline.Token).ConfigureAwait(false);
            if (plan.Passwords.GetValueOrDefault(process.Address) is { Length: > 0 } password)
            {
                await client.CallAsync(deadline.Token, "AUTH", password).ConfigureAwait(false);
            }

            return await ask(client, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return false;
        }
    }

    private static async Task<bool> KnowsShardsAsync(RespClient client, LocalTopologyPlan plan, CancellationToken cancel) =>
        plan.MasterNames.Count == 1 || !(await client.CallAsync(cancel, "CLUSTER", "SLOTS").ConfigureAwait(false)).IsError;

    private static async Task<bool> IsDataNodeReadyAsync(RespClient client, LocalTopologyPlan plan, CancellationToken cancel)
    {
        var info = new ParsedInfoReply((await client.CallAsync(cancel, "INFO", "replication").ConfigureAwait(false)).Text);
        if (!await KnowsShardsAsync(client, plan, cancel).ConfigureAwait(false))
        {
            return false;
        }

        // A new cluster needs about three seconds to agree on its feature level. Until then, a failover answers writes in flight with an error.
        if (plan.HasQuorum && info["feature_level"] == FeatureLevels.Initial.ToString(null, null))
        {
            return false;
        }

        // A local topology that restarts from its saved state may have a different master from the one that was initially planned.
        return info["role"] == "master"
            ? info["connected_slaves"] == plan.Replicas.ToString(null, null)
            : info["master_link_status"] == "up";
    }

    private static async Task<bool> IsSentinelReadyAsync(RespClient client, LocalTopologyPlan plan, CancellationToken cancel)
    {
        foreach (string master in plan.MasterNames)
        {
            RespValue quorum = await client.CallAsync(cancel, "SENTINEL", "CKQUORUM", master).ConfigureAwait(false);
            RespValue replicas = await client.CallAsync(cancel, "SENTINEL", "REPLICAS", master).ConfigureAwait(false);
            RespValue others = await client.CallAsync(cancel, "SENTINEL", "SENTINELS", master).ConfigureAwait(false);
            if (quorum.IsError || replicas.Items.Count != plan.Replicas || others.Items.Count != plan.Sentinels.Count() - 1)
            {
                return false;
            }
        }
        return true;
    }
}
