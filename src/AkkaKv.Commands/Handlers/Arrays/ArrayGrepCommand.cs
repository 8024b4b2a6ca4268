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

    // Enough for the most and longest expressions, unless counted repetitions multiply them.
    private const int TotalStatesMax = 2 * PredicatesMax * ExpressionLengthMax;

    // The work may grow with the bytes that are searched, but not with their product with the number or the size of the patterns.
    private const long StepsBase = 1 << 25;
    private const int StepsPerByte = 12;
    private const int StepsPerValue = 108;

    // A glob that backtracks takes several steps for each byte, so the first few of them raise the limit.
    private const int BacktrackingGlobsMax = 3;
    private const int GlobStepsPerByte = 4;

    // What it takes to begin a search or an expression, however short the value is.
    private const int SearchStartSteps = 2;
    private const int ExpressionStartSteps = 4;

    private static readonly string[] KindNames = ["EXACT", "MATCH", "GLOB", "RE"];

    private readonly List<Predicate> _predicates = [];
    private readonly JsonPathStepBudget _budget = new();
    private readonly JsonPathRegexMatcher _matcher;
    private long _limit;
    private int _stepsPerByte;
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
        if (TryReadBound(context, 2, out ulong? start) && TryReadBound(context, 3, out ulong? end) && TryReadOptions(context) && TryCompile(context)
            && context.TryReadArray(out ArrayView array))
        {
            Search(context, array, start, end);
        }

        _predicates.Clear();
        _matcher.Reset();
    }

    private void Search(CommandContext context, in ArrayView array, ulong? start, ulong? end)
    {
        (ReplyWriter reply, long count, ulong last) = (context.Reply, 0, Math.Max(array.Length, 1) - 1);
        long replyStart = reply.Output.Length;
        DeferredLengthReply open = reply.BeginArray();
        Span<byte> buffer = stackalloc byte[ArrayElement.BufferLength];
        _budget.BeginWithoutDocument(StepsBase);
        _stepsPerByte = StepsPerByte + (GlobStepsPerByte * Math.Min(CountBacktrackingGlobs(), BacktrackingGlobsMax));
        for (ArrayEnumerator elements = array.Between(start ?? last, end ?? last); count < _limit && !_budget.HasFailed && elements.MoveNext();)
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
        if (_budget.HasFailed)
        {
            reply.Output.Truncate(replyStart);
            reply.Error("ERR the patterns take too many steps; use simpler patterns or a shorter range"u8);
        }
    }

    /// <summary>Reads an index, <c>-</c> for 0, or <c>+</c>, which gives null for the array's last index.</summary>
    private static bool TryReadBound(CommandContext context, int position, out ulong? bound)
    {
        ulong index = 0;
        bool isRead = context.Args[position] is [(byte)'-' or (byte)'+'] || context.TryReadIndex(position, out index);
        bound = context.Args[position] is [(byte)'+'] ? null : index;
        return isRead;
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

        GlobShape glob = (PredicateKind)kind == PredicateKind.Glob ? GlobShape.Of(context.Args[patternAt]) : default;
        _predicates.Add(new Predicate((PredicateKind)kind, patternAt, glob, States: null));
        return context.Require(kind < KindNames.Length, CommonErrorReplies.Syntax)
            && context.Require(_predicates.Count <= PredicatesMax, "ERR too many predicates, maximum is 250"u8)
            && context.Require(
                (PredicateKind)kind != PredicateKind.Expression || context.Args[patternAt].Length <= ExpressionLengthMax,
                "ERR regular expression is too long, maximum is 2048 bytes"u8);
    }

    /// <summary>Compiles after all options are read, because NOCASE may come last.</summary>
    private bool TryCompile(CommandContext context)
    {
        int statesLeft = TotalStatesMax;
        for (int index = 0; index < _predicates.Count; index++)
        {
            if (_predicates[index] is not { Kind: PredicateKind.Expression } predicate)
            {
                continue;
            }

            string pattern = Encoding.UTF8.GetString(context.Args[predicate.PatternAt]);
            var compiler = new JsonPathRegexCompiler(_ignoresCase ? "(?i)" + pattern : pattern, Math.Min(ExpressionStatesMax, statesLeft));
            _predicates[index] = predicate with { States = compiler.Compile() };
            statesLeft -= (int)compiler.Size;
            if (!context.Require(pattern.Length > 0, "ERR regular expression is empty"u8)
                || !context.Require(!compiler.IsTooLarge, "ERR invalid regular expression: Its repetitions are too large"u8)
                || !context.Require(_predicates[index].States is not null, "ERR invalid regular expression: Invalid regexp"u8))
            {
                return false;
            }
        }

        return true;
    }

    private int CountBacktrackingGlobs()
    {
        int count = 0;
        foreach (Predicate predicate in _predicates)
        {
            count += predicate is { Kind: PredicateKind.Glob, Glob.IsPlain: false } ? 1 : 0;
        }

        return count;
    }

    private bool Passes(in RequestArguments args, ReadOnlySpan<byte> value)
    {
        _budget.Allow(StepsPerValue + ((long)value.Length * _stepsPerByte));
        foreach (Predicate predicate in _predicates)
        {
            ReadOnlySpan<byte> pattern = args[predicate.PatternAt];
            bool passes = predicate.Kind switch
            {
                PredicateKind.Exact => SubstringSearch.AreEqual(value, pattern, _ignoresCase, _budget),
                PredicateKind.Substring => _budget.TrySpend(SearchStartSteps) && SubstringSearch.Contains(value, pattern, _ignoresCase, _budget),
                PredicateKind.Glob => _budget.TrySpend(SearchStartSteps) && predicate.Glob.IsMatch(pattern, value, _ignoresCase, _budget),
                _ => _budget.TrySpend(ExpressionStartSteps) && _matcher.IsMatch(predicate.PatternAt, predicate.States!, value),
            };
            if (passes != _needsAll || _budget.HasFailed)
            {
                return passes;
            }
        }

        return _needsAll;
    }

    private readonly record struct Predicate(PredicateKind Kind, int PatternAt, GlobShape Glob, RegexAutomatonState[]? States);
}
