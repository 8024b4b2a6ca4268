using System.Globalization;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// A counter that several clients read and increment, by INCR or by WATCH and EXEC. Checks that no two increments return the same value, and that a later
/// request never sees a smaller value.
/// </summary>
internal sealed class SharedCounter(WorkloadContext context, SimulationRandom random) : IVerifiableWorkloadKeys
{
    private const int Clients = 3;

    private readonly string _key = context.NewTag() + ":counter";
    private readonly Dictionary<long, RequestResult> _increments = [];

    /// <summary>The highest counter value that a client has seen and that no permitted data loss can have undone.</summary>
    private ObservedCounterValue? _highest;

    /// <summary>The highest value that the counter can have: the number of increments that were sent and not refused.</summary>
    private long _valueMax;

    public IReadOnlyList<string> Keys => [_key];

    public IEnumerable<WorkloadRequest> FinalReads => [Read];

    private WorkloadRequest Read => WorkloadRequest.Read("GET", _key);

    public void Start(long meanPauseMs)
    {
        context.Checked.Add(this);
        for (var index = 0; index < Clients; index++)
        {
            var client = new SimulatedRedisClient(context, random, "counter");
            context.Repeat(random, meanPauseMs * Clients, next => Turn(client, next));
        }
    }

    public void CheckFinal(RequestResult answer) => Check(answer, ValueOf(answer), _highest);

    private void Turn(SimulatedRedisClient client, Action next)
    {
        var (floor, roll) = (_highest, random.Between(0, 9));
        if (roll < 5)
        {
            Increment(client, WorkloadRequest.Write("INCR", _key), ValueOf, next);
            return;
        }
        client.Send(roll < 8 ? [Read] : [WorkloadRequest.Read("WATCH", _key), Read], answers =>
        {
            var read = answers[^1];
            if (read.Outcome == RequestOutcome.Executed)
            {
                Check(read, ValueOf(read), floor);
            }

            if (answers is [{ Outcome: RequestOutcome.Executed, Result.Text: "OK" }, { Outcome: RequestOutcome.Executed }] && client.IsConnected)
            {
                var value = ValueOf(read) + 1;
                Increment(client, WorkloadRequest.Transaction(["SET", _key, $"{value}"]) with { FollowsWatch = true }, _ => value, next);
                return;
            }

            // Disconnect to clear the unused WATCH, which could otherwise abort a later transaction.
            if (answers.Length > 1)
            {
                client.Disconnect();
            }

            next();
        });
    }

    private void Increment(SimulatedRedisClient client, WorkloadRequest request, Func<RequestResult, long> valueOf, Action next)
    {
        var floor = _highest;
        _valueMax++;
        client.Send(request, answer =>
        {
            if (answer.Outcome == RequestOutcome.Refused)
            {
                _valueMax--;
            }
            else if (answer is { Outcome: RequestOutcome.Executed, Result.IsNull: false })
            {
                Check(answer, valueOf(answer), floor);
            }

            next();
        });
    }

    private void Check(RequestResult answer, long value, ObservedCounterValue? floor)
    {
        if (value > _valueMax)
        {
            throw Violation($"{answer}, but only {_valueMax} increments can have been executed");
        }

        if (!IsDurable(answer))
        {
            return;
        }

        if (floor is not null && IsDurable(floor.Answer) && value < floor.Value + (answer.Request.IsWrite ? 1 : 0))
        {
            throw Violation($"{answer}, but the counter was {floor.Value} before this was sent: {floor.Answer}");
        }

        if (answer.Request.IsWrite && _increments.TryGetValue(value, out var other) && IsDurable(other))
        {
            throw Violation($"{answer}, but another increment has made {value}, too: {other}");
        }

        if (answer.Request.IsWrite)
        {
            _increments[value] = answer;
        }

        if (_highest is null || value > _highest.Value || !IsDurable(_highest.Answer))
        {
            _highest = new ObservedCounterValue(value, answer);
        }
    }

    private bool IsDurable(RequestResult answer) => !context.MayHaveLostSince(answer.SentMs) && !context.Target.MayEvict(hasExpiry: false);

    private long ValueOf(RequestResult answer) =>
        answer.Result.IsNull ? 0 : long.TryParse(answer.Result.Text, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw Violation($"{answer}, which is not a number");

    private InvariantViolation Violation(string problem) => new("counter", $"{_key}: {problem}");

    private sealed record ObservedCounterValue(long Value, RequestResult Answer);
}
