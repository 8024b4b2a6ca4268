using AkkaKv.Cluster.Machines;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Host;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>What an operator reads when a state file stops a start.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class DamagedStateFileTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("\0\0\0\0")]
    [InlineData("{\"format\":")]
    [InlineData("[1]")]
    public void A_damaged_file_gets_one_sentence_with_the_remedy(string content)
    {
        var (disk, directory) = (SystemDisk.Instance, _directory.FullName);
        Check<FormatException>("place.json", "join the cluster again", () => new ShardAssignmentFile(disk, directory).Read());
        Check<FormatException>("roster", "join the cluster again", () => new RosterFile(disk, directory).Read());
        Check<FormatException>("sentinel.json", "remove it", () => new SentinelStateFile(disk, directory).Read());
        Check<FormatException>("settings.json", "remove it", () => new ConfigRewriteFile(disk, directory).Read());
        Check<NodeStartException>("cluster.json", "remove the file", () => new ClusterRecordFile(disk, directory).Read(membership: null));

        void Check<T>(string name, string remedy, Action read)
            where T : Exception
        {
            File.WriteAllText(Path.Combine(directory, name), content);
            Assert.Matches($"is damaged: [^.]*{remedy}[^.]*$", Assert.Throws<T>(read).Message);
        }
    }

    [Fact]
    public void The_votes_of_another_version_are_not_called_damaged()
    {
        _directory.Write("sentinel.json", "{\"format\": 2}");
        var failure = Assert.Throws<FormatException>(() => new SentinelStateFile(SystemDisk.Instance, _directory.FullName).Read());
        Assert.Contains("has format 2", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_does_not_start_with_an_emptied_configuration()
    {
        _directory.Write("akkakv.conf", "");
        using var machine = new StartDirectory(_directory.FullName);
        Assert.Contains("is empty: put a copy back", Assert.Throws<AdminException>(machine.CheckNotEmptied).Message, StringComparison.Ordinal);
    }
}
