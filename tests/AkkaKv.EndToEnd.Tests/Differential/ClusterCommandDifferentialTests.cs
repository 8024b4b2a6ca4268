using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Engine.Cluster;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares the newer cluster commands with a real reference server that owns all hash slots. The key "hello" is in slot 866.</summary>
public sealed class ClusterCommandDifferentialTests
{
    private static readonly string[] Common =
    [
        "MSET hello 1 {hello}2 2", "SET bar 1",
        .. Each(
            "CLUSTER SLOT-STATS",
            "SLOTSRANGE 865 867|ORDERBY key-count|orderby KEY-COUNT LIMIT 3|ORDERBY key-count ASC LIMIT 2|SLOTSRANGE 5 1|SLOTSRANGE a 1|SLOTSRANGE 1 "
                + "16384|SLOTSRANGE 1|SLOTSRANGE 1 2 3"
            + "|other 1|ORDERBY cpu-usec|ORDERBY key-count LIMIT 0|ORDERBY key-count LIMIT x|ORDERBY key-count LIMIT|ORDERBY key-count ASC DESC|ORDERBY "
            + "key-count LIMIT 1 LIMIT 2"),
        "CONFIG SET cluster-slot-stats-enabled no",
    ];

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public Task Replies_are_those_of_Redis() => CompareAsync(
        ReferenceServer.Redis88,
        [
            .. Common, "CONFIG SET cluster-slot-stats-enabled other", "CONFIG SET cluster-slot-stats-enabled net", "GET hello", "SET hello 3",
            "CLUSTER SLOT-STATS ORDERBY network-bytes-in LIMIT 2",
            .. Each("TRIMSLOTS",
                "RANGES 1 1 2|other 1 1 2|RANGES 2 1 2|RANGES x 1 2|RANGES 0 1 2|RANGES 1 2 1|RANGES 1 1 20000|RANGES 2 10 15 11 12|RANGES 1 1 2 3"),
            .. Each("CLUSTER MIGRATION", "IMPORT 1|IMPORT 1 2|IMPORT 1 2 3|IMPORT 6 5|IMPORT x 1|IMPORT 1 9 5 12|other 1|STATUS ALL|STATUS ID x|STATUS "
                + "ID|STATUS x|CANCEL ALL|CANCEL ID x|CANCEL ALL x"),
            "CLUSTER REPLICATE a b",
        ]);

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public Task Replies_are_those_of_Valkey() => CompareAsync(
        ReferenceServer.Valkey,
        [
            .. Common,
            .. Each(
                "CLUSTERSCAN",
                "0 SLOT 16384|0 SLOT x|0 SLOT 1 SLOT 2|0 COUNT 0|0 COUNT x|0 TYPE other|0 other|0 COUNT|x|x other|0-{hello}-x|0-{hello}-0 SLOT 5|0-{bar}-0 "
                    + "SLOT 5061|0-{bar}-0 SLOT 5061 TYPE list"
                + "|0-{hello}-0 SLOT 866 MATCH *2|other-{foo}-55 SLOT 12182"),
            .. Each("CLUSTER SETSLOT 1 STABLE", "TIMEOUT 5|TIMEOUT -1|TIMEOUT x|TIMEOUT|TIMEOUT 1 TIMEOUT 2"),
            .. Each("CLUSTER FLUSHSLOT", "x|16384|1 other|1 SYNC x|7|866"), "DBSIZE", "CLUSTER FLUSHSLOT 5061 ASYNC", "DBSIZE", "CLUSTER REPLICATE NO ONE",
        ]);

    private static IEnumerable<string> Each(string command, string arguments) => arguments.Split('|').Select(rest => $"{command} {rest}");

    private static async Task CompareAsync(ReferenceServer peer, string[] requests)
    {
        using ReferenceRedisServer real = new(peer, "--cluster-enabled", "yes", "--cluster-port", $"{FreePorts.One()}");
        using RawConnection connection = real.Connect();
        connection.Ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        using TestNode node = new();
        ShardNode self = new("127.0.0.1", 7001);
        node.Engine.Cluster = new ClusterState("a", self) { IsAssignedBySentinels = true };
        node.Engine.Slots.Learn(ClusterView.Unknown.With(SlotMap.Even(["a"])).With(new Shard("a", 0, self, [])), node.NowMs);
        await Eventually.TrueAsync(
            "the cluster serves", () => Task.FromResult(connection.Ask("CLUSTER", "INFO").Text.Contains("cluster_state:ok", StringComparison.Ordinal)));

        List<string> wrong = [];
        foreach (string line in (string[])[.. requests, "HELLO 3", "CLUSTER SLOT-STATS SLOTSRANGE 1 2"])
        {
            (string theirs, string ours) = (connection.Ask(line.Split(' ')).ToString(), node.Line(line));
            if (theirs != ours && line != "HELLO 3")
            {
                wrong.Add($"{line}: {theirs} is {ours} here");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }
}
