using System.Runtime.CompilerServices;
using System.Text;

namespace AkkaKv.Modules.Json.Paths.Patterns;

/// <summary>
/// Matches a regular expression by simulating its NFA, tracking all possible states at once. A character visits each state at most once, and each visit is
/// charged to the JSON path's work budget. A transition between two sets of states is cached, and costs less when the command needs it again.
/// </summary>
/// <remarks>
/// .NET's regular expression engines are not used because only a timeout can stop them, so the same command could succeed on one server and fail on another.
/// Even the non-backtracking engine takes seconds for <c>(a{1,20}){20}b</c> on 600 characters.
/// </remarks>
internal sealed class JsonPathRegexMatcher(JsonPathStepBudget budget)
{
    // A command that takes fewer steps gains nothing from the cache.
    private const int StepsBeforeCaching = 4096;

    // While the sets of a text are not in the cache, only one in so many is looked up, since a lookup takes longer than a few steps.
    private const int LookupInterval = 16;

    // A cached transition is one read of a table, whereas a step also tests and queues a state.
    private const int CachedTransitionsPerStep = 2;

    private readonly RegexStateSetCache _cache = new();
    private int[] _pending = [];
    private int[] _waiting = [];

    // For each state of the regular expression's automaton, the serial number of the text position at which the state was last reached. The numbering does not
    // restart for a new text.
    private long[] _reachedAt = [];
    private long _position;
    private int _pendingCount;
    private long _simulatedSteps;

    /// <summary>Empties the cache. The steps of a command, and so its outcome, must not depend on the commands before it.</summary>
    public void Reset()
    {
        _cache.Clear();
        _simulatedSteps = 0;
    }

    /// <summary>Whether the pattern occurs in <paramref name="text"/>, which is valid UTF-8. Also false if the budget has run out.</summary>
    /// <param name="automaton">A number that no other pattern has had since <see cref="Reset"/>.</param>
    /// <param name="states">The compiled pattern.</param>
    /// <param name="text">The text to search.</param>
    public bool IsMatch(long automaton, RegexAutomatonState[] states, ReadOnlySpan<byte> text)
    {
        if (_pending.Length <= states.Length)
        {
            (_pending, _waiting, _reachedAt) = (new int[2 * (states.Length + 1)], new int[2 * (states.Length + 1)], new long[2 * (states.Length + 1)]);
        }

        Restore([]);
        RegexNeighbour before = RegexNeighbour.None;
        int set = CachePending(automaton, before);
        for (int round = 1; set is not (RegexStateSetCache.Matched or RegexStateSetCache.Failed); round++)
        {
            if (set != RegexStateSetCache.Unknown)
            {
                set = FollowCachedTransitions(set, ref text);
                if (set is RegexStateSetCache.Matched or RegexStateSetCache.Failed)
                {
                    break;
                }

                before = _cache.NeighbourOf(set);
                Restore(_cache.StatesOf(set));
            }

            int symbol = SymbolAt(text, out int length);
            RegexNeighbour after = NeighbourOf(symbol);
            int outcome = Simulate(states, before, after, symbol);
            bool looksUp = set != RegexStateSetCache.Unknown || round % LookupInterval == 0;
            int next = outcome == RegexStateSetCache.Unknown && looksUp ? CachePending(automaton, after) : outcome;
            if (set != RegexStateSetCache.Unknown && next != RegexStateSetCache.Unknown)
            {
                _cache.Link(set, symbol, next);
            }

            (set, before) = (next, after);
            text = text[length..];
        }

        return set == RegexStateSetCache.Matched && !budget.HasFailed;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SymbolAt(ReadOnlySpan<byte> text, out int length)
    {
        if (text is [< 0x80, ..])
        {
            length = 1;
            return text[0];
        }

        Rune.DecodeFromUtf8(text, out Rune rune, out length);
        return text.IsEmpty ? RegexStateSetCache.EndOfText : rune.Value;
    }

    private static RegexNeighbour NeighbourOf(int symbol) => symbol switch
    {
        RegexStateSetCache.EndOfText => RegexNeighbour.None,
        '\n' => RegexNeighbour.LineFeed,
        _ => CharacterSet.IsWord(new Rune(symbol)) ? RegexNeighbour.Word : RegexNeighbour.Other,
    };

    private static bool Holds(RegexAutomatonStateKind kind, RegexNeighbour before, RegexNeighbour after) => kind switch
    {
        RegexAutomatonStateKind.TextStart => before == RegexNeighbour.None,
        RegexAutomatonStateKind.TextEnd => after == RegexNeighbour.None,
        RegexAutomatonStateKind.LineStart => before is RegexNeighbour.None or RegexNeighbour.LineFeed,
        RegexAutomatonStateKind.LineEnd => after is RegexNeighbour.None or RegexNeighbour.LineFeed,
        RegexAutomatonStateKind.WordBoundary => (before == RegexNeighbour.Word) != (after == RegexNeighbour.Word),
        _ => (before == RegexNeighbour.Word) == (after == RegexNeighbour.Word),
    };

    /// <summary>The cached set of the pending states, or <see cref="RegexStateSetCache.Unknown"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int CachePending(long automaton, RegexNeighbour before)
    {
        int set = _simulatedSteps < StepsBeforeCaching ? RegexStateSetCache.Unknown : _cache.FindOrAdd(automaton, before, _pending.AsSpan(0, _pendingCount));
        if (set == RegexStateSetCache.Unknown)
        {
            return set;
        }

        foreach (int state in _cache.StatesOf(set))
        {
            if (_reachedAt[state] != _position)
            {
                return RegexStateSetCache.Unknown;
            }
        }

        return set;
    }

    /// <summary>Consumes text as long as its transitions are cached. Returns the outcome, or the set whose next transition is unknown.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int FollowCachedTransitions(int set, ref ReadOnlySpan<byte> text)
    {
        // The budget is charged in portions, so that a long text is not read to its end after the budget has run out.
        const int PortionTransitions = 4096;
        ReadOnlySpan<byte> rest = text;
        int transitions = 0;
        while (set is not (RegexStateSetCache.Matched or RegexStateSetCache.Failed))
        {
            int next = _cache.Follow(set, SymbolAt(rest, out int length));
            if (next == RegexStateSetCache.Unknown)
            {
                break;
            }

            set = next;
            rest = rest[length..];
            if (++transitions == PortionTransitions)
            {
                set = budget.TrySpend(transitions / CachedTransitionsPerStep) ? set : RegexStateSetCache.Failed;
                transitions = 0;
            }
        }

        text = rest;
        return budget.TrySpend(transitions / CachedTransitionsPerStep) ? set : RegexStateSetCache.Failed;
    }

    /// <summary>Moves the pending states over one symbol. Returns the outcome, or <see cref="RegexStateSetCache.Unknown"/> if the search goes on.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int Simulate(RegexAutomatonState[] states, RegexNeighbour before, RegexNeighbour after, int symbol)
    {
        Reach(0);
        bool hasMatched = FollowEpsilonTransitions(states, before, after, out int waitingCount, out long steps);
        bool isOver = hasMatched || symbol == RegexStateSetCache.EndOfText;
        if (!isOver)
        {
            var rune = new Rune(symbol);
            _position++;
            foreach (int state in _waiting.AsSpan(0, waitingCount))
            {
                CharacterSet set = states[state].Set!;
                steps += rune.IsAscii ? 0 : set.Steps;
                if (set.Contains(rune))
                {
                    Reach(state + 1);
                }
            }

            isOver = _pendingCount == 0 && states is [{ Kind: RegexAutomatonStateKind.TextStart }, ..];
        }

        _simulatedSteps += steps;
        if (!budget.TrySpend(steps))
        {
            return RegexStateSetCache.Failed;
        }

        return hasMatched ? RegexStateSetCache.Matched : isOver ? RegexStateSetCache.Failed : RegexStateSetCache.Unknown;
    }

    /// <summary>Makes the given states the pending ones, at a new position.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Restore(ReadOnlySpan<int> states)
    {
        _position++;
        _pendingCount = 0;
        foreach (int state in states)
        {
            Reach(state);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Reach(int state)
    {
        if (_reachedAt[state] != _position)
        {
            _reachedAt[state] = _position;
            _pending[_pendingCount++] = state;
        }
    }

    /// <summary>
    /// Follows the regex automaton's empty transitions from its pending states, and collects the states that consume a character. Returns true if the pattern
    /// has matched.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool FollowEpsilonTransitions(RegexAutomatonState[] states, RegexNeighbour before, RegexNeighbour after, out int waitingCount, out long steps)
    {
        for ((waitingCount, steps) = (0, 1); _pendingCount > 0; steps++)
        {
            int at = _pending[--_pendingCount];
            if (at == states.Length)
            {
                return true;
            }

            RegexAutomatonState state = states[at];
            if (state.Kind == RegexAutomatonStateKind.Character)
            {
                _waiting[waitingCount++] = at;
                continue;
            }

            if (state.Kind is RegexAutomatonStateKind.Fork or RegexAutomatonStateKind.Jump)
            {
                Reach(at + state.Distance);
            }

            if (state.Kind == RegexAutomatonStateKind.Fork || (state.Kind != RegexAutomatonStateKind.Jump && Holds(state.Kind, before, after)))
            {
                Reach(at + 1);
            }
        }

        return false;
    }
}
