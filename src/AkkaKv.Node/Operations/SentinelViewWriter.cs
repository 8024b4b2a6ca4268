using System.Text.Json.Nodes;
using AkkaKv.Cluster;

namespace AkkaKv.Node.Operations;

/// <summary>Writes one sentinel's view as the JSON of <c>/topology</c>.</summary>
internal static class SentinelViewWriter
{
    /// <summary>The maximum number of failovers that <c>/topology</c> lists for each master.</summary>
    private const int FailoversMax = 10;

    /// <summary>Serialises a sentinel's view of the cluster as JSON.</summary>
    public static SentinelViewResponse Write(SentinelOutlook sentinel) => new(new JsonObject
    {
        ["masters"] = ArrayOf(sentinel.Masters, Describe),
        ["events"] = ArrayOf(sentinel.Events, happened => new() { ["at"] = happened.AtUnixMs, ["name"] = happened.Name, ["text"] = happened.Text }),
    }.ToJsonString());

    private static JsonObject Describe(MasterOutlook master)
    {
        var json = new JsonObject
        {
            ["name"] = master.Name,
            ["slots"] = master.Slots,
            ["status"] = master.Status,
            ["address"] = master.Address,
            ["epoch"] = master.Epoch,
            ["quorum"] = master.Quorum,
            ["quorumProblem"] = master.QuorumProblem,
            ["dataNodesCounting"] = master.DataNodesCounting,
            ["nodes"] = ArrayOf(master.Nodes, node => new()
            {
                ["address"] = node.Address,
                ["isMaster"] = node.IsMaster,
                ["state"] = node.State,
                ["offset"] = node.Offset,
            }),
            ["sentinels"] = ArrayOf(master.Sentinels, sentinel => new()
            {
                ["address"] = sentinel.Address,
                ["isDown"] = sentinel.IsDown,
                ["seesMasterDown"] = sentinel.SeesMasterDown,
            }),
            ["failovers"] = ArrayOf(master.Failovers.Take(FailoversMax), Describe),
        };
        if (master.Slots is null)
        {
            json.Remove("slots");
        }

        return json;
    }

    private static JsonObject Describe(FailoverOutlook failover) => new()
    {
        ["epoch"] = failover.Epoch,
        ["from"] = failover.From,
        ["to"] = failover.To,
        ["isManual"] = failover.IsManual,
        ["outcome"] = failover.Outcome,
        ["at"] = failover.AtUnixMs,
        ["steps"] = ArrayOf(failover.Steps, step => new() { ["name"] = step.Name, ["ms"] = step.Ms }),
    };

    private static JsonArray ArrayOf<T>(IEnumerable<T> items, Func<T, JsonObject> describe) => new([.. items.Select(describe)]);
}
