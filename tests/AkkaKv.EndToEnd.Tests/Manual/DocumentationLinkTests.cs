using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Manual;

[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class DocumentationLinkTests
{
    [Fact]
    public void Every_relative_link_leads_to_a_file_and_a_heading()
    {
        var links = MarkdownPage.All.SelectMany(page => page.Links.Where(link => !link.Contains("://")).Select(link => (page, link))).ToList();
        string[] broken = [.. links.Where(found => !Resolves(found.page, found.link)).Select(found => $"{found.page.Name}: {found.link}")];

        Assert.True(links.Count > 100, $"Only {links.Count} links were found.");
        Assert.True(broken.Length == 0, string.Join('\n', broken));
    }

    [Fact]
    public void Every_page_is_in_the_index()
    {
        string docs = Path.Combine(MarkdownPage.Root, "docs");
        string index = Path.Combine(docs, "README.md");
        var linked = new MarkdownPage(index).Links.Select(link => Path.GetFullPath(link.Split('#')[0], docs));

        Assert.Empty(Directory.GetFiles(docs, "*.md", SearchOption.AllDirectories).Except([index, .. linked]));
    }

    [Fact]
    public void Every_page_that_the_program_or_its_files_name_exists()
    {
        string[] folders = ["src", "hocon", "docker"];
        var named = folders.SelectMany(folder => SourceFiles(Path.Combine(MarkdownPage.Root, folder)))
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), @"(?<![\w/])docs/[\w/-]+\.md(#[\w-]+)?").Select(path => (file, path.Value))).ToList();
        var readme = new MarkdownPage(Path.Combine(MarkdownPage.Root, "README.md"));

        Assert.NotEmpty(named);
        Assert.All(named, found => Assert.True(Resolves(readme, found.Value), $"{found.file} names {found.Value}"));
    }

    [Theory]
    [InlineData("missing.md")]
    [InlineData("docs/reference/glossary.md#missing")]
    [InlineData("#missing")]
    public void A_broken_link_is_detected(string link) => Assert.False(Resolves(MarkdownPage.All.Single(page => page.Name == "README.md"), link));

    private static IEnumerable<string> SourceFiles(string directory) => Directory.GetDirectories(directory)
        .Where(child => Path.GetFileName(child) is not ("bin" or "obj")).SelectMany(SourceFiles).Concat(Directory.GetFiles(directory));

    private static bool Resolves(MarkdownPage page, string link)
    {
        string[] parts = link.Split('#', 2);
        string target = parts[0].Length == 0 ? page.FullName : Path.Combine(Path.GetDirectoryName(page.FullName)!, parts[0]);
        return Path.Exists(target) && (parts.Length == 1 || new MarkdownPage(target).Anchors.Contains(parts[1]));
    }
}
