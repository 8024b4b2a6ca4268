using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Failures;

/// <summary>
/// Decides which faults are injected, and when. Faults come in bursts that hit related hosts, because data loss usually takes a combination of faults. Some
/// faults are triggered by an arbitrary log line, because a process logs when its state changes, and those moments are the most vulnerable.
/// </summary>
internal sealed class FaultSchedule
{
    private const int TriesMax = 3;

    private readonly ClusterSimulation _world;
    private readonly SimulationRandom _random;
    private readonly FaultContext _scene;
    private readonly List<SimulatedFault> _kinds;
    private readonly long _periodMaxMs;
    private readonly int _burstMax;
    private readonly double _triggerChance;
    private int _round;
    private int _triggersLeft;
    private bool _isOn;

    /// <param name="world">The simulated cluster that the faults hit.</param>
    /// <param name="random">Draws the faults' kinds, times and targets.</param>
    /// <param name="only">The names of the only faults to inject; null to choose them at random.</param>
    public FaultSchedule(ClusterSimulation world, SimulationRandom random, IReadOnlyList<string>? only = null)
    {
        (_world, _random) = (world, random);

        // Choose only a handful of fault kinds. A simulation injects about twenty faults, so with more kinds each would occur only once.
        var share = random.Pick(0.05, 0.08, 0.14);
        var fitting = Known.Where(kind => kind.Fits(world.Options)).ToList();
        _kinds = [.. fitting.Where(kind => only?.Contains(kind.Name) ?? random.Chance(Math.Max(share, kind.ChanceMin)))];
        if (only is null)
        {
            _kinds.Add(ProcessFaults.All[0]);
        }

        (_periodMaxMs, _burstMax, _triggerChance) = (random.Pick(1_500, 4_000, 8_000), random.Pick(1, 2, 4), random.Pick(0, 0.02, 0.1));
        Budget = new DataLossBudget(world, isReckless: random.Chance(0.3));
        _scene = new FaultContext(world, random, Budget, random.Pick(1_500, 5_000, 12_000)) { OwnFaults = [.. _kinds.Select(kind => kind.Name)] };
        world.Logged += (host, _) => OnLogged(host);
    }

    public static IEnumerable<SimulatedFault> Known =>
    [
        .. ProcessFaults.All, .. ProcessSlowdownFaults.All, .. CorrelatedFaults.All, .. DiskFaults.All, .. FileFaults.All, .. DiskFaultSequence.All,
        .. BacklogOverflowFault.All,
        .. NetworkFaults.All,
        .. ReshardingOperatorActions.All, .. NodeOperatorActions.All, .. WrongClusterDirectoryFault.All, .. LargeMessagePublisher.All,
    ];

    public DataLossBudget Budget { get; }

    /// <summary>The chosen faults' feature names, by which <c>--with</c> selects simulations.</summary>
    public IEnumerable<string> Features => _kinds.Select(kind => kind.Name).Append(Budget.IsReckless ? "reckless" : "cautious");

    public void Begin()
    {
        _isOn = _world.Workload.ChangesRules = true;
        foreach (var kind in _kinds.Where(kind => kind.LastsAllRound && kind.Happen(_scene, PickFocus())))
        {
            _world.Count(kind.Name);
        }

        PlanBurst(++_round);
    }

    /// <summary>Ends all faults.</summary>
    public void Heal()
    {
        _isOn = _world.Workload.ChangesRules = false;
        _world.Trace.Note("world", "is healed");
        _scene.RepairAll();
    }

    /// <summary>Injects one fault, preferably at this host, unless fault injection has ended.</summary>
    public void Strike(SimulatedHost host)
    {
        if (!_isOn || _scene.Pick(_kinds.Where(kind => !kind.LastsAllRound)) is not { } kind)
        {
            return;
        }

        // If the fault cannot be injected on this host, try other hosts. Many faults apply only to one role, and a simulation is too short to skip any.
        for (var tries = 0; tries < TriesMax && !_scene.Cause(kind, host); tries++)
        {
            host = PickFocus();
        }
    }

    public override string ToString() =>
        $"faults: {string.Join(' ', _kinds.Select(kind => kind.Name).Distinct())}; up to {_burstMax} within {_periodMaxMs} ms, {_triggerChance} of log lines";

    private void PlanBurst(int round) => _world.Queue.AfterMs(_random.Between(1, _periodMaxMs), () =>
    {
        if (!_isOn || round != _round)
        {
            return;
        }

        _triggersLeft = 2;
        Burst(PickFocus());
        PlanBurst(round);
    });

    /// <summary>
    /// Injects a burst of faults in quick succession, at one host and mostly at hosts related to it. In half of the bursts, every fault lasts at least until
    /// the last one is injected.
    /// </summary>
    private void Burst(SimulatedHost focus)
    {
        List<long> delaysMs = [0];
        for (var more = _random.Between(0, _burstMax - 1); more > 0; more--)
        {
            delaysMs.Add(delaysMs[^1] + _random.Between(0, _random.Pick(5, 100, 1_500)));
        }

        var overlaps = _random.Chance(0.5);
        foreach (var delayMs in delaysMs)
        {
            _scene.Later(delayMs, () =>
            {
                var host = delayMs == 0 ? focus : PickRelated(focus);
                _scene.Lasting(overlaps ? delaysMs[^1] - delayMs : 0, long.MaxValue, () => Strike(host));
            });
        }
    }

    private SimulatedHost PickRelated(SimulatedHost focus) => _random.Chance(0.75) ? _scene.Pick(_scene.GroupOf(focus))! : PickFocus();

    private SimulatedHost PickFocus() =>
        (_random.Chance(0.45) ? _scene.Pick(_world.Monitoring.Masters) : _random.Chance(0.5) ? _scene.Pick(_world.DataHosts) : null)
        ?? _scene.Pick(_world.Hosts.Where(host => host.IsWanted))!;

    private void OnLogged(SimulatedHost host)
    {
        if (!_isOn || _triggersLeft == 0 || !_random.Chance(_triggerChance))
        {
            return;
        }

        _triggersLeft--;
        _world.Queue.After(_random.Between(0, _random.Pick(100, 5_000, 100_000)), () => Strike(_random.Chance(0.6) ? host : PickFocus()));
    }
}
