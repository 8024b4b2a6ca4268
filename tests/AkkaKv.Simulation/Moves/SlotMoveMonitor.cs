using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Tracks each slot move by polling its source node, once that node has logged the move's start. Fault injectors use the tracked state to time their faults,
/// and checkers use it to verify the moves.
/// </summary>
internal sealed class SlotMoveMonitor
{
    private const long PeriodMinMs = 25;
    private const long PeriodMaxMs = 500;
    private const long TimeoutMs = 1_000;

    private static readonly string[] AskForMoves = ["CLUSTER", "GETSLOTMIGRATIONS"];
    private static readonly string[] AskForNodes = ["CLUSTER", "NODES"];

    private readonly ClusterSimulation _world;
    private readonly List<ObservedSlotMove> _active = [];
    private readonly HashSet<string> _seen = [];
    private readonly Dictionary<string, SimulatedHost> _hostsById = [];

    /// <summary>The source nodes of slot moves that are being polled, each with the time at which it last began a move or reported a new state.</summary>
    private readonly Dictionary<SimulatedHost, long> _changedAtMs = [];

    public SlotMoveMonitor(ClusterSimulation world)
    {
        _world = world;
        world.Logged += OnLogged;
        world.Ended += host => _active.RemoveAll(move => move.Source == host);
    }

    /// <summary>Raised when a source node reports the status of a slot move.</summary>
    public event Action<ObservedSlotMove>? Reported;

    /// <summary>Raised when a source node reports that a slot move has entered a new state.</summary>
    public event Action<ObservedSlotMove>? Entered;

    /// <summary>The slot moves that have not finished, and that their source node still reports.</summary>
    public IReadOnlyList<ObservedSlotMove> Active => _active;

    /// <summary>A field of one element of the reply to GETSLOTMIGRATIONS.</summary>
    public static RespValue Field(RespValue report, string name) => report.Items.Chunk(2).First(pair => pair[0].Text == name)[1];

    private void OnLogged(SimulatedHost host, string line)
    {
        if (!line.EndsWith(" begin to move", StringComparison.Ordinal))
        {
            return;
        }

        if (!_changedAtMs.ContainsKey(host))
        {
            _world.Queue.After(0, () => Poll(host, _world.Cli.Connect(host, SimulatedClusterTopology.DataPort)));
        }

        _changedAtMs[host] = _world.Queue.NowMs;
    }

    private void Poll(SimulatedHost source, SimulatedRespClient link)
    {
        var (askedAtMs, process) = (_world.Queue.NowMs, source.Process);
        var needsNodes = !_world.Options.HasQuorum || !_active.Exists(move => move.Source == source && move.Target is not null);
        link.Send(needsNodes ? [AskForNodes, AskForMoves] : [AskForMoves], TimeoutMs, (replies, _) =>
        {
            if (replies[^1] is { } reports && source.Process == process)
            {
                Take(source, reports.Items, ClusterNodesLine.Read(needsNodes ? replies[0] : null), askedAtMs);
            }

            var isSettled = replies[^1] is not null && _changedAtMs[source] < askedAtMs && !_active.Exists(move => move.Source == source);
            if (isSettled || source.Process is null)
            {
                link.Close();
                _changedAtMs.Remove(source);
                return;
            }

            // A slot move that is stuck is polled less often.
            _world.Queue.AfterMs(Math.Clamp((_world.Queue.NowMs - _changedAtMs[source]) / 20, PeriodMinMs, PeriodMaxMs), () => Poll(source, link));
        });
    }

    private void Take(SimulatedHost source, IReadOnlyList<RespValue> reports, List<ClusterNodesLine> nodes, long askedAtMs)
    {
        foreach (var node in nodes)
        {
            if (_world.Hosts.FirstOrDefault(host => host.Plan.DataAddress == node.Address) is { } host)
            {
                _hostsById[node.Id] = host;
            }
        }

        var byId = reports.Reverse().Select(report => (Id: Field(report, "name").Text, Report: report)).ToList();
        _active.RemoveAll(move => move.Source == source && !byId.Exists(listed => listed.Id == move.Id));

        // Stop processing the slot move reports if the source node's process has ended or restarted. One report may trigger a fault that kills the source,
        // which makes its remaining reports obsolete.
        var process = source.Process;
        foreach (var (id, report) in byId.TakeWhile(_ => source.Process == process))
        {
            if (_seen.Add(id))
            {
                _active.Add(new ObservedSlotMove(id, source, ClusterNodesLine.ReadRanges(Field(report, "slot_ranges").Text.Split(' '))));
            }

            if (_active.Find(move => move.Id == id) is { } move)
            {
                Update(move, report, nodes, askedAtMs);
            }
        }
    }

    private void Update(ObservedSlotMove move, RespValue report, List<ClusterNodesLine> nodes, long askedAtMs)
    {
        var (before, targetId) = (move.State, Field(report, "target_node").Text);
        (move.State, move.Message, move.KeysSent) = (Field(report, "state").Text, Field(report, "message").Text, Field(report, "keys_sent").Integer);
        move.BytesLeft = Field(report, "remaining_repl_size").Integer;
        (move.Target, move.HasTargetReplica, move.AskedAtMs) = (_hostsById.GetValueOrDefault(targetId),
            nodes.Exists(node => node.MasterId == targetId && !node.IsDown), askedAtMs);
        if (move.IsOver)
        {
            _active.Remove(move);
        }

        Reported?.Invoke(move);
        if (move.State == before)
        {
            return;
        }

        _changedAtMs[move.Source] = _world.Queue.NowMs;
        _world.Trace.Note("operator", $"sees {move}");
        if (move.IsOver)
        {
            _world.Count($"moves that ended as '{move.State}'");
        }

        Entered?.Invoke(move);
    }
}
