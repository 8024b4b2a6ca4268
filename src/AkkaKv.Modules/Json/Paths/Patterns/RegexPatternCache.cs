using System.Text;

namespace AkkaKv.Modules.Json.Paths.Patterns;

/// <summary>Caches the compiled regular expressions that JSON path filters have used most recently.</summary>
/// <remarks>
/// A regular expression's compilation cost is charged to the step budget at its first use in each command, even if it is already cached. The outcome of a
/// command must not depend on the commands before it.
/// </remarks>
internal sealed class RegexPatternCache(JsonPathStepBudget budget)
{
    private const int Capacity = 16;
    private const int CompilationStepsPerByte = 256;

    /// <summary>
    /// The maximum number of automaton states for a regular expression in a JSON path, if another server, such as the master, has already accepted the command.
    /// It roughly matches RedisJSON's own limit.
    /// </summary>
    private const int UnbudgetedStatesMax = 1 << 19;

    // The cached regular expressions, most recently used first.
    private readonly List<CachedRegex> _patterns = [];
    private readonly JsonPathRegexMatcher _matcher = new(budget);

    /// <summary>
    /// The number of regular expressions at the front of the cache whose compilation cost has already been charged to the current command's budget.
    /// </summary>
    private int _chargedCount;
    private long _compiledCount;

    public void Begin()
    {
        _chargedCount = 0;
        _matcher.Reset();
    }

    /// <summary>Whether <paramref name="pattern"/> occurs in <paramref name="text"/>. As in RedisJSON, an invalid pattern occurs nowhere.</summary>
    public bool IsMatch(ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern) =>
        Find(pattern) is { States: { } states } found && _matcher.IsMatch(found.Number, states, text);

    private CachedRegex? Find(ReadOnlySpan<byte> source)
    {
        int index = 0;
        while (index < _patterns.Count && !(_patterns[index].IsLimited == budget.IsLimited && source.SequenceEqual(_patterns[index].Source)))
        {
            index++;
        }

        bool isPaid = index < _chargedCount;
        if ((budget.IsLimited && source.Length > JsonPathLimits.PatternLengthMax && !budget.Fail(JsonPathFailure.PatternTooLarge))
            || !budget.TrySpend(isPaid ? 1 + (source.Length / 16) : (long)source.Length * CompilationStepsPerByte))
        {
            return null;
        }

        CachedRegex? pattern = index < _patterns.Count ? _patterns[index] : Compile(source);
        if (pattern is null)
        {
            return null;
        }

        if (index < _patterns.Count || index == Capacity)
        {
            _patterns.RemoveAt(Math.Min(index, Capacity - 1));
        }

        _patterns.Insert(0, pattern);
        _chargedCount = isPaid ? _chargedCount : Math.Min(_chargedCount + 1, Capacity);
        return isPaid || budget.TrySpend(pattern.Size) ? pattern : null;
    }

    private CachedRegex? Compile(ReadOnlySpan<byte> source)
    {
        var compiler = new JsonPathRegexCompiler(Encoding.UTF8.GetString(source), budget.IsLimited ? JsonPathLimits.PatternStatesMax : UnbudgetedStatesMax);
        RegexAutomatonState[]? states = compiler.Compile();
        if (compiler.IsTooLarge && budget.IsLimited)
        {
            budget.Fail(JsonPathFailure.PatternTooLarge);
            return null;
        }

        return new CachedRegex(++_compiledCount, source.ToArray(), budget.IsLimited, states, compiler.Size);
    }

    private sealed record CachedRegex(long Number, byte[] Source, bool IsLimited, RegexAutomatonState[]? States, long Size);
}
