using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// A client that simulates login sessions, one at a time. It keeps each session key alive by renewing its TTL, and finally removes the TTL or lets the key
/// expire.
/// </summary>
internal sealed class LoginSessionTtlClient(WorkloadContext context, SimulationRandom random, bool isField)
{
    private readonly SimulatedRedisClient _client = new(context, random, "sessions");
    private readonly List<ExpiringKeyScenario> _earlier = [];
    private ExpiringKeyScenario? _session;
    private long _renewalsLeft;

    /// <summary>Whether the client renews its keys' TTLs. If false, each key is written once and left to expire, like that of a rate limiter.</summary>
    public bool Renews { get; init; } = true;

    public void Start(long pauseMs) => context.Repeat(() => random.Between(pauseMs / 2, pauseMs * 3 / 2), next => Turn(pauseMs, next));

    private void Turn(long pauseMs, Action next)
    {
        if (_session is not { } session)
        {
            Begin((pauseMs * random.Pick(2, 2, 3, 8)) + context.ClockMarginMs, next);
        }
        else if (_renewalsLeft-- > 0)
        {
            _client.Send(session.Renew, answer =>
            {
                if (!session.Check(answer) && answer.Outcome == RequestOutcome.Executed)
                {
                    _session = null;
                }

                next();
            });
        }
        else
        {
            // Remove the session key's TTL only if no write to it has an unknown outcome, because a delayed renewal could give the key a TTL again.
            _session = null;
            var other = _earlier[^(int)random.Between(1, Math.Min(_earlier.Count, 4))];
            if (!session.HasUnknownWrite && random.Chance(0.4))
            {
                Send(session, session.Persist, next);
            }
            else
            {
                Send(other, other.Read, next);
            }
        }
    }

    private void Begin(long ttlMs, Action next)
    {
        var session = new ExpiringKeyScenario(context, isField, ttlMs);
        context.Checked.Add(session);
        _client.Send(session.Create, answer =>
        {
            if (session.Check(answer) && Renews)
            {
                (_session, _renewalsLeft) = (session, random.Pick(0, 3, 20, 60));
                _earlier.Add(session);
            }
            next();
        });
    }

    private void Send(ExpiringKeyScenario session, WorkloadRequest request, Action next) => _client.Send(request, answer =>
    {
        session.Check(answer);
        next();
    });
}
