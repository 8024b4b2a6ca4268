using AkkaKv.Definitions;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>The plain text at the start of a glob. Most globs have only stars around it, and need no backtracking.</summary>
/// <param name="Start">The number of stars before the text.</param>
/// <param name="End">The position of the first special byte after the text, or the pattern's length.</param>
/// <param name="IsPlain">Whether nothing but stars follows the text.</param>
internal readonly record struct GlobShape(int Start, int End, bool IsPlain)
{
    public static GlobShape Of(ReadOnlySpan<byte> pattern)
    {
        int start = pattern.Length - pattern.TrimStart((byte)'*').Length;
        int end = pattern[start..].IndexOfAny("*?[\\"u8) is >= 0 and int length ? start + length : pattern.Length;
        return new GlobShape(start, end, !pattern[end..].ContainsAnyExcept((byte)'*'));
    }

    /// <summary>Gives the result of <see cref="GlobPattern"/>, or false if the budget runs out.</summary>
    public bool IsMatch(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> value, bool ignoresCase, JsonPathStepBudget budget)
    {
        if (value.IsEmpty)
        {
            return pattern.IsEmpty;
        }

        ReadOnlySpan<byte> text = pattern[Start..End];
        if (IsPlain && End == pattern.Length)
        {
            return SubstringSearch.AreEqual(Start == 0 ? value : value[Math.Max(value.Length - text.Length, 0)..], text, ignoresCase, budget);
        }

        bool hasText = Start == 0 ? SubstringSearch.StartsWith(value, text, ignoresCase, budget) : SubstringSearch.Contains(value, text, ignoresCase, budget);
        if (IsPlain || !hasText)
        {
            return hasText;
        }

        // Besides the steps of backtracking, the matcher reads the pattern once, and after a star the value too.
        bool matches = GlobPattern.IsMatch(pattern, value, ignoresCase, budget.StepsLeft, out long steps);
        return budget.TrySpend(steps + pattern.Length + (pattern.TrimEnd((byte)'*').Contains((byte)'*') ? value.Length : 0)) && matches;
    }
}
