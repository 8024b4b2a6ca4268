using AkkaKv.Platform;

namespace AkkaKv.Simulation.Machines;

/// <summary>
/// Simulates the liveness beacons that let one process check whether another is still running. A beacon is visible only to simulated hosts with the same
/// <see cref="MachineClocksAndSpeed.Kernel"/>.
/// </summary>
internal sealed class SimulatedLivenessBeacons : IProcessLivenessBeacons
{
    private readonly List<SimulatedLivenessBeacons> _all;
    private readonly MachineClocksAndSpeed _hardware;
    private readonly ProcessLifetime _life;

    public SimulatedLivenessBeacons(List<SimulatedLivenessBeacons> all, MachineClocksAndSpeed hardware, ProcessLifetime life)
    {
        (_all, _hardware, _life, Own) = (all, hardware, life, $"beacon-{all.Count}");
        all.Add(this);
    }

    public string Own { get; }

    public ProcessLiveness Probe(string name) =>
        _all.Exists(other => other.Own == name && other._hardware.Kernel == _hardware.Kernel && !other._life.IsOver)
            ? ProcessLiveness.Present
            : ProcessLiveness.Absent;
}
