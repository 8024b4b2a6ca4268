using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Simulates several clients competing for a lock with SET NX PX, and checks that no two of them are ever certain to hold it at the same time.
/// </summary>
internal sealed class SharedLock(WorkloadContext context, SimulationRandom random) : IVerifiableWorkloadKeys
{
    private const int Contenders = 3;
    private const string Release = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

    private readonly string _key = context.NewTag() + ":lock";
    private readonly long _ttlMs = random.Pick(1000, 3000, 6000) + context.ClockMarginMs;

    /// <summary>The last successful lock request whose lock had not expired when the reply arrived. It is cleared when the holder sends the release.</summary>
    private RequestResult? _holder;

    public IReadOnlyList<string> Keys => [_key];

    public IEnumerable<WorkloadRequest> FinalReads => [WorkloadRequest.Read("PTTL", _key)];

    public void Start(long meanPauseMs)
    {
        context.Checked.Add(this);
        for (var index = 0; index < Contenders; index++)
        {
            var client = new SimulatedRedisClient(context, random, "contender");
            context.Repeat(random, meanPauseMs * Contenders, next => Acquire(client, next));
        }
    }

    public void CheckFinal(RequestResult answer)
    {
        if (answer.Result.Integer == -1 || answer.Result.Integer > _ttlMs + context.ClockMarginMs)
        {
            throw new InvariantViolation("lock", $"{_key}: {answer}, but the lock was always set with a TTL of {_ttlMs} ms");
        }
    }

    private void Acquire(SimulatedRedisClient client, Action next)
    {
        var token = $"token{context.NextNumber()}";
        client.Send(WorkloadRequest.Write("SET", _key, token, "NX", "PX", $"{_ttlMs}"), grant =>
        {
            context.NoteShortTtl(grant, _ttlMs);
            if (grant.Outcome != RequestOutcome.Executed || grant.Result.IsNull)
            {
                next();
                return;
            }
            if (IsInForce(grant))
            {
                if (_holder is not null && IsInForce(_holder))
                {
                    throw new InvariantViolation("lock", $"{_key}: {grant}, but another client still holds the lock: {_holder}");
                }

                _holder = grant;
            }
            context.Queue.AfterMs(random.Between(0, Math.Min(_ttlMs, 3000)), () => Unlock(client, token, grant, next));
        });
    }

    private void Unlock(SimulatedRedisClient client, string token, RequestResult grant, Action next)
    {
        if (ReferenceEquals(_holder, grant))
        {
            _holder = null;
        }

        client.Send(ReleaseOf(token), answer =>
        {
            if (answer.Outcome == RequestOutcome.Executed && answer.Result.Integer != 1 && IsInForce(grant))
            {
                throw new InvariantViolation("lock", $"{_key}: {answer}, but this client still held the lock: {grant}");
            }

            next();
        });
    }

    private WorkloadRequest ReleaseOf(string token) => context.Options.HasNewerCommands
        ? random.Pick(WorkloadRequest.Write("DELEX", _key, "IFEQ", token), WorkloadRequest.Write("DELIFEQ", _key, token))
        : WorkloadRequest.Write("EVAL", Release, "1", _key, token);

    private bool IsInForce(RequestResult grant) =>
        context.Queue.NowMs < grant.SentMs + _ttlMs - context.ClockMarginMs && !context.MayHaveLostSince(grant.SentMs)
            && !context.Target.MayEvict(hasExpiry: true);
}
