using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A test of sentinel-assigned shards whose nodes are in zones. A layout has one word for each shard, and one letter for each member's zone.</summary>
public abstract class ZoneTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    /// <summary>Two test keys whose hash slots lie in different halves of the slot range.</summary>
    private protected static readonly string[] Keys = ["a", "b"];

    /// <summary>The sentinels' log lines about spreading shards over the zones.</summary>
    private protected List<string> Repairs { get; } = [];

    private protected string CurrentLayout =>
        string.Join(' ', World.Monitoring.Masters.Select(master => string.Concat(MembersOf(master).Select(node => node.Zone).Order())).Order());

    /// <summary>Starts a cluster whose sentinels know the zones from the beginning.</summary>
    private protected void StartInZones(string zones, int shards, int nodesPerShard = 3, bool hasQuorum = true)
    {
        string[] size = [$"nodes-per-shard={nodesPerShard}"];
        Start(new()
        {
            Layout = DataNodeLayout.FoundShards,
            Zones = zones,
            Shards = shards,
            NodesPerShard = nodesPerShard,
            HasQuorum = hasQuorum,
            DataTuning = size,
            SentinelTuning = [.. size, "sentinel.replace-after=10s"],
        });
        Await("slots in all shards", () => Ask(Node(1), "CLUSTER", "INFO").Contains($"cluster_size:{shards}\r", StringComparison.Ordinal));
        Assert.All(Keys, key => AwaitReply("OK", Router, "SET", key, "0"));
        World.Logged += (_, line) =>
        {
            if (line.StartsWith(ZoneSpreadCheck.RepairLine, StringComparison.Ordinal))
            {
                Repairs.Add(line);
            }
        };
    }

    /// <summary>
    /// Starts a cluster whose nodes get their zones only after they are assigned to shards, as after an upgrade. <paramref name="layout"/> has one word per
    /// shard and one letter per node, which names that node's zone; the master comes first.
    /// </summary>
    private protected void StartAs(string layout, bool hasQuorum = true)
    {
        var shards = layout.Split(' ');
        StartInZones("", shards.Length, shards[0].Length, hasQuorum);
        foreach (var (node, zone) in World.Monitoring.Masters.SelectMany(MembersOf).Zip(string.Concat(shards)).ToList())
        {
            node.Zone = $"{zone}";

            // A replica that has just got its shard answers LOADING until it has the cluster's settings.
            AwaitReply("OK", node, "CONFIG", "SET", "availability-zone", node.Zone);
        }
    }

    /// <summary>Starts one additional data node in each of the given zones.</summary>
    private protected void Add(string zones)
    {
        foreach (var (node, zone) in World.Hosts.Where(host => host is { HasData: true, IsWanted: false }).Zip(zones).ToList())
        {
            (node.Zone, node.IsWanted) = ($"{zone}", true);
            node.Start();
        }
    }

    /// <summary>Returns a shard's master and its replicas. If the cluster uses a quorum, only replicas that are quorum members are included.</summary>
    private protected IEnumerable<SimulatedHost> MembersOf(SimulatedHost master) =>
        (World.Options.HasQuorum
            ? World.Monitoring.ShardOf(master)
            : World.DataHosts.Where(node => World.Monitoring.InfoOf(node)?.MasterHost == master.Address)).Prepend(master).Distinct();

    private protected void AwaitLayout(string layout) => Await(layout, () => CurrentLayout == layout, timeoutMs: 240_000);

    private protected string Plan() => string.Join('\n', Call(Sentinel, "SENTINEL", "PLAN").Items.Select(line => line.Text));

    /// <summary>Runs a scenario while clients write to all shards. They must get no error and lose no write.</summary>
    private protected void UnderWrites(Action story)
    {
        var clients = Keys.Select(key => new CountingClient(World.Queue, Connect(Router), $"{{{key}}}count") { PauseMs = 100 }).ToList();
        story();
        var counts = clients.ConvertAll(client => client.Count);
        Await("more writes", () => clients.Zip(counts).All(pair => pair.First.Count > pair.Second));
    }
}
