using AkkaKv.Protocol;

namespace AkkaKv.Simulation.Workloads.Reference;

/// <summary>One request in the history of a group of keys.</summary>
/// <param name="Request">The part of the client's request that concerns the key group.</param>
/// <param name="Expected">The reply that the reference engine must give; null accepts any.</param>
/// <param name="Answer">The outcome and reply that the client saw.</param>
/// <param name="MayGoBack">Whether the group of keys may have been rolled back to an earlier state by a data loss before this request.</param>
internal sealed record KeyGroupHistoryEntry(WorkloadRequest Request, RespValue? Expected, RequestResult Answer, bool MayGoBack)
{
    public bool IsExplainedBy(RespValue reply) => Expected is null || ReplyClassifier.AreSame(Request.Name, reply, Expected);
}

/// <summary>The states of a group of keys that are consistent with all replies so far.</summary>
/// <remarks>
/// Allowing a data loss or an eviction before every request multiplies the states. So the non-exhaustive search assumes one only when nothing else explains a
/// reply. Every state that it finds is possible, but if it finds none, only an exhaustive search proves a violation.
/// </remarks>
internal sealed class PossibleKeyGroupStates(ReferenceEngineKeyGroup keys, WorkloadClusterDescription target, bool isExhaustive)
{
    private const long WorkMax = 20_000;

    private readonly List<WorkloadRequest> _unknown = [];
    private readonly HashSet<KeyGroupState> _past = [keys.Empty];
    private HashSet<KeyGroupState> _current = [keys.Empty];

    public bool IsExhaustive => isExhaustive;

    /// <summary>Whether the search for key states that explain the replies has exceeded its work limit. It is then incomplete and proves nothing.</summary>
    public bool IsOverBudget => keys.Work > WorkMax;

    /// <summary>Applies the next request of the history; false if no possible state explains its reply.</summary>
    public bool TryTake(KeyGroupHistoryEntry step)
    {
        if (step.Answer.Outcome == RequestOutcome.Unknown)
        {
            _unknown.Add(step.Request);
            return true;
        }
        return (!isExhaustive && TryTake(step, Reachable(mayGoBack: false, mayEvict: false))) || TryTake(step, Reachable(step.MayGoBack, mayEvict: true));
    }

    /// <summary>Lists the replies to a request that would have been correct in at least one of the states that the keys may be in.</summary>
    public IEnumerable<RespValue> RepliesTo(KeyGroupHistoryEntry step) =>
        Reachable(step.MayGoBack, mayEvict: true).Select(state => keys.Run(state, step.Request).Reply);

    /// <summary>
    /// The states that the group of keys can reach without a further request, for example through an eviction or the late effect of a request whose outcome is
    /// unknown.
    /// </summary>
    public List<KeyGroupState> Reachable(bool mayGoBack, bool mayEvict)
    {
        List<KeyGroupState> states = [.. mayGoBack ? _past : _current];
        if (_unknown.Count == 0 && !mayEvict)
        {
            return states;
        }

        // A slot move writes the keys one by one on the target shard, so if that shard loses its last writes, any of the keys can disappear.
        var mayLoseKeys = mayGoBack && target.HasShards;
        var seen = states.ToHashSet();
        for (var index = 0; index < states.Count && !IsOverBudget; index++)
        {
            states.AddRange(Successors(states[index], mayEvict, mayLoseKeys).Where(seen.Add));
        }

        return states;
    }

    private IEnumerable<KeyGroupState> Successors(KeyGroupState state, bool mayEvict, bool mayLoseKeys)
    {
        for (var index = 0; index < _unknown.Count; index++)
        {
            if ((state.Applied & (1UL << index)) == 0)
            {
                yield return keys.Run(state, _unknown[index]).After with { Applied = state.Applied | (1UL << index) };
            }
        }
        for (var index = 0; mayEvict && index < state.Keys.Length; index++)
        {
            if (state.Keys[index] is { } key && (mayLoseKeys || target.MayEvict(hasExpiry: key.DeadlineMs != 0)))
            {
                yield return state.Without(index);
            }
        }
    }

    private bool TryTake(KeyGroupHistoryEntry step, List<KeyGroupState> candidates)
    {
        HashSet<KeyGroupState> next = [];
        foreach (var state in candidates.TakeWhile(_ => !IsOverBudget))
        {
            var (reply, after) = keys.Run(state, step.Request);
            if (step.IsExplainedBy(reply))
            {
                next.Add(after);
            }
        }
        if (next.Count == 0)
        {
            return false;
        }

        _past.UnionWith(candidates);
        _past.UnionWith(next);
        _current = next;
        return true;
    }
}
