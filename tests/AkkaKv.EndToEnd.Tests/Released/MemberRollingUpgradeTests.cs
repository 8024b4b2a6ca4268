using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using Xunit.Abstractions;
using static AkkaKv.EndToEnd.Tests.Released.RequiresReleasesFactAttribute;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>Upgrades the members of the last release's <c>akkakv start</c> one at a time, while clients increment counters at each running member.</summary>
[Collection(WholeMachineCollection.Name)]
public sealed class MemberRollingUpgradeTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Hold = "akkakv.sentinel.hold-feature-level=on";

    private readonly Dictionary<ClusterMember, CounterIncrementClients> _clients = [];
    private StartedCluster _cluster = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_clients.Values.Select(clients => clients.StopAsync()));
        foreach (var member in _clients.Keys)
        {
            output.WriteLine($"-- {member}\n{string.Join('\n', member.Log)}");
        }

        _cluster?.Dispose();
    }

    [RequiresReleasesFact]
    public Task Members_are_upgraded_rolled_back_while_the_level_is_held_and_upgraded_for_good_without_an_error() => UpgradeAsync(shards: 1);

    [RequiresReleasesFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task Six_members_with_two_shards_are_upgraded_and_rolled_back_without_an_error() => UpgradeAsync(shards: 2);

    private async Task UpgradeAsync(int shards)
    {
        _cluster = await StartedCluster.StartAsync(members: 3 * shards, new() { Program = LastRelease });
        await _cluster.AwaitStatusAsync($"{shards} shards", status => status.Shards.Length == shards);
        foreach (var member in _cluster.Members)
        {
            _clients[member] = new CounterIncrementClients(member.Host);
            await _clients[member].UseAsync(() => member.ConnectAsync());
        }

        await RestartEachAsync(TestProcess.Program, masterFirst: false, Hold);
        await _cluster.AwaitStatusAsync("a held level 2", status => status is { FeatureLevel: 2, FeatureLevelObstacle: "held by sentinel.hold-feature-level" });
        Assert.Equal("OK", (await _cluster.Members[0].CallAsync("ACL", "SETUSER", "made-while-held")).Text);

        await RestartEachAsync(LastRelease, masterFirst: false);
        Assert.Contains("made-while-held", (await _cluster.Members[1].CallAsync("ACL", "USERS")).Items.Select(user => user.Text));

        await RestartEachAsync(TestProcess.Program, masterFirst: true);
        foreach (var member in _cluster.Members)
        {
            await Eventually.TrueAsync(
                $"the new level at {member}", async () => await member.InfoAsync("replication", "feature_level") == $"{FeatureLevels.Supported}");
        }

        var master = await _cluster.MasterAsync();
        await AssertProgressAsync("the rise of the level");
        await _clients[master].UseAsync(() => _cluster.Members.First(member => member != master).ConnectAsync());
        await master.KillAsync();
        await AssertProgressAsync("the loss of the master");

        var (code, refusal) = await TestProcess.RunAsync(LastRelease, "start", "--data-dir", master.Directory);
        Assert.True(code != 0, refusal);
    }

    /// <summary>A member's own clients pause while it restarts, and then find their counters as they left them.</summary>
    private async Task RestartEachAsync(string program, bool masterFirst, params string[] settings)
    {
        var master = await _cluster.MasterAsync();
        foreach (var member in _cluster.Members.OrderBy(member => (member == master) != masterFirst))
        {
            await _clients[member].StopAsync();
            await member.RestartAsync(program, settings);
            await _cluster.AwaitHealthyAsync();
            await _clients[member].UseAsync(() => member.ConnectAsync());
            await AssertProgressAsync($"the start of {program} at {member}");
        }
    }

    private Task AssertProgressAsync(string after) => Task.WhenAll(_clients.Values.Select(clients => clients.AssertProgressAsync(after)));
}
