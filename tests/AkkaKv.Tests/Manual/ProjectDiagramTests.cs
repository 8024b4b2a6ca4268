using System.Reflection;
using System.Xml.Linq;

namespace AkkaKv.Tests.Manual;

/// <summary>The diagram in docs/architecture.md matches the project references in src. The page and the project files are embedded resources.</summary>
public sealed class ProjectDiagramTests
{
    private static readonly Assembly Resources = typeof(ProjectDiagramTests).Assembly;

    [Fact]
    public void The_diagram_shows_exactly_the_references_that_do_not_follow_from_others()
    {
        Dictionary<string, string[]> references = Resources.GetManifestResourceNames()
            .Where(name => name.EndsWith(".csproj", StringComparison.Ordinal))
            .ToDictionary(name => ProjectName(name), name => ReferencesOf(name));
        bool Reaches(string source, string target) => references[source].Any(next => next == target || Reaches(next, target));

        IEnumerable<string> expected = references.SelectMany(project => project.Value
            .Where(target => !project.Value.Any(other => Reaches(other, target)))
            .Select(target => $"{project.Key} --> {target}"));
        IEnumerable<string> drawn = Read("architecture.md").Split('\n', StringSplitOptions.TrimEntries)
            .SkipWhile(line => line != "graph TD")
            .Skip(1)
            .TakeWhile(line => line != "```");

        Assert.NotEmpty(references);
        Assert.Equal(expected.Order(StringComparer.Ordinal).ToList(), drawn.Order(StringComparer.Ordinal).ToList());
    }

    private static string[] ReferencesOf(string projectFile) =>
        [.. XDocument.Parse(Read(projectFile)).Descendants("ProjectReference").Select(reference => ProjectName(reference.Attribute("Include")!.Value))];

    /// <summary>Extracts a project's short name from its path, such as "Node" from AkkaKv.Node.csproj.</summary>
    private static string ProjectName(string path) => path.Split('.')[^2];

    private static string Read(string resource)
    {
        using var reader = new StreamReader(Resources.GetManifestResourceStream(resource)!);
        return reader.ReadToEnd();
    }
}
