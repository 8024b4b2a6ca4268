using System.Text.RegularExpressions;
using AkkaKv.Definitions.Parameters;
using static AkkaKv.EndToEnd.Tests.Manual.References.GeneratedPage;

namespace AkkaKv.EndToEnd.Tests.Manual.References;

/// <summary>Writes the reference of settings from the comments of reference.conf and the rows of <see cref="ConfigTable"/>.</summary>
internal static class SettingReference
{
    private const string Root = "akkakv";

    private static readonly Regex SectionStart = new(@"^([\w-]+) \{$");
    private static readonly Regex Assignment = new(@"^([\w-]+)(?: = | (?=\{))(.+)$");

    public static string Write()
    {
        string[] lines = File.ReadAllLines(Path.Combine(MarkdownPage.Root, "hocon", "reference.conf"));
        var page = new GeneratedPage("Settings", "hocon/reference.conf and the table of parameters");
        page.Paragraph("""
            [Configuration](../guides/configuration.md) shows how to give these settings. The column "in Redis" has the name for a redis.conf and for `CONFIG`.
            `CONFIG SET` changes such a parameter while the node runs, unless it is marked *fixed*. A router refuses those marked *per node*.
            """);
        page.Verbatim(string.Join('\n', lines.TakeWhile(line => line.StartsWith('#')).Skip(2).Select(Uncomment)));
        foreach (Section section in Parse(lines))
        {
            page.Heading(section.Path);
            if (section.Comment.Length > 0)
            {
                page.Paragraph(section.Comment);
            }

            page.Table(["setting", "default", "in Redis", "meaning"], section.Groups.Select(group => Describe(section, group)));
        }

        var defaults = new ServerSettings();
        var parameters = ConfigTable.All.Where(row => row.Path is null).OrderBy(row => row.Name, StringComparer.Ordinal)
            .ToLookup(row => row.Is(SettingTraits.NoEffect));
        page.Heading("Other parameters");
        page.Paragraph("""
            These mean what they mean in Redis or Valkey, apart from [some differences](compatibility.md). Set them in `akkakv.parameters`, in a redis.conf
            or by `CONFIG SET`. With shards, the default of `cluster-require-full-coverage` is `no`.
            """);
        page.Table(["parameter", "default"], parameters[false].Select(row => new[] { NameOf(row), Code(row.Show(defaults)) }));
        page.Heading("Parameters without effect");
        page.Paragraph("""
            These are accepted and shown, because clients and configuration files set them. Changing one at run time has no effect. A few apply at the start
            if they are in a redis.conf, such as `daemonize`, `pidfile` and `cluster-config-file`.
            """);
        page.Paragraph(string.Join(", ", parameters[true].Where(row => !row.Is(SettingTraits.OneValue)).Select(row => Code(row.Name))) + ".");
        page.Paragraph("These would promise a behaviour that AkkaKv lacks, so `CONFIG SET` accepts only one value:");
        page.Table(
            ["parameter", "value"],
            parameters[true].Where(row => row.Is(SettingTraits.OneValue)).Select(row => new[] { Code(row.Name), Code(row.Show(defaults)) }));
        return page.ToString();
    }

    /// <summary>Splits reference.conf into its sections. A comment describes all settings from there to the next comment, empty line or brace.</summary>
    private static List<Section> Parse(string[] lines)
    {
        List<Section> sections = [];
        Stack<Section> open = [];
        List<string> comment = [];
        bool continuesGroup = false;
        foreach (string line in lines.SkipWhile(line => line != $"{Root} {{").Select(line => line.Trim()))
        {
            if (line.StartsWith('#'))
            {
                comment.Add(Uncomment(line));
                continue;
            }

            Match assignment = Assignment.Match(line);
            bool isSetting = false;
            if (SectionStart.Match(line) is { Success: true } start)
            {
                open.Push(new(open.Count == 0 ? Root : $"{open.Peek().Path}.{start.Groups[1].Value}", Join(comment), []));
                sections.Add(open.Peek());
            }
            else if (line == "}")
            {
                open.Pop();
            }
            else if (line.Length > 0)
            {
                Assert.True(assignment.Success, $"The reference of settings cannot read this line of reference.conf: {line}");
                if (comment.Count > 0 || !continuesGroup)
                {
                    open.Peek().Groups.Add(new(Join(comment), []));
                }

                open.Peek().Groups[^1].Settings.Add((assignment.Groups[1].Value, assignment.Groups[2].Value));
                isSetting = true;
            }

            continuesGroup = isSetting;
            comment.Clear();
        }

        return sections;
    }

    private static string Uncomment(string line) => line[Math.Min(2, line.Length)..];

    /// <summary>Joins the lines of a comment. An indented line is an example, and keeps a line of its own.</summary>
    private static string Join(List<string> comment)
    {
        string text = string.Join(' ', comment.Select(line => line.StartsWith(' ') ? $"\n{Code(line.Trim())}\n" : Plain(line)));
        return string.Join("<br>", text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
    }

    private static string[] Describe(Section section, Group group) =>
    [
        string.Join("<br>", group.Settings.Select(setting => Code(setting.Name))),
        string.Join("<br>", group.Settings.Select(setting => Code(setting.Default))),
        string.Join("<br>", group.Settings.Select(setting => $"{section.Path}.{setting.Name}").Append(section.Path).Select(RedisName).OfType<string>()),
        group.Comment,
    ];

    private static string? RedisName(string path) =>
        ConfigTable.ByPath.GetValueOrDefault(path) is { } row && !row.Is(SettingTraits.HoconOnly) ? NameOf(row) : null;

    private static string NameOf(ConfigParameter row) =>
        Code(row.Name) + (row.Is(SettingTraits.Fixed) ? " *fixed*" : row.Is(SettingTraits.PerNode) ? " *per node*" : "");

    private sealed record Section(string Path, string Comment, List<Group> Groups);

    private sealed record Group(string Comment, List<(string Name, string Default)> Settings);
}
