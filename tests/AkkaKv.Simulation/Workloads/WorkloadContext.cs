using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>State shared by all clients of a simulation.</summary>
internal sealed class WorkloadContext(
    WorkloadOptions options, WorkloadClusterDescription target, IClientNetwork network, EventQueue queue, SimulationTrace trace)
{
    /// <summary>The prefix of all workload keys. Other keys are not checked.</summary>
    public const string KeyPrefix = "{w";

    private const long DayMs = 24 * 3600 * 1000;

    /// <summary>
    /// How long a request may still be executed after its client has given up on it: a router may queue it for up to 5 s, and a connection may stall for
    /// another 5 s.
    /// </summary>
    private const long LateMaxMs = 10_000;

    private long _lossAllowedUntilMs = -1;
    private long _lastNumber;
    private int _turnsRunning;

    public WorkloadOptions Options { get; } = options;

    public WorkloadClusterDescription Target { get; } = target;

    public EventQueue Queue { get; } = queue;

    public SimulationTrace Trace { get; } = trace;

    /// <summary>All sets of keys that are verified at the end of the simulation.</summary>
    public List<IVerifiableWorkloadKeys> Checked { get; } = [];

    public UnknownOutcomeChecker Outcomes => field ??= new UnknownOutcomeChecker(this);

    public bool IsStopped { get; set; }

    /// <summary>Whether the operator may begin a change of the placement rules. Each moves slots, so a cluster would otherwise never come to rest.</summary>
    public bool ChangesRules { get; set; }

    public bool IsIdle => _turnsRunning == 0;

    public long Acknowledged { get; private set; }

    public long Unknown { get; private set; }

    public long LastAcknowledgedMs { get; private set; }

    /// <summary>The simulation time by which all short TTLs have ended at every node.</summary>
    public long ExpiriesEndMs { get; private set; }

    /// <summary>
    /// The largest possible difference between two nodes' views of an expiry time, in milliseconds: their clock skew plus a margin for rounding.
    /// </summary>
    public long ClockMarginMs => (2 * Target.SkewMaxMs) + 5;

    public long NextNumber() => ++_lastNumber;

    /// <summary>A hash tag that no other key has.</summary>
    public string NewTag() => $"{KeyPrefix}{NextNumber()}}}";

    /// <summary>Returns a unique expiry time, as Unix time, that no simulation reaches.</summary>
    public string NewDistantDeadline() => $"{Target.UnixStartMs + (30 * DayMs) + NextNumber()}";

    public SimulatedRespClient NewLink((string Host, int Port) address) => new(network, Queue, address.Host, address.Port);

    public void AllowLoss() => _lossAllowedUntilMs = long.MaxValue;

    public void EndLoss() => _lossAllowedUntilMs = Math.Min(_lossAllowedUntilMs, Queue.NowMs);

    /// <summary>Whether the simulation allows writes made at or after the given simulation time to have been lost by now.</summary>
    public bool MayHaveLostSince(long timeMs) => !Target.KeepsAcknowledgedWrites || timeMs <= _lossAllowedUntilMs;

    public void NoteShortTtl(RequestResult write, long ttlMs) =>
        ExpiriesEndMs = Math.Max(ExpiriesEndMs, Queue.NowMs + (write.Outcome == RequestOutcome.Unknown ? LateMaxMs : 0) + ttlMs + ClockMarginMs);

    public void Count(RequestResult answer)
    {
        Outcomes.Check(answer);
        if (answer is { Request.IsWrite: true, Outcome: RequestOutcome.Executed })
        {
            (Acknowledged, LastAcknowledgedMs) = (Acknowledged + 1, answer.EndedMs);
        }
        else if (answer is { Request.IsWrite: true, Outcome: RequestOutcome.Unknown })
        {
            Unknown++;
        }
    }

    /// <summary>Repeats a client step until the workload stops. Each step calls its callback argument when it is done.</summary>
    public void Repeat(Func<long> pauseMs, Action<Action> turn) => Queue.AfterMs(pauseMs(), () =>
    {
        if (IsStopped)
        {
            return;
        }

        _turnsRunning++;
        turn(() =>
        {
            _turnsRunning--;
            Repeat(pauseMs, turn);
        });
    });

    /// <summary>Repeats a simulated client's action in bursts, so that faults often hit while a request is in flight.</summary>
    public void Repeat(SimulationRandom random, long meanPauseMs, Action<Action> turn) =>
        Repeat(() => random.Chance(0.5) ? random.Between(0, 2) : random.Between(1, 4 * meanPauseMs), turn);
}
