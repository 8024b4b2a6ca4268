using System.Text;
using System.Text.RegularExpressions;

namespace AkkaKv.Keyspace.Values.Json.Paths;

/// <summary>
/// The regular expressions that filters have used last. They run without backtracking, so their time grows with the product of the text's length and their
/// own size at most, and that is what they are charged.
/// </summary>
/// <remarks>
/// A pattern is charged for its compilation at its first use in a command, also if it is still there from an earlier command: the outcome of a command
/// must not depend on what the server has done before.
/// </remarks>
internal sealed class PatternCache(PathBudget budget)
{
    private const int Capacity = 16;
    private const int CompilationSteps = 100_000;
    private const int KeptChars = 16 * 1024;

    // The most recently used one first.
    private readonly List<Pattern> _patterns = [];
    private char[] _chars = [];

    /// <summary>How many of the first patterns have been charged for.</summary>
    private int _paid;

    public void Begin() => _paid = 0;

    /// <summary>Whether <paramref name="pattern"/> occurs in <paramref name="text"/>. As in RedisJSON, an invalid pattern occurs nowhere.</summary>
    public bool IsMatch(ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern)
    {
        if (Find(pattern) is not { Regex: { } regex } found || !budget.TrySpend(text.Length * (1 + (found.Size / 4))))
        {
            return false;
        }

        if (_chars.Length < text.Length)
        {
            _chars = new char[Math.Max(text.Length, Math.Min(2L * text.Length, Array.MaxLength))];
        }

        return regex.IsMatch(_chars.AsSpan(0, Encoding.UTF8.GetChars(text, _chars)));
    }

    public void Trim()
    {
        if (_chars.Length > KeptChars)
        {
            _chars = [];
        }
    }

    private Pattern? Find(ReadOnlySpan<byte> source)
    {
        int index = 0;
        while (index < _patterns.Count && !source.SequenceEqual(_patterns[index].Source))
        {
            index++;
        }

        bool isPaid = index < _paid;
        if (!budget.TrySpend(isPaid ? 1 + (source.Length / 16) : CompilationSteps))
        {
            return null;
        }

        Pattern? pattern = index < _patterns.Count ? _patterns[index] : Compile(source);
        if (pattern is null || !Admits(pattern.Size))
        {
            return null;
        }

        if (index < _patterns.Count || index == Capacity)
        {
            _patterns.RemoveAt(Math.Min(index, Capacity - 1));
        }

        _patterns.Insert(0, pattern);
        _paid = isPaid ? _paid : Math.Min(_paid + 1, Capacity);
        return pattern;
    }

    private bool Admits(long size) => size <= JsonPathLimits.PatternSizeMax || !budget.IsLimited || budget.Fail(JsonPathFailure.PatternTooLarge);

    private Pattern? Compile(ReadOnlySpan<byte> source)
    {
        if (!Admits(source.Length))
        {
            return null;
        }

        string translated = PatternSyntax.Translate(Encoding.UTF8.GetString(source), out long size);
        if (!Admits(size = Math.Max(size, source.Length)))
        {
            return null;
        }

        try
        {
            return new Pattern(source.ToArray(), new Regex(translated, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout), size);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            return new Pattern(source.ToArray(), null, size);
        }
    }

    private sealed record Pattern(byte[] Source, Regex? Regex, long Size);
}
