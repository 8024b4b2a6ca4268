using System.Text.RegularExpressions;
using AkkaKv.Node.Health;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Server.Metrics;
using AkkaKv.Slots;
using static AkkaKv.EndToEnd.Tests.Manual.References.GeneratedPage;

namespace AkkaKv.EndToEnd.Tests.Manual.References;

/// <summary>Writes the reference of metrics from what the real exporters make of sample reports, which have every optional part.</summary>
internal static class MetricReference
{
    private static readonly HostPort Address = new("10.0.0.11", 6379);
    private static readonly TlsReport Tls = new([new("server", DateTimeOffset.UnixEpoch, ExpiresSoon: false)], ReloadProblem: null);

    private static readonly string[] InfoWithLabels =
    [
        "quorum_standing:epoch=1",
        "role:slave", "quorum_nodes_present:3/3", "cross_shard_requests:1", "slave0:ip=10.0.0.12,port=6379,state=online,offset=1,lag=0",
        "latency_percentiles_usec_get:p50=1", "lost_links_replica:1", "disk_size_bytes:1", "maxmemory_protected:db 1", "feed_count:1",
        "# Commandstats", "cmdstat_get:calls=1,usec=1,rejected_calls=0,failed_calls=0",
        "# Errorstats", "errorstat_ERR:count=1",
        "# Keyspace", "db0:keys=1,expires=0,avg_ttl=0",
    ];

    public static string Write()
    {
        var page = new GeneratedPage("Metrics", "the exporters in src/AkkaKv.Server/Metrics");
        page.Paragraph("""
            A process serves these metrics at `/metrics` of its [HTTP port](../guides/monitoring.md#the-http-port). Names that begin with `redis_` are those of
            redis_exporter. A metric is left out where it does not apply, such as those of a quorum or of a replica. A sentinel also has those metrics
            of a data node whose fields are in its `INFO`.

            A machine has the metrics of a data node for each of its [shard copies](../guides/machines.md#growing). All but the first have the label `copy`,
            and lack the metrics of the whole process: resident memory, processor time, garbage collections and disk space.
            """);
        HashSet<string> listed = [];
        void Add(string title, string exported)
        {
            page.Heading(title);
            page.Table(["metric", "type", "labels", "meaning"], Describe(exported).Where(row => listed.Add(row[0])));
        }

        Add("All processes", NodeMetrics.Write(new() { Tls = Tls }, databases: 1));
        string info = string.Join("\r\n", InfoMetrics.PlainFields.Select(field => $"{field}:1").Concat(InfoWithLabels));
        Add("Data nodes", NodeMetrics.Write(new() { Data = new(info, 0, 0, 0), Copies = [new(0, "shard1", Data: null)] }, databases: 1));
        Add("Sentinels", NodeMetrics.Write(new() { Sentinel = SampleSentinel() }, databases: 1) + ClusterMetrics.Write(SampleStatus()));
        string router = NodeMetrics.Write(new() { Router = new("shard1", Address, 1, 1, 1, 1, 1) }, databases: 1);
        Add("Routers", router);
        var kinds = Regex.Matches(router, "kind=\"(\\w+)\"").Select(kind => Code(kind.Groups[1].Value));
        page.Paragraph($"[The kinds of errors](router.md#errors-in-the-metrics) are {string.Join(", ", kinds)}.");
        Add("Backups and copies", JobMetrics.Write("akkakv_backup", 0, null, []) + JobMetrics.Write("akkakv_copy", 0, null, []));
        page.Paragraph("`akkakv backup follow` and `akkakv copy` serve these, and the metrics of certificates, at the address of `--metrics`.");
        return page.ToString();
    }

    private static IEnumerable<string[]> Describe(string exported) =>
        Regex.Matches(exported, @"# HELP (\S+) (.*)\n# TYPE \S+ (\w+)\n(.*)").OrderBy(family => family.Groups[1].Value, StringComparer.Ordinal)
            .Select(family => new[]
            {
                Code(family.Groups[1].Value),
                family.Groups[3].Value,
                string.Join(", ", Regex.Matches(family.Groups[4].Value, "(\\w+)=\"").Select(label => Code(label.Groups[1].Value))),
                Regex.Replace(Plain(family.Groups[2].Value.TrimEnd('.')), @"^(\w+) of INFO$", "`$1` of `INFO`"),
            });

    private static SentinelReport SampleSentinel()
    {
        var master = new MasterReport("shard1", "ok", Address, 1, 2, 1, 1, 1, "", [new(Address, true, false, true, 0, 0, 0)], [], []);
        return new("", [master], []) { Slots = SlotMap.Even(["shard1"]) };
    }

    private static ClusterStatus SampleStatus()
    {
        var shard = new ShardStatus("shard1", HealthLevel.Healthy, [], 3, null, null, [], null, null, null, null, null, null);
        return new(HealthLevel.Healthy, "", "", "", 0, [], SizeAndLoadFigures.Unknown, [], [shard], [], [], [], [], [], null)
        {
            Backup = new(),
            Standby = new(),
            Machines = [new(Address.Host, "", ProcessState.Ok, "master", shard.Name, true, false, null, null, null, null)],
        };
    }
}
