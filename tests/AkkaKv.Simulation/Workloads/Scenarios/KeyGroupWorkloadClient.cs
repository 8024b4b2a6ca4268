using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads.Reference;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// A simulated client that works on one group of keys for a while and then moves on to a new group. The finished groups are verified at the end of the
/// simulation.
/// </summary>
internal sealed class KeyGroupWorkloadClient(
    WorkloadContext context, ReferenceEngine reference, SimulationRandom random, string role, params KeyGroupWritePattern[] shapes)
{
    private const int PipelineLengthMax = 3;

    /// <summary>
    /// The maximum number of requests per group of keys in simulations that may lose writes. Any subsequence of the writes may then survive, so the history to
    /// verify must be short.
    /// </summary>
    private const int LossyGroupLengthMax = 20;

    private readonly SimulatedRedisClient _client = new(context, random, role);
    private readonly List<SingleClientKeyGroup> _earlier = [];
    private KeyGroupWritePattern _shape = shapes[0];
    private SingleClientKeyGroup? _group;
    private int _groupLength;
    private int _writes;

    /// <summary>Raised just before the client sends a write.</summary>
    public event Action<WorkloadRequest>? Writing;

    /// <summary>Raised when a write is acknowledged with a reply that is not an error.</summary>
    public event Action? Wrote;

    /// <summary>The most requests that the client sends to one group of keys.</summary>
    public int GroupLengthMax { get; init; } = 120;

    /// <summary>The client stops after working on this many groups of keys.</summary>
    public int GroupsMax { get; init; } = int.MaxValue;

    public double ReadShare { get; init; } = 0.35;

    /// <summary>The fraction of the simulated client's operations that go back and read a group of keys that it no longer writes to.</summary>
    public double RevisitShare { get; init; } = 0.05;

    public void Start(long meanPauseMs) => context.Repeat(random, meanPauseMs, Turn);

    private void Turn(Action next)
    {
        if (_earlier.Count > 0 && random.Chance(RevisitShare))
        {
            var earlier = _earlier[(int)random.Between(0, _earlier.Count - 1)];
            Send(earlier, [DrawRead(earlier)], next);
            return;
        }
        var group = _group is { IsRetired: false } && _group.Length < _groupLength ? _group : null;
        if (group is null && _group is not null && _earlier.Count + 1 >= GroupsMax)
        {
            next();
            return;
        }
        group ??= BeginGroup();
        var count = _writes > 0 && random.Chance(context.Options.PipelineShare) ? random.Between(2, PipelineLengthMax) : 1;
        WorkloadRequest[] requests =
            [.. Enumerable.Range(0, (int)count).Select(_ => _writes > 0 && random.Chance(ReadShare) ? DrawRead(group) : DrawWrite(group))];
        Send(group, _shape.DeclaresKeys ? requests : Array.FindAll(requests, request => request.IsWrite == requests[0].IsWrite), next);
    }

    private SingleClientKeyGroup BeginGroup()
    {
        if (_group is not null)
        {
            _earlier.Add(_group);
        }

        _shape = random.Pick<KeyGroupWritePattern>(shapes);
        var lengthMax = context.Target.KeepsAcknowledgedWrites ? GroupLengthMax : Math.Min(GroupLengthMax, LossyGroupLengthMax);
        (_groupLength, _writes) = ((int)random.Between((lengthMax + 2) / 3, lengthMax), 0);
        var keys = _shape.NewKeys(context);
        return _group = new SingleClientKeyGroup(context, reference, keys, keys.SelectMany(KeyGroupWritePattern.ReadsOf));
    }

    private WorkloadRequest DrawRead(SingleClientKeyGroup group)
    {
        var reads = KeyGroupWritePattern.ReadsOf(group.Keys[(int)random.Between(0, group.Keys.Count - 1)]);
        return random.Chance(0.6) ? reads[0] : random.Pick<WorkloadRequest>(reads);
    }

    private WorkloadRequest DrawWrite(SingleClientKeyGroup group)
    {
        var write = _shape.Write(new RandomWriteContext(context, random, group.Keys, _writes));
        Writing?.Invoke(write);
        return write;
    }

    private void Send(SingleClientKeyGroup group, WorkloadRequest[] requests, Action next) => _client.Send(requests, answers =>
    {
        _writes += answers.Count(answer => answer.Request.IsWrite && answer.Outcome != RequestOutcome.Refused);
        group.Check(answers);
        foreach (var _ in answers.Where(answer => answer is { Request.IsWrite: true, Outcome: RequestOutcome.Executed, Reply.IsError: false }))
        {
            Wrote?.Invoke();
        }

        next();
    });
}
