using System.Text;

namespace AkkaKv.Modules.Json.Paths.Patterns;

/// <summary>
/// Matches a regular expression by simulating its NFA, tracking all possible states at once. Each character of the text visits each state at most once, and
/// each visit is charged to the JSON path's work budget.
/// </summary>
/// <remarks>
/// .NET's regular expression engines are not used because only a timeout can stop them, so the same command could succeed on one server and fail on another.
/// Even the non-backtracking engine takes seconds for <c>(a{1,20}){20}b</c> on 600 characters.
/// </remarks>
internal sealed class JsonPathRegexMatcher(JsonPathStepBudget budget)
{
    private int[] _pending = [];
    private int[] _waiting = [];

    // For each state of the regular expression's automaton, the serial number of the text position at which the state was last reached. The numbering does not
    // restart for a new text.
    private long[] _reachedAt = [];
    private long _position;
    private int _pendingCount;

    /// <summary>Whether the pattern occurs in <paramref name="text"/>, which is valid UTF-8. Also false if the budget has run out.</summary>
    public bool IsMatch(RegexAutomatonState[] states, ReadOnlySpan<byte> text)
    {
        if (_pending.Length <= states.Length)
        {
            (_pending, _waiting, _reachedAt) = (new int[2 * (states.Length + 1)], new int[2 * (states.Length + 1)], new long[2 * (states.Length + 1)]);
        }

        bool isAnchored = states is [{ Kind: RegexAutomatonStateKind.TextStart }, ..];
        _position++;
        _pendingCount = 0;
        for (Rune? before = null; ;)
        {
            Rune.DecodeFromUtf8(text, out Rune rune, out int length);
            Reach(0);
            if (FollowEpsilonTransitions(states, before, text.IsEmpty ? null : rune, out int waitingCount, out long steps))
            {
                return budget.TrySpend(steps);
            }

            _position++;
            foreach (int state in _waiting.AsSpan(0, text.IsEmpty ? 0 : waitingCount))
            {
                CharacterSet set = states[state].Set!;
                steps += rune.IsAscii ? 0 : set.Steps;
                if (set.Contains(rune))
                {
                    Reach(state + 1);
                }
            }

            if (!budget.TrySpend(steps) || text.IsEmpty || (isAnchored && _pendingCount == 0))
            {
                return false;
            }

            before = rune;
            text = text[length..];
        }
    }

    private static bool Holds(RegexAutomatonStateKind kind, Rune? before, Rune? after) => kind switch
    {
        RegexAutomatonStateKind.TextStart => before is null,
        RegexAutomatonStateKind.TextEnd => after is null,
        RegexAutomatonStateKind.LineStart => before is null or { Value: '\n' },
        RegexAutomatonStateKind.LineEnd => after is null or { Value: '\n' },
        _ => (IsWord(before) != IsWord(after)) == (kind == RegexAutomatonStateKind.WordBoundary),
    };

    private static bool IsWord(Rune? rune) => rune is { } character && CharacterSet.IsWord(character);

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
    private bool FollowEpsilonTransitions(RegexAutomatonState[] states, Rune? before, Rune? after, out int waitingCount, out long steps)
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
