namespace AkkaKv.Proof.Mutations;

/// <summary>
/// The mutants of the text files in this folder, one file for each topic:
/// <code>
/// # what is wrong
/// simulator                  or: simulator THEME, or: tests FILTER, or: end-to-end FILTER
/// @ src/File.cs
/// &lt; line as it is
/// &gt; line as it becomes
/// </code>
/// A file can have several changes, a mutant several files. A line begins after the mark and a space.
/// </summary>
internal static class MutantList
{
    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> Read() =>
    [
        .. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Mutations"), "*.txt")
            .Order(StringComparer.Ordinal)
            .SelectMany(file => Parse(File.ReadAllLines(file))),
    ];

    /// <summary>Reads the lines of such a file.</summary>
    /// <exception cref="InvalidDataException">A line is none of the above.</exception>
    public static IReadOnlyList<Mutant> Parse(IReadOnlyList<string> lines)
    {
        var mutants = new List<Mutant>();
        var changes = new List<SourceChange>();
        var (name, finder, file) = ("", "", "");
        var (before, after) = (new List<string>(), new List<string>());
        foreach (var line in lines.Append("# "))
        {
            var content = line.Length > 2 ? line[2..] : "";
            if (line.StartsWith('<') && after.Count > 0 || line.StartsWith('@') || line.StartsWith('#'))
                EndChange();
            switch (line)
            {
                case "":
                    break;
                case ['#', ..]:
                    if (changes.Count > 0)
                        mutants.Add(new Mutant(name, finder, [.. changes]));
                    changes.Clear();
                    name = content;
                    break;
                case ['@', ..]:
                    file = content;
                    break;
                case ['<', ..]:
                    before.Add(content);
                    break;
                case ['>', ..]:
                    after.Add(content);
                    break;
                case var _ when line.Split(' ', 2) is ["simulator", ..] or ["tests" or "end-to-end", _]:
                    finder = line;
                    break;
                default:
                    throw new InvalidDataException($"not a line of a list of mutants: {line}");
            }
        }
        return mutants;

        void EndChange()
        {
            if (before.Count > 0)
                changes.Add(new SourceChange(file, string.Join('\n', before), string.Join('\n', after)));
            before.Clear();
            after.Clear();
        }
    }
}
