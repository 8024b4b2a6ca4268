using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// A workload that uses a list as a job queue, with several producers and blocking consumers. It checks that no job is delivered twice, and that a job is lost
/// only through a pop that got no reply.
/// </summary>
internal sealed class ListQueueScenario(WorkloadContext context, SimulationRandom random) : IVerifiableWorkloadKeys
{
    public const string ProtectedPrefix = "jobs:";

    private const int Producers = 2;
    private const int Consumers = 2;

    private readonly string _key = (context.Options.HasProtectedQueue ? ProtectedPrefix : "") + context.NewTag() + ":queue";

    /// <summary>The result of the request that pushed each job, by job name; null while the request is in flight.</summary>
    private readonly Dictionary<string, RequestResult?> _pushes = [];
    private readonly Dictionary<string, RequestResult> _deliveries = [];
    private readonly Dictionary<string, long> _sentMs = [];
    private int _unknownPops;

    public IReadOnlyList<string> Keys => [_key];

    public IEnumerable<WorkloadRequest> FinalReads => [WorkloadRequest.Read("LRANGE", _key, "0", "-1")];

    public void Start(long meanPauseMs)
    {
        context.Checked.Add(this);
        for (var index = 0; index < Producers; index++)
        {
            var producer = new SimulatedRedisClient(context, random, "producer");
            context.Repeat(random, meanPauseMs * (Producers + Consumers), next => Push(producer, next));
        }
        for (var index = 0; index < Consumers; index++)
        {
            var consumer = new SimulatedRedisClient(context, random, "consumer") { ExtraTimeoutMs = random.Pick(1000, 3000) };
            context.Repeat(random, meanPauseMs * Consumers * random.Pick(1, 3), next => Pop(consumer, next));
        }
    }

    public void CheckFinal(RequestResult answer)
    {
        foreach (var job in answer.Result.Items)
        {
            Deliver(job.Text, answer);
        }

        if (context.Target.MayEvict(hasExpiry: false) && !context.Options.HasProtectedQueue)
        {
            return;
        }

        var lost = _pushes.Where(push => push.Value is { Outcome: RequestOutcome.Executed } pushed && !context.MayHaveLostSince(pushed.SentMs)
            && !_deliveries.ContainsKey(push.Key)).ToList();
        if (lost.Count > _unknownPops)
        {
            throw Violation($"{lost.Count} acknowledged jobs were neither delivered nor are they in the list, but only {_unknownPops} pops had an unknown "
                + $"outcome: {string.Join("; ", lost.Take(5).Select(push => push.Value))}");
        }
    }

    private void Push(SimulatedRedisClient producer, Action next)
    {
        var job = $"job{context.NextNumber()}";
        (_pushes[job], _sentMs[job]) = (null, context.Queue.NowMs);
        producer.Send(WorkloadRequest.Write("RPUSH", _key, job), answer =>
        {
            _pushes[job] = answer;
            if (answer.Outcome == RequestOutcome.Executed && answer.Result.Integer < 1)
            {
                throw Violation($"{answer}, but the list has at least this job");
            }

            if (answer.Outcome == RequestOutcome.Refused && _deliveries.TryGetValue(job, out var delivery))
            {
                throw Violation($"{answer}, but the job was delivered: {delivery}");
            }

            next();
        });
    }

    private void Pop(SimulatedRedisClient consumer, Action next) =>
        consumer.Send(WorkloadRequest.Write("BLPOP", _key, $"{consumer.ExtraTimeoutMs / 1000}"), answer =>
    {
        if (answer.Outcome == RequestOutcome.Unknown)
        {
            _unknownPops++;
        }
        else if (answer.Outcome == RequestOutcome.Executed && !answer.Result.IsNull)
        {
            Deliver(answer.Result.Items is [_, var job] ? job.Text : "", answer);
        }

        next();
    });

    private void Deliver(string job, RequestResult answer)
    {
        if (!_pushes.TryGetValue(job, out var push) || push is { Outcome: RequestOutcome.Refused })
        {
            throw Violation($"{answer}, but the push of '{job}' was not executed: {push?.ToString() ?? "nobody sent it"}");
        }

        // A job may be delivered again only if the cluster may have lost writes, which can undo a pop. Even then, it must not appear twice in one reply.
        if (_deliveries.TryGetValue(job, out var earlier) && (ReferenceEquals(earlier, answer) || !context.MayHaveLostSince(_sentMs[job])))
        {
            throw Violation($"{answer}, but '{job}' was delivered before: {earlier}");
        }

        _deliveries[job] = answer;
    }

    private InvariantViolation Violation(string problem) => new("queue", $"{_key}: {problem}");
}
