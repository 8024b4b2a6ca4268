using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Works out the effect of losing each zone, counting only the processes that are healthy now.</summary>
internal sealed class ZoneHealthCheck
{
    private readonly ObservedCluster _cluster;
    private readonly bool _hasNames;
    private readonly List<(ObservedShard Shard, string Zone, bool ByData, bool BySentinels)> _risks;

    public ZoneHealthCheck(ObservedCluster cluster)
    {
        var nodes = cluster.Shards.SelectMany(shard => shard.Nodes).ToList();
        _cluster = cluster;
        _hasNames = nodes.Exists(node => node.Zone.Length > 0) || cluster.Sentinels.Any(sentinel => sentinel.Process.Zone.Length > 0);
        _risks =
        [
            .. from shard in cluster.Shards
               where shard is { IsWatched: true, IsDetailed: true, IsInUse: true }
               from zone in shard.Nodes.Where(node => node.IsResponding).Select(Of).Union(cluster.VotersOf(shard).Where(voter => voter.IsUp).Select(Of))
               let byData = !shard.Survives(node => Of(node) == zone) || !shard.KeepsMinReplicas(node => Of(node) == zone)
               let bySentinels = LacksSentinels(shard, zone)
               where byData || bySentinels
               select (shard, zone, byData, bySentinels),
        ];
        var (byZone, sentinels, stopped) = (nodes.ToLookup(Of), cluster.Sentinels.ToLookup(Of), _risks.ToLookup(risk => risk.Zone, risk => risk.Shard.Name));
        Zones = [.. nodes.Select(Of).Union(cluster.Sentinels.Select(Of)).Where(name => name.Length > 0).Order(StringComparer.Ordinal)
            .Select(name => new ZoneStatus(
            name, byZone[name].Count(), byZone[name].Count(node => node.State == ProcessState.Down), byZone[name].Count(node => node.IsMaster),
            sentinels[name].Count(), [.. stopped[name]]))];
    }

    public ZoneStatus[] Zones { get; }

    public string Of(ObservedNode node) => Of(node.Zone, node.Address, isHeard: node.Outlook.Info is { Length: > 0 });

    public string Of(ObservedSentinel sentinel) => Of(sentinel.Process.Zone, sentinel.Process.Address, sentinel.IsUp);

    public string Of(ProcessOutlook spare) => Of(spare.Zone, spare.Address, isHeard: true);

    public IEnumerable<HealthFinding> Run()
    {
        if (Zones is [var only] && _risks.Count > 0)
        {
            yield return new("single_zone", ProblemSeverity.Warning, "Everything runs in one zone",
                "To survive its loss, spread data nodes and sentinels over three, and name them in akkakv.zone.")
            { Subject = only.Name };
            yield break;
        }

        // Do not warn that a zone outage would stop a shard if the failure of a single process would already stop it. Another health finding reports that case.
        foreach (var (shard, zone, byData, bySentinels) in _risks)
        {
            if (byData && shard.Master.State == ProcessState.Ok && shard.SurvivesAnyOne() && shard.KeepsMinReplicasWithoutAnyOne())
            {
                yield return new("zone_risk", ProblemSeverity.Degraded, "The loss of one zone would stop a shard",
                    Advise(shard, zone))
                { Shard = shard.Name, Subject = $"{shard.Name} (zone {zone})" };
            }

            if (bySentinels && _cluster.CountSpareVotes(shard) > 0)
            {
                yield return new("sentinel_zone_risk", ProblemSeverity.Degraded, "Too many of the sentinels are in one zone",
                    "Spread them over three zones, and name these in akkakv.zone.")
                { Shard = shard.Name, Subject = zone };
            }
        }
    }

    private string Advise(ObservedShard shard, string zone) =>
        shard.Survives(node => Of(node) == zone) ? "Too few replicas would be left for min-replicas-to-write. Lower it, or add replicas in other zones."
        : _cluster.Newest is { NodesPerShard: > 0 }
            ? "Run equally many data nodes in three zones; the sentinels then repair the placement. akkakv cluster plan SENTINEL shows their next step."
        : "Spread each shard's nodes over three zones.";

    /// <summary>
    /// Whether losing the zone would leave too few sentinels for the shard. If the master is in that zone, enough must remain for a failover. Otherwise a
    /// majority must remain, but only if the master needs a lease.
    /// </summary>
    private bool LacksSentinels(ObservedShard shard, string zone)
    {
        var voters = _cluster.VotersOf(shard);
        return Of(shard.Master) == zone
            ? _cluster.CountSpareVotes(shard, voter => Of(voter) == zone) < 0
            : shard.Master.Info["write_lease"].Length > 0 && voters.Count(voter => voter.IsUp && Of(voter) != zone) <= voters.Count / 2;
    }

    /// <summary>
    /// Returns a process's zone; if none is configured, its host counts as its zone. The exception is a process that has never answered while others do have
    /// zones: it probably has one too, so its zone is left unknown.
    /// </summary>
    private string Of(string zone, string address, bool isHeard) =>
        zone.Length == 0 && (isHeard || !_hasNames) && HostPort.TryParse(address, out var parsed) ? parsed.Host : zone;
}
