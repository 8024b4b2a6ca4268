using AkkaKv.Client;
using AkkaKv.Cluster;
using AkkaKv.Settings;

namespace AkkaKv.Node.Operations;

/// <summary>Decides whether a node is ready for clients, for load balancers and readiness probes.</summary>
public static class NodeHealth
{
    /// <summary>
    /// Why the node is not ready, or null if it is. A rolling update relies on this check: it stops the next node as soon as this node reports ready.
    /// </summary>
    public static string? Problem(NodeReport report)
    {
        if (report.Silent != RoleSet.None)
        {
            return "does not answer: it is starting, or is blocked by a script";
        }

        if (report.Router is { } router && RouterProblem(router, report.IsStopping) is { } reason)
        {
            return reason;
        }

        if (report is { Data: null, Router: null, Sentinel: { Process.HasShards: true, Masters: [_, ..] masters } } && masters.All(LacksSentinels))
        {
            return "reaches too few of the other sentinels";
        }

        if (report.Data is not { } data)
        {
            return null;
        }

        var info = new ParsedInfoReply(data.Info);
        return info["loading"] != "0" ? "loads its data, or waits for the sentinels to name the master"
            : info["quorum_problem"] is { Length: > 0 } problem ? problem
            : info["quorum_serving"] == "0"
                ? "cannot know yet whether it has every acknowledged write: it waits for its lease, or for a majority of the data nodes to confirm it as master"
            : info["role"] == "slave" && info["master_link_status"] != "up" ? $"has no link to its master {info.Address("master_host", "master_port")}"
            : QuorumReport.TryRead(info["quorum_standing"]) is { IsWhole: false } quorum && quorum.Members.Contains(quorum.Name)
                ? "is catching up, and does not count in its quorum yet"
            : null;
    }

    /// <summary>
    /// Why a router is not ready, or null. One shard being down does not count: that would take all routers out of service at once, and the healthy shards with
    /// them.
    /// </summary>
    public static string? RouterProblem(RouterReport router, bool isStopping) =>
        isStopping ? "is stopping"
        : router.Masters.FirstOrDefault(master => master.Master is null) is { Name: { } unknown } ? $"no sentinel has said where the master {unknown} is"
        : !router.IsReady ? "has no connection to a master"
        : router.Survey.RefuseAll ? "reaches only masters that refuse reads and writes; akkakv status says why"
        : null;

    private static bool LacksSentinels(MasterReport master) => master.Sentinels.Count(peer => !peer.IsDown) < master.Quorum;
}
