using System.Collections;
using System.Text.RegularExpressions;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Loads the manual's configuration examples with the real loader.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class DocumentedConfigExampleTests : IDisposable
{
    private const string InCluster = """akkakv { gateway.host = "10.0.0.11", cluster { port = 7100, secret = "a-test-secret" } }""";

    /// <summary>
    /// Base configurations for the manual's examples, most of which are fragments. Each example must be valid when added to at least one base configuration.
    /// </summary>
    private static readonly string[] Contexts = ["akkakv {}", InCluster, InCluster + "\nakkakv.shards = [\"*\"]"];

    private static readonly Regex FileName = new(@"\A# (\w+\.conf)");

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Every_configuration_fragment_loads()
    {
        string[] paths = SettingPaths();
        var fragments = MarkdownPage.All.SelectMany(page => Fragments(page, paths).Select(text => (page, text))).ToList();
        string[] problems = [.. fragments.SelectMany(found => ProblemsOf(found.text).Select(problem => $"{found.page.Name}: {found.text}: {problem}"))];

        Assert.True(fragments.Count > 15, $"Only {fragments.Count} fragments were found.");
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    [Fact]
    public void Every_setting_that_is_named_by_its_full_path_exists()
    {
        string[] paths = SettingPaths();
        string[] unknown =
        [
            .. from page in MarkdownPage.All
               from code in page.InlineCode
               where Regex.IsMatch(code, @"^akkakv(\.[a-z-]+)+$") && !paths.Any(path => $"{path}.".StartsWith($"{code}.", StringComparison.Ordinal))
               where !IsOpenSection(code)
               select $"{page.Name}: {code}",
        ];
        Assert.True(unknown.Length == 0, string.Join('\n', unknown));
    }

    [Theory]
    [InlineData("akkakv.gateway.prot = 1")]
    [InlineData("akkakv.persistence.appendonly = perhaps")]
    public void A_wrong_fragment_is_detected(string fragment) => Assert.NotEmpty(ProblemsOf(fragment));

    [Theory]
    [InlineData("data.conf")]
    [InlineData("sentinel.conf")]
    [InlineData("router.conf")]
    public void The_files_for_three_machines_load_without_errors_or_warnings(string file)
    {
        foreach (string block in MarkdownPage.Named("separate-processes.md").Blocks)
        {
            if (FileName.Match(block) is { Success: true } name)
            {
                _directory.Write(name.Groups[1].Value, WithLocalFiles(block).Replace("${NODE_IP}", "\"10.0.0.12\""));
            }
        }

        LoadedConfiguration loaded = Load([Path.Combine(_directory.FullName, file)]);

        Assert.True(loaded.Problems.Count == 0, string.Join('\n', loaded.Problems));
        Assert.Empty(StartupWarnings.ListWarnings(loaded));
    }

    /// <summary>Whether a configuration section has entries with user-chosen names, which reference.conf therefore cannot list.</summary>
    private static bool IsOpenSection(string path) =>
        path is "akkakv.gateway.users" or "akkakv.sentinel.users" or "akkakv.sentinel.masters" or "akkakv.parameters";

    /// <summary>
    /// Finds the configuration examples on a manual page: code blocks that begin with <c>akkakv</c>, and inline assignments, which may leave that prefix out.
    /// </summary>
    private static IEnumerable<string> Fragments(MarkdownPage page, string[] paths) =>
        page.Blocks.Where(block => Regex.IsMatch(block, @"\A\s*akkakv(\.[\w.-]+)? *[={]")).Concat(
            from code in page.InlineCode
            let path = Regex.Match(code, @"^([\w.-]+) = [^$…]+$").Groups[1].Value
            where path.StartsWith("akkakv.", StringComparison.Ordinal) || paths.Any(known => known.Split('.')[1] == path.Split('.')[0])
            select path.StartsWith("akkakv.", StringComparison.Ordinal) ? code : $"akkakv.{code}");

    private string[] SettingPaths() =>
        [.. Load([]).Effective.Settings.Select(setting => setting.Key).Where(path => path.StartsWith("akkakv.", StringComparison.Ordinal))];

    private IReadOnlyList<string> ProblemsOf(string fragment)
    {
        string file = _directory.Write("fragment.conf", WithLocalFiles(fragment));
        return Contexts.Select(context => Load([_directory.Write("context.conf", context), file]).Problems).MinBy(problems => problems.Count)!;
    }

    /// <summary>Points the settings that name a secret file at a file that exists.</summary>
    private string WithLocalFiles(string text)
    {
        string secret = _directory.Write("secret", "a-test-secret").Replace('\\', '/');
        return Regex.Replace(text, "(?<=(password|secret)-file = \")[^\"]+", _ => secret);
    }

    private LoadedConfiguration Load(string[] files) =>
        ConfigurationLoader.Load(SystemDisk.Instance, files, [$"akkakv.data-dir={_directory.FullName}"], new Hashtable());
}
