using System.Text.RegularExpressions;

namespace AkkaKv.Simulation.Scripted.Advice;

/// <summary>Each kind of problem that the status can show for machines needs a test that follows its advice.</summary>
[Trait("Suite", "Core")]
public sealed class MachineAdviceCoverageTests
{
    /// <summary>The kinds that a cluster of <c>akkakv start</c> at the newest feature level never shows, and why.</summary>
    private static readonly Dictionary<string, string> NeverShown = new()
    {
        ["elections_failing"] = "MachineAdvice drops it, because the shard's other problem has the cause",
        ["login_mismatch"] = "only below feature level 3, until the upgrade that it advises is complete",
        ["no_promotable_replica"] = "only for a shard without a quorum",
        ["no_quorum"] = "only for a shard without a quorum",
        ["unknown"] = "only for sentinels that are older than akkakv start",
    };

    private static string Root { get; } = FindRoot();

    [Fact]
    public void Each_kind_of_problem_has_a_test_that_follows_its_advice()
    {
        var kinds = Find("src/AkkaKv.Node/Health", """(?:\bnew(?: Health\w+)?|[?:] )\(\s*"([a-z_]+)",""");
        var followed = Find("tests/AkkaKv.Simulation/Scripted/Advice", """\bExpect\("([a-z_]+)",""");
        followed.UnionWith(Find("tests/AkkaKv.EndToEnd.Tests/Operations", """\bExpectAsync\(\w+, "([a-z_]+)","""));

        // The backup's process runs only beside a real node.
        kinds.UnionWith(Find("src/AkkaKv.Node/Health", "\"(backup_[a-z_]+)\""));
        followed.UnionWith(Find("tests/AkkaKv.EndToEnd.Tests/Backups", "\"(backup_[a-z_]+)\""));

        Assert.Equal("", string.Join(' ', kinds.Except(followed).Except(NeverShown.Keys)));
        Assert.Equal("", string.Join(' ', followed.Union(NeverShown.Keys).Except(kinds)));
    }

    private static SortedSet<string> Find(string folder, string pattern) =>
    [
        .. Directory.EnumerateFiles(Path.Combine(Root, folder), "*.cs").SelectMany(file => Regex.Matches(File.ReadAllText(file), pattern))
            .Select(match => match.Groups[1].Value),
    ];

    private static string FindRoot()
    {
        var directory = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(directory.FullName, "AkkaKv.sln")))
        {
            directory = directory.Parent ?? throw new DirectoryNotFoundException("The tests do not run inside the source tree.");
        }

        return directory.FullName;
    }
}
