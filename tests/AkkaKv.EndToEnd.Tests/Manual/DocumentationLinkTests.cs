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

    [Theory]
    [InlineData("missing.md")]
    [InlineData("docs/glossary.md#missing")]
    [InlineData("#missing")]
    public void A_broken_link_is_detected(string link) => Assert.False(Resolves(MarkdownPage.All.Single(page => page.Name == "README.md"), link));

    private static bool Resolves(MarkdownPage page, string link)
    {
        string[] parts = link.Split('#', 2);
        string target = parts[0].Length == 0 ? page.FullName : Path.Combine(Path.GetDirectoryName(page.FullName)!, parts[0]);
        return Path.Exists(target) && (parts.Length == 1 || new MarkdownPage(target).Anchors.Contains(parts[1]));
    }
}
