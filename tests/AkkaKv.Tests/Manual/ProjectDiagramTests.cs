using System.Reflection;
using System.Xml.Linq;

namespace AkkaKv.Tests.Manual;

/// <summary>The diagram in docs/internals/architecture.md matches the project references in src. Page and projects are embedded resources.</summary>
public sealed class ProjectDiagramTests
{
    private static readonly Assembly Resources = typeof(ProjectDiagramTests).Assembly;

    private static readonly Dictionary<string, string[]> References = Resources.GetManifestResourceNames()
        .Where(name => name.EndsWith(".csproj", StringComparison.Ordinal))
        .ToDictionary(name => ProjectName(name), name => ReferencesOf(name));

    /// <summary>The layers, from the lowest. A project may reference only projects of its own layer and of lower ones.</summary>
    private static readonly string[][] Layers =
    [
        ["Platform", "Protocol", "Network", "Client", "Hocon", "Slots"],
        ["Definitions"],
        ["Keyspace", "Persistence", "Scripting", "Replication"],
        ["Engine"],
        ["Commands", "Modules", "Search"],
        ["Cluster", "Settings", "Node"],
        ["DataNode", "Sentinel", "Router"],
        ["Backup", "Actors", "Configuration", "Hosting", "Aspire", "Server"],
    ];

    [Fact]
    public void The_diagram_shows_exactly_the_references_that_do_not_follow_from_others()
    {
        IEnumerable<string> expected = References.SelectMany(project => project.Value
            .Where(target => !project.Value.Any(other => Reaches(other, target)))
            .Select(target => $"{project.Key} --> {target}"));
        IEnumerable<string> drawn = Read("architecture.md").Split('\n', StringSplitOptions.TrimEntries)
            .SkipWhile(line => line != "graph TD")
            .Skip(1)
            .TakeWhile(line => line != "```");

        Assert.NotEmpty(References);
        Assert.Equal(expected.Order(StringComparer.Ordinal).ToList(), drawn.Order(StringComparer.Ordinal).ToList());
    }

    [Fact]
    public void No_project_references_a_higher_layer()
    {
        static int LayerOf(string project) => Array.FindIndex(Layers, layer => layer.Contains(project));

        Assert.Equal(References.Keys.Order(), Layers.SelectMany(layer => layer).Order());
        Assert.Empty(References.SelectMany(project => project.Value
            .Where(target => LayerOf(target) > LayerOf(project.Key))
            .Select(target => $"{project.Key} --> {target}")));
    }

    [Theory]
    [InlineData("DataNode")]
    [InlineData("Sentinel")]
    [InlineData("Router")]
    [InlineData("Backup")]
    public void A_role_or_the_backup_tool_depends_on_no_other_role(string project) =>
        Assert.DoesNotContain(["DataNode", "Sentinel", "Router"], role => Reaches(project, role));

    [Theory]
    [InlineData("Sentinel")]
    [InlineData("Router")]
    [InlineData("Settings")]
    public void A_project_that_holds_no_keys_does_not_depend_on_the_engine(string project) => Assert.False(Reaches(project, "Engine"));

    [Theory]
    [InlineData("Modules")]
    [InlineData("Search")]
    public void The_engine_does_not_depend_on_what_registers_with_it(string project) => Assert.False(Reaches("Engine", project));

    private static bool Reaches(string source, string target) => References[source].Any(next => next == target || Reaches(next, target));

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
