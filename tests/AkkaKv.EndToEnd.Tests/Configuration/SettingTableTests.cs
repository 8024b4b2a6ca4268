using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Tests that the table of settings (<see cref="Setting"/>) matches reference.conf.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class SettingTableTests
{
    private readonly LoadedConfiguration _reference = ConfigurationLoader.Load(SystemDisk.Instance, [], [], new Hashtable());

    /// <summary>
    /// Loading reference.conf reports a problem for each path in it that no code reads ("is not a setting"), and for each setting that it lacks ("is missing").
    /// </summary>
    [Fact]
    public void Exactly_the_paths_of_the_reference_are_read() => Assert.Empty(_reference.Problems);

    [Fact]
    public void The_path_of_every_row_is_read()
    {
        NodeSettings.Read(new Dictionary<string, SettingEntry>(), SystemDisk.Instance, out var missing);
        Assert.All(ConfigTable.ByPath.Keys, path => Assert.Contains(missing, problem => $"{problem.Path}.".StartsWith($"{path}.", StringComparison.Ordinal)));
    }

    [Fact]
    public void Every_name_and_alias_belongs_to_one_row()
    {
        Assert.Distinct(ConfigTable.All.SelectMany(row => new[] { row.Name, row.Alias }).OfType<string>(), StringComparer.OrdinalIgnoreCase);
        Assert.All(ConfigTable.All, row => Assert.Same(row, ConfigTable.Find(row.Alias ?? row.Name)));
    }

    [Fact]
    public void The_reference_has_the_default_of_each_row_unless_it_differs_on_purpose()
    {
        var (configured, bare) = (new ServerSettings(), new ServerSettings());
        _reference.Settings!.Values.CopyTo(configured);
        Assert.Equal(
            ["bind", "repl-backlog-size", "save"],
            ConfigTable.ByPath.Values.Where(row => row.Show(configured) != row.Show(bare)).Select(row => row.Name).Order(StringComparer.Ordinal));
    }
}
