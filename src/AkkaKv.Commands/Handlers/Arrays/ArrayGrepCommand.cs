using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Modules.Json.Paths.Patterns;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>ARGREP key start end predicate … [AND | OR] [LIMIT count] [WITHVALUES] [NOCASE]. One instance serves all calls of an engine.</summary>
/// <remarks>Regular expressions run on the automaton of JSON paths, whose time is linear in the text.</remarks>
internal sealed class ArrayGrepCommand
{
    private const int PredicatesMax = 250;
    private const int ExpressionLengthMax = 2048;
    private const int ExpressionStatesMax = 16 * 1024;

    private static readonly string[] KindNames = ["EXACT", "MATCH", "GLOB", "RE"];

    private readonly List<Predicate> _predicates = [];
    private readonly JsonPathStepBudget _budget = new();
    private readonly JsonPathRegexMatcher _matcher;
    private long _limit;
    private bool _needsAll;
    private bool _showsValues;
    private bool _ignoresCase;

    public ArrayGrepCommand() => _matcher = new JsonPathRegexMatcher(_budget);

    private enum PredicateKind
    {
        Exact,
        Substring,
        Glob,
        Expression,
    }

    public void Run(CommandContext context)
    {
        if (!TryReadBound(context, 2, out ulong? start) || !TryReadBound(context, 3, out ulong? end) || !TryReadOptions(context) || !TryCompile(context)
            || !context.TryReadArray(out ArrayView array))
        {
            return;
        }

        (ReplyWriter reply, long count, ulong last) = (context.Reply, 0, Math.Max(array.Length, 1) - 1);
        DeferredLengthReply open = reply.BeginArray();
        Span<byte> buffer = stackalloc byte[ArrayElement.BufferLength];
        _budget.Begin(document: default, isLimited: false);
        for (ArrayEnumerator elements = array.Between(start ?? last, end ?? last); count < _limit && elements.MoveNext();)
        {
            if (!Passes(context.Args, elements.Element.ToText(buffer)))
            {
                continue;
            }

            count++;
            if (_showsValues)
            {
                reply.Array(2);
                reply.Index(elements.Index);
                reply.Value(elements.Element);
            }
            else
            {
                reply.Index(elements.Index);
            }
        }

        reply.EndArray(open, count);
        _predicates.Clear();
    }

    /// <summary>Reads an index, <c>-</c> for 0, or <c>+</c>, which gives null for the array's last index.</summary>
    private static bool TryReadBound(CommandContext context, int position, out ulong? bound)
    {
        ulong index = 0;
        bool isRead = context.Args[position] is [(byte)'-' or (byte)'+'] || context.TryReadIndex(position, out index);
        bound = context.Args[position] is [(byte)'+'] ? null : index;
        return isRead;
    }

    private static bool StartsIgnoringCase(ReadOnlySpan<byte> text, ReadOnlySpan<byte> prefix)
    {
        int same = 0;
        while (same < prefix.Length && same < text.Length
            && (text[same] == prefix[same] || (char.IsAsciiLetter((char)text[same]) && (text[same] ^ prefix[same]) == 'a' - 'A')))
        {
            same++;
        }

        return same == prefix.Length;
    }

    private static bool ContainsIgnoringCase(ReadOnlySpan<byte> text, ReadOnlySpan<byte> part)
    {
        while (text.Length > part.Length && !StartsIgnoringCase(text, part))
        {
            text = text[1..];
        }

        return StartsIgnoringCase(text, part);
    }

    private bool TryReadOptions(CommandContext context)
    {
        _predicates.Clear();
        (_limit, _needsAll, _showsValues, _ignoresCase) = (long.MaxValue, false, false, false);
        for (int at = 4; at < context.Args.Count; at++)
        {
            if (context.IsWord(at, "WITHVALUES"u8) || context.IsWord(at, "NOCASE"u8))
            {
                (context.IsWord(at, "NOCASE"u8) ? ref _ignoresCase : ref _showsValues) = true;
            }
            else if (context.IsWord(at, "AND"u8) || context.IsWord(at, "OR"u8))
            {
                _needsAll = context.IsWord(at, "AND"u8);
            }
            else if (!context.Require(++at < context.Args.Count, CommonErrorReplies.Syntax)
                || !(context.IsWord(at - 1, "LIMIT"u8) ? context.TryReadLimit(at, out _limit) : TryAddPredicate(context, at)))
            {
                return false;
            }
        }

        return context.Require(_predicates.Count > 0, CommonErrorReplies.Syntax);
    }

    private bool TryAddPredicate(CommandContext context, int patternAt)
    {
        int kind = 0;
        while (kind < KindNames.Length && !Ascii.EqualsIgnoreCase(context.Args[patternAt - 1], KindNames[kind]))
        {
            kind++;
        }

        _predicates.Add(new Predicate((PredicateKind)kind, patternAt, States: null));
        return context.Require(kind < KindNames.Length, CommonErrorReplies.Syntax)
            && context.Require(_predicates.Count <= PredicatesMax, "ERR too many predicates, maximum is 250"u8)
            && context.Require(
                (PredicateKind)kind != PredicateKind.Expression || context.Args[patternAt].Length <= ExpressionLengthMax,
                "ERR regular expression is too long, maximum is 2048 bytes"u8);
    }

    /// <summary>Compiles after all options are read, because NOCASE may come last.</summary>
    private bool TryCompile(CommandContext context)
    {
        for (int index = 0; index < _predicates.Count; index++)
        {
            if (_predicates[index] is not { Kind: PredicateKind.Expression } predicate)
            {
                continue;
            }

            string pattern = Encoding.UTF8.GetString(context.Args[predicate.PatternAt]);
            var compiler = new JsonPathRegexCompiler(_ignoresCase ? "(?i)" + pattern : pattern, ExpressionStatesMax);
            _predicates[index] = predicate with { States = compiler.Compile() };
            if (!context.Require(pattern.Length > 0, "ERR regular expression is empty"u8)
                || !context.Require(!compiler.IsTooLarge, "ERR invalid regular expression: Its repetitions are too large"u8)
                || !context.Require(_predicates[index].States is not null, "ERR invalid regular expression: Invalid regexp"u8))
            {
                return false;
            }
        }

        return true;
    }

    private bool Passes(in RequestArguments args, ReadOnlySpan<byte> value)
    {
        foreach (Predicate predicate in _predicates)
        {
            ReadOnlySpan<byte> pattern = args[predicate.PatternAt];
            bool passes = predicate.Kind switch
            {
                PredicateKind.Exact => _ignoresCase ? value.Length == pattern.Length && StartsIgnoringCase(value, pattern) : value.SequenceEqual(pattern),
                PredicateKind.Substring => _ignoresCase ? ContainsIgnoringCase(value, pattern) : value.IndexOf(pattern) >= 0,
                PredicateKind.Glob => GlobPattern.IsMatch(pattern, value, _ignoresCase),
                _ => _matcher.IsMatch(predicate.States!, value),
            };
            if (passes != _needsAll)
            {
                return passes;
            }
        }

        return _needsAll;
    }

    private readonly record struct Predicate(PredicateKind Kind, int PatternAt, RegexAutomatonState[]? States);
}
