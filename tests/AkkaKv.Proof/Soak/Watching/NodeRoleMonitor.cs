using System.Globalization;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Soak.Topology;

namespace AkkaKv.Proof.Soak.Watching;

/// <summary>Polls the roles of all data nodes several times a second, and records the master terms.</summary>
internal sealed class NodeRoleMonitor(SoakTestCluster topology, RunClock clock, SoakEventLog timeline)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly ObservedMasterTermLog _log = new(topology.DataNodes.Count());
    private long _calmAtUs = -1;
    private string _shown = "";

    /// <summary>The data node most recently observed as the stable master. Before the first observation, the node that was started as master.</summary>
    public NodeProcess Master
    {
        get
        {
            lock (_gate)
            {
                return _log.Terms.Count == 0 ? topology.DataNodes.First() : topology.DataNodes.First(node => node.Name == _log.Terms[^1].Master);
            }
        }
    }

    /// <summary>When the topology was last seen stable, in microseconds of the run's clock; negative for never.</summary>
    public long CalmAtUs => Interlocked.Read(ref _calmAtUs);

    /// <summary>The periods observed so far in which one node was the master.</summary>
    public IReadOnlyList<ObservedMasterTerm> Terms()
    {
        lock (_gate)
        {
            return [.. _log.Terms];
        }
    }

    /// <summary>The time windows of all failovers observed so far.</summary>
    public IReadOnlyList<FailoverWindow> Disturbances()
    {
        lock (_gate)
        {
            return _log.Disturbances();
        }
    }

    /// <summary>Polls the data nodes until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            long atUs = clock.NowUs;
            NodeInfoSample?[] answers = await Task.WhenAll(topology.DataNodes.Select(AskAsync));
            var sample = new TopologySample(atUs, [.. answers.OfType<NodeInfoSample>()]);
            bool isCalm;
            lock (_gate)
            {
                isCalm = _log.Add(sample);
            }

            if (isCalm)
            {
                Interlocked.Exchange(ref _calmAtUs, _log.CalmAtUs);
            }

            Show(sample, isCalm);
            await Task.Delay(Period, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Show(TopologySample sample, bool isCalm)
    {
        string[] masters = [.. sample.Nodes.Where(node => node.IsMaster).Select(node => node.Name)];
        string[] silent = [.. topology.DataNodes.Select(node => node.Name).Except(sample.Nodes.Select(node => node.Name))];
        string text = $"master: {(masters.Length == 0 ? "none" : string.Join(" and ", masters))}"
            + (silent.Length > 0 ? $"; silent: {string.Join(", ", silent)}" : isCalm ? "; all in step" : "");
        if (text == _shown)
        {
            return;
        }

        _shown = text;
        timeline.Note(text);
    }

    private static async Task<NodeInfoSample?> AskAsync(NodeProcess node)
    {
        if (node.Id == 0 || await InfoFieldsReader.AskAsync(node.Port) is not { } fields)
        {
            return null;
        }

        return new NodeInfoSample(
            node.Name,
            fields.GetValueOrDefault("role") == "master",
            fields.GetValueOrDefault("master_link_status") == "up",
            (int)Number("master_port"),
            fields.GetValueOrDefault("master_replid", ""),
            fields.GetValueOrDefault("run_id", ""),
            Number("master_repl_offset"));

        long Number(string name) => long.TryParse(fields.GetValueOrDefault(name), CultureInfo.InvariantCulture, out long value) ? value : 0;
    }
}
