namespace AkkaKv.Proof.Mutations;

/// <summary>A deliberate bug in a core, for mutation testing.</summary>
/// <param name="Name">What is wrong, as a sentence.</param>
/// <param name="Tests">The tests that should detect it; null if only random simulations do.</param>
/// <param name="Worlds">
/// The features that a random simulation needs to detect it, as for the simulator's <c>--with</c>. Empty: none. Null: simulations are not expected to detect
/// it.
/// </param>
/// <param name="Changes">The changes of the sources.</param>
internal sealed record Mutant(string Name, TestSelection? Tests, string? Worlds, IReadOnlyList<SourceChange> Changes);

/// <summary>Some tests of one project.</summary>
/// <param name="Project">Its name, which is that of its folder in <c>tests</c>.</param>
/// <param name="Filter">As for <c>dotnet test --filter</c>.</param>
internal sealed record TestSelection(string Project, string Filter);

/// <summary>A text replacement in a source file.</summary>
/// <param name="File">The file, from the root of the repository.</param>
/// <param name="Before">The text, which the file has exactly once.</param>
/// <param name="After">The replacement.</param>
internal sealed record SourceChange(string File, string Before, string After)
{
    /// <summary>The file's text with the change.</summary>
    /// <exception cref="InvalidDataException">The file does not have the text, or has it more than once.</exception>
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
