using System.Globalization;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// A simulated client that retries each message with XADD IDMP until it is acknowledged, and later resends some anyway. The stream must contain each message
/// exactly once, under the entry id that every reply gave.
/// </summary>
internal sealed class IdempotentProducer(WorkloadContext context, SimulationRandom random) : IVerifiableWorkloadKeys
{
    /// <summary>
    /// The number of messages sent under one producer name. It is below the default <c>stream-idmp-maxsize</c>, so the stream never has to evict an idempotency
    /// id.
    /// </summary>
    private const int MessagesPerName = 50;

    /// <summary>How long a message may be resent: safely below the default of <c>stream-idmp-duration</c>, after which it could be added again.</summary>
    private const long RememberedMs = 90_000;
    private const int RepeatDistanceMax = 20;

    private readonly string _key = context.NewTag() + ":messages";
    private readonly SimulatedRedisClient _client = new(context, random, "idempotent");

    /// <summary>For each message, the results of its finished XADD attempts.</summary>
    private readonly List<List<RequestResult>> _messages = [[]];

    public IReadOnlyList<string> Keys => [_key];

    public IEnumerable<WorkloadRequest> FinalReads => [WorkloadRequest.Read("XRANGE", _key, "-", "+")];

    public void Start(long meanPauseMs)
    {
        context.Checked.Add(this);
        context.Repeat(random, meanPauseMs, Send);
    }

    public void CheckFinal(RequestResult answer)
    {
        if (context.Target.MayEvict(hasExpiry: false))
        {
            return;
        }

        var entries = answer.Result.Items.ToLookup(entry => entry[1][1].Text, entry => entry[0].Text);
        foreach (var (number, attempts) in _messages.Index())
        {
            if (attempts.Count == 0 || context.MayHaveLostSince(attempts[0].SentMs))
            {
                continue;
            }

            var ids = entries[$"m{number}"].ToList();
            if (attempts.Find(attempt => attempt.Outcome == RequestOutcome.Executed && !ids.Contains(attempt.Result.Text)) is { } lost)
            {
                throw Violation($"{lost}, but the stream has no such entry");
            }

            if (ids.Zip(ids.Skip(1)).Any(pair => TimeOf(pair.Second) - TimeOf(pair.First) < RememberedMs - context.ClockMarginMs))
            {
                throw Violation($"one message has the entries {string.Join(", ", ids)}: {string.Join("; ", attempts.TakeLast(5))}");
            }
        }
    }

    private static long TimeOf(string id) => long.Parse(id.Split('-')[0], CultureInfo.InvariantCulture);

    private void Send(Action next)
    {
        // Also resend some acknowledged messages, because faults rarely hit between a command's execution and its reply, so real duplicates would be rare.
        var newest = _messages.Count - 1;
        var number = random.Chance(0.3) ? (int)random.Between(Math.Max(0, newest - RepeatDistanceMax), newest) : newest;
        _client.Send(WorkloadRequest.Write("XADD", _key, "IDMP", $"p{number / MessagesPerName}", $"m{number}", "*", "message", $"m{number}"), answer =>
        {
            _messages[number].Add(answer);
            if (number == newest && answer.Outcome == RequestOutcome.Executed)
            {
                _messages.Add([]);
            }

            next();
        });
    }

    private InvariantViolation Violation(string problem) => new("idempotence", $"{_key}: {problem}");
}
