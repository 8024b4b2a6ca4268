using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Reference;

/// <summary>Keys of one slot that one sequential client owns. Checks every reply about them against the reference.</summary>
internal sealed class KeyGroup : ICheckedKeys
{
    private const int UnknownMax = 2;
    private const int ShownRequests = 12;
    private const int ShownReplies = 5;

    private readonly WorkloadContext _context;
    private readonly ReferenceKeys _reference;
    private readonly List<Step> _steps = [];
    private readonly Queue<Answer> _recent = new();
    private PossibleStates _states;
    private long _lastSeenMs;
    private int _unknown;

    public KeyGroup(WorkloadContext context, ReferenceEngine engine, IReadOnlyList<string> keys, IEnumerable<Request> reads)
    {
        (_context, Keys, FinalReads, _lastSeenMs) = (context, keys, reads, context.Queue.NowMs);
        _reference = new ReferenceKeys(engine, keys);
        _states = new PossibleStates(_reference, context.Target, isExhaustive: false);
        context.Checked.Add(this);
    }

    public IReadOnlyList<string> Keys { get; }

    public IEnumerable<Request> FinalReads { get; }

    /// <summary>The requests that were executed, or may have been.</summary>
    public int Length => _steps.Count;

    /// <summary>Whether the group should get no more writes, because its possible states would become too many.</summary>
    public bool IsRetired => _unknown >= UnknownMax || _states.IsExhaustive || IsUnchecked;

    /// <summary>Whether the checker has given the group up.</summary>
    public bool IsUnchecked { get; private set; }

    /// <summary>Checks the answers to a pipeline.</summary>
    public void Check(IEnumerable<Answer> answers)
    {
        // A router repeats a read at the next master, which may have a later write of the pipeline whose reply was lost.
        foreach (var answer in answers.OrderBy(answer => answer.Outcome != Outcome.Unknown))
            CheckPart(answer, answer.Request, answer.Reply);
    }

    /// <summary>Checks this group's part of a request; <paramref name="expected"/> is null if the reply says nothing about the part.</summary>
    public void CheckPart(Answer answer, Request part, RespValue? expected)
    {
        if (IsUnchecked || (answer.Outcome != Outcome.Executed && !part.IsWrite))
            return;
        if (answer.Outcome != Outcome.Refused)
            Take(new Step(part, expected, answer, _context.MayHaveLostSince(_lastSeenMs)));
        if (answer.Outcome == Outcome.Executed)
            _lastSeenMs = answer.SentMs;
        _unknown += answer.Outcome == Outcome.Unknown ? 1 : 0;
        _recent.Enqueue(answer);
        if (_recent.Count > ShownRequests)
            _recent.Dequeue();
    }

    public void CheckFinal(Answer answer) => CheckPart(answer, answer.Request, answer.Reply);

    public bool AllowsScan(string key, bool isListed)
    {
        var index = Keys.ToList().IndexOf(key);
        bool IsPossible() => _states.Reachable(_context.MayHaveLostSince(_lastSeenMs), mayEvict: true).Any(state => state.Keys[index] is not null == isListed);
        return IsUnchecked || IsPossible() || (SearchExhaustively() is null && IsPossible()) || _states.IsOverBudget;
    }

    private void Take(Step step)
    {
        _steps.Add(step);
        if (_states.TryTake(step) && !_states.IsOverBudget)
            return;
        var unexplained = _states.IsExhaustive || _states.IsOverBudget ? step : SearchExhaustively();
        IsUnchecked = _states.IsOverBudget;
        if (IsUnchecked)
            _context.Trace.Note("workload", $"{Keys[0]} has too many possible states and is no longer checked");
        else if (unexplained is not null)
            throw Violation(unexplained);
    }

    /// <summary>Goes through the history again; returns the first step that nothing explains.</summary>
    private Step? SearchExhaustively()
    {
        _states = new PossibleStates(_reference, _context.Target, isExhaustive: true);
        return _steps.Find(step => !_states.TryTake(step));
    }

    private InvariantViolation Violation(Step step)
    {
        var possible = _states.RepliesTo(step).Select(Replies.Show).Distinct().ToList();
        var shown = string.Join(" or ", possible.Take(ShownReplies)) + (possible.Count > ShownReplies ? $" or {possible.Count - ShownReplies} others" : "");
        return new InvariantViolation(
            step.Expected is { IsError: true } ? "errors" : "keys",
            $"{string.Join(", ", Keys)}: {step.Answer}, but {step.Request} could only answer {shown}. Earlier requests:\n  {string.Join("\n  ", _recent)}");
    }
}
