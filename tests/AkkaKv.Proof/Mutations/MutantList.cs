namespace AkkaKv.Proof.Mutations;

/// <summary>
/// Reads the mutants (deliberate bugs for mutation testing) from the text files in this folder, one file per topic. The format is:
/// <code>
/// # what is wrong
/// tests FILTER               or: scripted FILTER, or: end-to-end FILTER
/// worlds FEATURES            if random simulated clusters find it
/// @ src/File.cs
/// &lt; line as it is
/// &gt; line as it becomes
/// </code>
/// A mutant can change several source files, each in several places. A source line starts after its one-character prefix and a space.
/// </summary>
internal static class MutantList
{
    private static readonly Dictionary<string, string> Projects = new(StringComparer.Ordinal)
    {
        ["tests"] = "AkkaKv.Tests",
        ["scripted"] = "AkkaKv.Simulation",
        ["end-to-end"] = "AkkaKv.EndToEnd.Tests",
    };

    /// <summary>Reads all mutants from the list files.</summary>
    public static IReadOnlyList<Mutant> Read() =>
    [
        .. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Mutations"), "*.txt")
            .Order(StringComparer.Ordinal)
            .SelectMany(file => Parse(File.ReadAllLines(file))),
    ];

    /// <summary>Parses the lines of one mutant list file.</summary>
    /// <exception cref="InvalidDataException">A line of the mutant list has an unknown form.</exception>
    public static IReadOnlyList<Mutant> Parse(IReadOnlyList<string> lines)
    {
        var mutants = new List<Mutant>();
        var changes = new List<SourceTextReplacement>();
        var (name, file) = ("", "");
        var (tests, worlds) = ((TestSelection?)null, (string?)null);
        var (before, after) = (new List<string>(), new List<string>());
        foreach (var line in lines.Append("# "))
        {
            var content = line.Length > 2 ? line[2..] : "";
            if (line.StartsWith('<') && after.Count > 0 || line.StartsWith('@') || line.StartsWith('#'))
            {
                EndChange();
            }

            switch (line)
            {
                case "":
                    break;
                case ['#', ..]:
                    if (changes.Count > 0)
                    {
                        mutants.Add(new Mutant(name, tests, worlds, [.. changes]));
                    }

                    changes.Clear();
                    (name, tests, worlds) = (content, null, null);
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
                case var _ when line.Split(' ', 2) is ["worlds", .. var features]:
                    worlds = string.Concat(features);
                    break;
                case var _ when line.Split(' ', 2) is [var kind, var filter] && Projects.TryGetValue(kind, out var project):
                    tests = new TestSelection(project, filter);
                    break;
                default:
                    throw new InvalidDataException($"not a line of a list of mutants: {line}");
            }
        }
        return mutants;

        void EndChange()
        {
            if (before.Count > 0)
            {
                changes.Add(new SourceTextReplacement(file, string.Join('\n', before), string.Join('\n', after)));
            }

            before.Clear();
            after.Clear();
        }
    }
}
