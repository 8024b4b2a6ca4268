namespace AkkaKv.Proof.Mutations;

/// <summary>A deliberate bug in the product's source, for mutation testing.</summary>
/// <param name="Name">A sentence that describes the deliberate bug.</param>
/// <param name="Tests">The tests that should detect the mutant; null if only random simulations do.</param>
/// <param name="Worlds">
/// The features that a random simulation needs to detect the mutant, in the syntax of the simulator's <c>--with</c> option. It is empty if none are needed, and
/// null if simulations are not expected to detect the mutant.
/// </param>
/// <param name="Changes">The source edits that introduce the bug.</param>
internal sealed record Mutant(string Name, TestSelection? Tests, string? Worlds, IReadOnlyList<SourceTextReplacement> Changes);

/// <summary>A filtered selection of the tests of one test project.</summary>
/// <param name="Project">The test project's name, which is that of its folder in <c>tests</c>.</param>
/// <param name="Filter">The test filter, as for <c>dotnet test --filter</c>.</param>
internal sealed record TestSelection(string Project, string Filter);

/// <summary>A text replacement in a source file.</summary>
/// <param name="File">The source file's path, relative to the repository root.</param>
/// <param name="Before">The text to replace, which must occur exactly once in the file.</param>
/// <param name="After">The text that replaces the original source text.</param>
internal sealed record SourceTextReplacement(string File, string Before, string After)
{
    /// <summary>Returns the source file's text with the replacement applied.</summary>
    /// <exception cref="InvalidDataException">The text to replace is missing from the file, or occurs more than once.</exception>
    public string Apply(string text)
    {
        var at = text.IndexOf(Before, StringComparison.Ordinal);
        if (at < 0 || text.IndexOf(Before, at + 1, StringComparison.Ordinal) >= 0)
        {
            throw new InvalidDataException($"{File} has this text {(at < 0 ? "not" : "more than once")}:\n{Before}");
        }

        return string.Concat(text.AsSpan(0, at), After, text.AsSpan(at + Before.Length));
    }
}
