using System.Globalization;

namespace AkkaKv.Modules.Json.Paths.Patterns;

/// <summary>
/// The kinds of states in a regular expression's automaton. <c>TextStart</c> and the kinds after it are zero-width assertions, which lead to the next state if
/// they hold.
/// </summary>
internal enum RegexAutomatonStateKind : byte
{
    /// <summary>An automaton state that consumes one character from its character set.</summary>
    Character,

    /// <summary>
    /// A state of a regular expression's automaton that branches both to the next state and to another state, whose position is given relative to its own.
    /// </summary>
    Fork,

    /// <summary>A state of a regular expression's automaton that jumps to another state, whose position is given relative to its own.</summary>
    Jump,
    TextStart,
    TextEnd,
    LineStart,
    LineEnd,
    WordBoundary,
    NoWordBoundary,
}

/// <summary>
/// A state of a regular expression's automaton. Jump targets are relative distances, so a sequence of states can be copied unchanged. The input matches when
/// execution moves past the last state.
/// </summary>
internal readonly record struct RegexAutomatonState(RegexAutomatonStateKind Kind, int Distance = 0, CharacterSet? Set = null);

/// <summary>
/// Makes the automaton of a regular expression by Thompson's construction. The syntax is that of RedisJSON, which is Rust's: no backreferences and no
/// lookaround. Only whether there is a match counts, so captures and laziness are read and have no effect.
/// </summary>
internal sealed class JsonPathRegexCompiler(string pattern, int statesMax)
{
    private static readonly CharacterSet AnyCharacter = new(_ => true, 0);
    private static readonly CharacterSet AnyButLineFeed = new(rune => rune.Value != '\n', 0);

    private readonly RegexSyntaxReader _text = new(pattern);
    private readonly List<RegexAutomatonState> _states = [];
    private long _removed;
    private bool _isMultiline;
    private bool _dotMatchesAll;
    private bool _ignoresBlanks;

    /// <summary>Whether compiling the regular expression was abandoned because its automaton would have too many states.</summary>
    public bool IsTooLarge { get; private set; }

    /// <summary>The number of automaton states compiled so far, including discarded ones.</summary>
    public long Size => _states.Count + _removed;

    /// <summary>Compiles the regular expression to automaton states. Returns null if the pattern is invalid or too large.</summary>
    public RegexAutomatonState[]? Compile()
    {
        ReadAlternatives(depth: 0);
        return _text.IsInvalid || !_text.Rest.IsEmpty || !HasRoomFor(0) ? null : [.. _states];
    }

    private bool HasRoomFor(long states)
    {
        if (Size + states > statesMax)
        {
            IsTooLarge = true;
            _text.Fail();
        }

        return !IsTooLarge;
    }

    private void ReadAlternatives(int depth)
    {
        List<int> exits = [];
        int start = _states.Count;
        ReadSequence(depth);
        while (_text.Accept("|"))
        {
            _states.Insert(start, new RegexAutomatonState(RegexAutomatonStateKind.Fork, _states.Count - start + 2));
            exits.Add(_states.Count);
            _states.Add(default);
            start = _states.Count;
            ReadSequence(depth);
        }

        foreach (int exit in exits)
        {
            _states[exit] = new RegexAutomatonState(RegexAutomatonStateKind.Jump, _states.Count - exit);
        }
    }

    private void ReadSequence(int depth)
    {
        int? atom = null;
        while (_text.Rest is [not ('|' or ')') and var next, ..])
        {
            if (_ignoresBlanks && (char.IsWhiteSpace(next) || next == '#'))
            {
                _text.Take(next != '#' ? 1 : _text.Rest.Contains('\n') ? _text.Rest.IndexOf('\n') : _text.Rest.Length);
            }
            else if (next is not ('*' or '+' or '?' or '{'))
            {
                atom = _states.Count;
                ReadAtom(depth);
            }
            else if (atom is { } start && TryReadCount(out int least, out int? most))
            {
                _text.Accept("?");
                Repeat(start, least, most);
            }
            else
            {
                _text.Fail();
            }
        }
    }

    private void ReadAtom(int depth)
    {
        if (_text.Accept("("))
        {
            ReadGroup(depth + 1);
            return;
        }

        RegexAutomatonStateKind kind = _text.Accept("^") ? (_isMultiline ? RegexAutomatonStateKind.LineStart : RegexAutomatonStateKind.TextStart)
            : _text.Accept("$") ? (_isMultiline ? RegexAutomatonStateKind.LineEnd : RegexAutomatonStateKind.TextEnd)
            : _text.Accept(@"\A") ? RegexAutomatonStateKind.TextStart
            : _text.Accept(@"\z") ? RegexAutomatonStateKind.TextEnd
            : _text.Accept(@"\b") ? RegexAutomatonStateKind.WordBoundary
            : _text.Accept(@"\B") ? RegexAutomatonStateKind.NoWordBoundary
            : RegexAutomatonStateKind.Character;
        CharacterSet? set = kind != RegexAutomatonStateKind.Character ? null : !_text.Accept(".") ? _text.ReadSet() : _dotMatchesAll
            ? AnyCharacter
            : AnyButLineFeed;
        _states.Add(new RegexAutomatonState(kind, Set: set));
    }

    private void ReadGroup(int depth)
    {
        (bool, bool, bool, bool) outer = (_text.IgnoresCase, _isMultiline, _dotMatchesAll, _ignoresBlanks);
        if (depth > RegexSyntaxReader.NestingMax || _text.Accept("?<=") || _text.Accept("?<!"))
        {
            _text.Fail();
        }
        else if (_text.Accept("?P<") || _text.Accept("?<"))
        {
            _text.ReadUntil(">");
        }
        else if (_text.Accept("?") && !ReadFlags())
        {
            // A regular expression's standalone flags, such as (?i), apply until the end of the enclosing group.
            return;
        }

        ReadAlternatives(depth);
        (_text.IgnoresCase, _isMultiline, _dotMatchesAll, _ignoresBlanks) = outer;
        if (!_text.Accept(")"))
        {
            _text.Fail();
        }
    }

    /// <summary>Reads the flags of a regular expression's group. Returns whether the group has content after the flags.</summary>
    private bool ReadFlags()
    {
        for (bool isOn = true; ;)
        {
            switch (_text.ReadRune().Value)
            {
                case ':':
                    return true;
                case ')':
                    return false;
                case '-':
                    isOn = false;
                    break;
                case 'i':
                    _text.IgnoresCase = isOn;
                    break;
                case 'm':
                    _isMultiline = isOn;
                    break;
                case 's':
                    _dotMatchesAll = isOn;
                    break;
                case 'x':
                    _ignoresBlanks = isOn;
                    break;
                case 'u' or 'U':
                    break;
                default:
                    _text.Fail();
                    return false;
            }
        }
    }

    /// <summary>
    /// Parses a regular expression quantifier, such as <c>+</c> or <c>{2,5}</c>. <paramref name="most"/> is null if the quantifier has no upper bound.
    /// </summary>
    private bool TryReadCount(out int least, out int? most)
    {
        int sign = _text.ReadRune().Value;
        (least, most) = (sign == '+' ? 1 : 0, sign == '?' ? 1 : null);
        if (sign != '{')
        {
            return true;
        }

        string[] bounds = _text.ReadUntil("}").Split(',', 2, StringSplitOptions.TrimEntries);
        most = int.TryParse(bounds[^1], NumberStyles.None, CultureInfo.InvariantCulture, out int upper) ? upper : null;
        return int.TryParse(bounds[0], NumberStyles.None, CultureInfo.InvariantCulture, out least) && (most >= least || bounds[^1].Length == 0);
    }

    /// <summary>
    /// Compiles a regular expression quantifier such as {2,5} by repeating the automaton states of its operand, which begin at <paramref name="start"/>.
    /// </summary>
    private void Repeat(int start, int least, int? most)
    {
        List<RegexAutomatonState> atom = _states[start..];
        _states.RemoveRange(start, atom.Count);
        _removed += atom.Count;
        int optional = most - least ?? (least == 0 ? 1 : 0);
        if (atom.Count == 0 || !HasRoomFor(((long)least * atom.Count) + (optional * (atom.Count + 1L))))
        {
            return;
        }

        for (int copy = 0; copy < least; copy++)
        {
            _states.AddRange(atom);
        }

        for (int left = optional; left > 0; left--)
        {
            _states.Add(new RegexAutomatonState(RegexAutomatonStateKind.Fork, (left * (atom.Count + 1)) + (most is null ? 1 : 0)));
            _states.AddRange(atom);
        }

        if (most is null)
        {
            _states.Add(new RegexAutomatonState(RegexAutomatonStateKind.Fork, -atom.Count));
        }
    }
}
