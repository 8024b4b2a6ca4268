using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Reference;

/// <summary>A group of keys in one hash slot that only one client uses. Every reply about these keys is checked against a reference command engine.</summary>
internal sealed class SingleClientKeyGroup : IVerifiableWorkloadKeys
{
    private const int UnknownMax = 2;
    private const int ShownRequests = 12;
    private const int ShownReplies = 5;

    private readonly WorkloadContext _context;
    private readonly ReferenceEngine _engine;
    private readonly List<KeyGroupHistoryEntry> _steps = [];
    private readonly Queue<RequestResult> _recent = new();

    /// <summary>
    /// The possible states of the group's keys. Null as long as every outcome was known and every reply as expected: then the only state is the one in the
    /// reference engine.
    /// </summary>
    private PossibleKeyGroupStates? _states;
    private long _lastSeenMs;
    private int _unknown;

    public SingleClientKeyGroup(WorkloadContext context, ReferenceEngine engine, IReadOnlyList<string> keys, IEnumerable<WorkloadRequest> reads)
    {
        (_context, _engine, Keys, FinalReads, _lastSeenMs) = (context, engine, keys, reads, context.Queue.NowMs);
        context.Checked.Add(this);
    }

    public IReadOnlyList<string> Keys { get; }

    public IEnumerable<WorkloadRequest> FinalReads { get; }

    /// <summary>The number of requests that were executed, or may have been, on this group of keys.</summary>
    public int Length => _steps.Count;

    /// <summary>Whether this group of keys should get no more writes, because the checker would have too many possible states to track.</summary>
    public bool IsRetired => _unknown >= UnknownMax || _states is { IsExhaustive: true } || IsUnchecked;

    /// <summary>Whether checking of the key group was abandoned because it had too many possible states.</summary>
    public bool IsUnchecked => _states is { IsOverBudget: true };

    /// <summary>Checks the answers to a pipeline.</summary>
    public void Check(IEnumerable<RequestResult> answers)
    {
        // Check the requests with an unknown outcome first. After a failover the router retries a read at the new master, so the read may see a later write of
        // the same pipeline whose reply was lost.
        foreach (var answer in answers.OrderBy(answer => answer.Outcome != RequestOutcome.Unknown))
        {
            CheckPart(answer, answer.Request, answer.Reply);
        }
    }

    /// <summary>
    /// Checks the part of a request that concerns this key group against the reference engine. <paramref name="expected"/> is the reply to that part; null if
    /// the server's reply reveals nothing about it.
    /// </summary>
    public void CheckPart(RequestResult answer, WorkloadRequest part, RespValue? expected)
    {
        if (IsUnchecked || (answer.Outcome != RequestOutcome.Executed && !part.IsWrite))
        {
            return;
        }

        if (answer.Outcome != RequestOutcome.Refused)
        {
            Take(new KeyGroupHistoryEntry(part, expected, answer, _context.MayHaveLostSince(_lastSeenMs)));
        }

        if (answer.Outcome == RequestOutcome.Executed)
        {
            _lastSeenMs = answer.SentMs;
        }

        _unknown += answer.Outcome == RequestOutcome.Unknown ? 1 : 0;
        _recent.Enqueue(answer);
        if (_recent.Count > ShownRequests)
        {
            _recent.Dequeue();
        }
    }

    public void CheckFinal(RequestResult answer) => CheckPart(answer, answer.Request, answer.Reply);

    public bool AllowsScan(string key, bool isListed)
    {
        var index = Keys.ToList().IndexOf(key);
        bool IsPossibleIn(PossibleKeyGroupStates states) =>
            states.Reachable(_context.MayHaveLostSince(_lastSeenMs), mayEvict: true).Any(state => state.Keys[index] is not null == isListed)
                || states.IsOverBudget;
        return (_states is null ? _engine.Run("EXISTS", key).Integer == 1 == isListed : IsPossibleIn(_states))
            || IsPossibleIn(Replay(isExhaustive: true, out _));
    }

    private void Take(KeyGroupHistoryEntry step)
    {
        _steps.Add(step);
        if (_states?.TryTake(step) ?? (step.Answer.Outcome == RequestOutcome.Executed && step.IsExplainedBy(_engine.Run(step.Request))))
        {
            return;
        }

        var unexplained = step;
        var states = _states ?? Replay(isExhaustive: false, out unexplained);
        if (unexplained is not null && states is { IsExhaustive: false, IsOverBudget: false })
        {
            states = Replay(isExhaustive: true, out unexplained);
        }

        if (unexplained is not null && !states.IsOverBudget)
        {
            throw Violation(states, unexplained);
        }
    }

    /// <summary>Replays the key group's history, up to the first request whose reply no possible state explains.</summary>
    private PossibleKeyGroupStates Replay(bool isExhaustive, out KeyGroupHistoryEntry? unexplained)
    {
        var states = _states = new PossibleKeyGroupStates(new ReferenceEngineKeyGroup(_engine, Keys), _context.Target, isExhaustive);
        unexplained = _steps.Find(step => !states.TryTake(step));
        return states;
    }

    private InvariantViolation Violation(PossibleKeyGroupStates states, KeyGroupHistoryEntry step)
    {
        var possible = states.RepliesTo(step).Select(ReplyClassifier.Show).Distinct().ToList();
        var shown = string.Join(" or ", possible.Take(ShownReplies)) + (possible.Count > ShownReplies ? $" or {possible.Count - ShownReplies} others" : "");
        return new InvariantViolation(
            step.Expected is { IsError: true } ? "errors" : "keys",
            $"{string.Join(", ", Keys)}: {step.Answer}, but {step.Request} could only answer {shown}. Earlier requests:\n  {string.Join("\n  ", _recent)}");
    }
}
