using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Manual.References;

/// <summary>The generated pages in docs/reference match the tables that they are made from. With <c>REWRITE_REFERENCES=1</c> the test writes them.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class GeneratedReferenceTests
{
    private const string RewriteVariable = "REWRITE_REFERENCES";

    private static readonly Dictionary<string, Func<string>> Pages = new()
    {
        ["commands.md"] = CommandReference.Write,
        ["settings.md"] = SettingReference.Write,
        ["metrics.md"] = MetricReference.Write,
        ["command-line.md"] = CommandLineReference.Write,
    };

    public static TheoryData<string> Names => [.. Pages.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_generated_page_is_current(string name)
    {
        string path = Path.Combine(MarkdownPage.Root, "docs", "reference", name);
        string expected = Pages[name]();
        if (Environment.GetEnvironmentVariable(RewriteVariable) == "1")
        {
            File.WriteAllText(path, expected);
        }

        Assert.True(
            File.Exists(path) && File.ReadAllText(path).ReplaceLineEndings("\n") == expected,
            $"docs/reference/{name} is not current. To rewrite it, run:\n"
            + $"{RewriteVariable}=1 dotnet test -c Release tests/AkkaKv.EndToEnd.Tests --filter FullyQualifiedName~{nameof(GeneratedReferenceTests)}");
    }

    [Fact]
    public void The_sample_reports_produce_every_metric_that_an_exporter_names()
    {
        string page = MetricReference.Write();
        string[] named =
        [
            .. Directory.GetFiles(Path.Combine(MarkdownPage.Root, "src", "AkkaKv.Server", "Metrics"), "*.cs")
                .SelectMany(file => Regex.Matches(File.ReadAllText(file), "\\.(?:Gauge|Counter|Summary|Histogram)\\(\\s*\"(\\w+)\","))
                .Select(call => call.Groups[1].Value),
        ];

        Assert.True(named.Length > 50, $"Only {named.Length} metrics were found.");
        Assert.All(named, name => Assert.True(page.Contains($"`{name}`", StringComparison.Ordinal), $"No sample in MetricReference produces {name}."));
    }
}
