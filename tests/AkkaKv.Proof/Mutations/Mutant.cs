namespace AkkaKv.Proof.Mutations;

/// <summary>A mistake that somebody could make in a core.</summary>
/// <param name="Name">What is wrong, as a sentence.</param>
/// <param name="Finder">Who should find it: <c>simulator</c>, perhaps with the theme of the worlds, or <c>tests</c> or <c>end-to-end</c> with a test filter.</param>
/// <param name="Changes">The changes of the sources.</param>
internal sealed record Mutant(string Name, string Finder, IReadOnlyList<SourceChange> Changes)
{
    /// <summary>Whether worlds should find it.</summary>
    public bool IsForSimulator => Finder.StartsWith("simulator", StringComparison.Ordinal);

    /// <summary>The theme of those worlds; empty: their own.</summary>
    public string Theme => Finder["simulator".Length..].Trim();

    /// <summary>The project of the tests that should find it.</summary>
    public string TestProject => Finder.StartsWith("end-to-end ", StringComparison.Ordinal) ? "tests/AkkaKv.EndToEnd.Tests" : "tests/AkkaKv.Tests";

    /// <summary>The tests that should find it.</summary>
    public string TestFilter => Finder.Split(' ', 2)[1];
}

/// <summary>A text in a source file that becomes another one.</summary>
/// <param name="File">The file, from the root of the repository.</param>
/// <param name="Before">The text, which the file has exactly once.</param>
/// <param name="After">What takes its place.</param>
internal sealed record SourceChange(string File, string Before, string After)
{
    /// <summary>The file's text with the change.</summary>
    /// <exception cref="InvalidDataException">The file does not have the text, or has it more than once.</exception>
    public string Apply(string text)
    {
        var at = text.IndexOf(Before, StringComparison.Ordinal);
        if (at < 0 || text.IndexOf(Before, at + 1, StringComparison.Ordinal) >= 0)
            throw new InvalidDataException($"{File} has this text {(at < 0 ? "not" : "more than once")}:\n{Before}");
        return string.Concat(text.AsSpan(0, at), After, text.AsSpan(at + Before.Length));
    }
}
