using System.Text.RegularExpressions;
using System.Xml.Linq;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Manual;
using AkkaKv.Hosting;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>Everything shows the version that Directory.Build.props sets. tests/try-packages checks the packages.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class VersionTests
{
    private static readonly string Version = XDocument.Parse(Read("Directory.Build.props")).Descendants("Version").Single().Value;

    [Fact]
    public async Task The_program_prints_the_version()
    {
        using TestProcess process = TestProcess.AkkaKv("--version");

        Assert.Equal(0, await process.EndAsync());
        Assert.Equal(Version, process.Output.Trim());
    }

    [Fact]
    public async Task INFO_has_the_version()
    {
        await using var server = await AkkaKvServer.StartAsync();

        Assert.Equal(Version, await RespConnection.InfoAsync(server.EndPoint.Port, "server", "akkakv_version"));
    }

    [Theory]
    [InlineData("docker/Dockerfile", "image.version=\"(.+)\"")]
    [InlineData("docker/helm/akkakv/Chart.yaml", "(?m)^version: (.+)")]
    [InlineData("docker/helm/akkakv/Chart.yaml", "appVersion: \"(.+)\"")]
    [InlineData("docker/helm/akkakv/values.yaml", @"localhost/akkakv:(\S+)")]
    [InlineData("docs/guides/kubernetes.md", @"localhost/akkakv:(\S+)")]
    public void A_file_that_cannot_read_the_version_repeats_it(string file, string pattern) =>
        Assert.Equal([Version], Regex.Matches(Read(file), pattern).Select(match => match.Groups[1].Value).Distinct());

    private static string Read(string file) => File.ReadAllText(Path.Combine(MarkdownPage.Root, file));
}
