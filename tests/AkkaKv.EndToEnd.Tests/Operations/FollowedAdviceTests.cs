using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>Each step breaks a cluster, reads what a command or the status advises, does that, and gets a healthy cluster with its key.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
public sealed class FollowedAdviceTests
{
    [LinuxFact]
    public async Task A_machine_that_refuses_to_start_is_mended_as_its_error_says()
    {
        using StartedCluster cluster = await StartWithKeyAsync();
        var (seed, broken) = (cluster.Members[0], cluster.Members[2]);
        string[] start = ["start", "--data-dir", broken.Directory];

        await broken.KillAsync();
        string configuration = File.ReadAllText(broken.PathOf("akkakv.conf"));
        File.WriteAllText(broken.PathOf("akkakv.conf"), "");
        await RefusesAsync("put a copy back", start);
        File.WriteAllText(broken.PathOf("akkakv.conf"), configuration);
        await broken.RestartAsync();
        await AssertHealthyAsync(cluster);

        await broken.KillAsync();
        File.WriteAllText(Path.Combine(broken.DataFolder, "place.json"), "");
        await RefusesAsync("move the whole data directory aside and join the cluster again", start);
        Directory.Move(broken.Directory, broken.Directory + "-damaged");
        await RefusesAsync("If the disk is lost, give --advertise, --join and --token-file", [.. start, "--no-new-cluster"]);
        await RefusesAsync("Give --join and --token-file to return to it", [.. start, "--advertise", broken.Host]);
        await broken.MoveAsync(broken.Host, "--join", seed.Host, "--token-file", seed.PathOf("join-token"));
        await AssertHealthyAsync(cluster);

        await cluster.JoinAsync();
        await cluster.AwaitHealthyAsync();
        await RunAsync($"akkakv cluster remove {broken.Host} --yes --data-dir DIR", seed);
        await broken.Process.EndAsync(StartedCluster.Patience);
        await RefusesAsync("move its whole directory away, and join", start);
        Directory.Move(broken.Directory, broken.Directory + "-removed");
        await broken.MoveAsync(broken.Host, "--join", seed.Host, "--token-file", seed.PathOf("join-token"));
        await AssertHealthyAsync(cluster);
    }

    [LinuxFact]
    public async Task The_commands_that_the_status_and_refusals_name_work_as_they_are_written()
    {
        using StartedCluster cluster = await StartWithKeyAsync();
        var (first, second, third) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        cluster.ExpectFaults();

        await RunAsync("akkakv cluster pause --data-dir DIR", first);
        await RunAsync((await ExpectAsync(cluster, "balance_paused", "Resume it")).Command!, second);
        await AwaitGoneAsync(cluster, "balance_paused");

        await RunAsync("akkakv cli --data-dir DIR config set min-replicas-to-write 2", first);
        await RunAsync((await ExpectAsync(cluster, "too_few_replicas", "Turn the setting off")).Command!, second);
        await AwaitGoneAsync(cluster, "too_few_replicas");

        File.WriteAllText(third.PathOf("password"), "edited by hand");
        await RunAsync((await ExpectAsync(cluster, "password_mismatch", "one new password")).Command!, second);
        await AwaitGoneAsync(cluster, "password_mismatch");

        File.WriteAllText(first.PathOf("chosen"), "a chosen password");
        string[] rotatePassword = ["rotate", "password", "--data-dir", first.Directory, "--password-file", first.PathOf("chosen")];
        await RunAsync(FindCommand(await RefusesAsync("The last rotation is not finished", rotatePassword)), first);
        await RunAsync("akkakv rotate token --data-dir DIR", first);
        await RunAsync(FindCommand(await RefusesAsync("The token's rotation is not finished", rotatePassword)), first);
        await RunAsync("akkakv rotate token --data-dir DIR", first);
        await RunAsync((await ExpectAsync(cluster, "rotation_open", "run the command")).Command!, second);
        await AwaitGoneAsync(cluster, "rotation_open");

        await Task.WhenAll(second.KillAsync(), third.KillAsync());
        await RefusesAsync("Start the missing machines", ["cluster", "remove", third.Host, "--data-dir", first.Directory, "--yes"]);
        await Task.WhenAll(second.RestartAsync(), third.RestartAsync());
        await AssertHealthyAsync(cluster);
    }

    [LinuxFact]
    public async Task The_last_resort_of_the_status_recovers_the_cluster()
    {
        using StartedCluster old = await StartWithKeyAsync();
        ClusterMember survivor = old.Members[2];
        await Task.WhenAll(old.Members[0].KillAsync(), old.Members[1].KillAsync());
        string recover = await Eventually.ResultAsync("the advice to recover", async () =>
        {
            var (_, json) = await TestProcess.RunAsync(TestProcess.Program, "status", "--data-dir", survivor.Directory, "--json");
            string advice = string.Concat(StatusJson.TryRead(json)?.Problems.Select(problem => problem.Advice) ?? []);
            return Regex.Match(advice, "akkakv recover .*?DIR") is { Success: true } found ? found.Value : null;
        }, StartedCluster.Patience);

        await survivor.StopAsync();
        await RefusesAsync("Then add --yes", Split(recover, survivor));
        await RunAsync(recover + " --yes", survivor);
        using StartedCluster cluster = await StartedCluster.OpenAsync([(survivor.Host, survivor.Directory)]);
        await Task.WhenAll(cluster.JoinAtAsync(old.Members[0].Host), cluster.JoinAtAsync(old.Members[1].Host));
        await AssertHealthyAsync(cluster);
    }

    [LinuxFact]
    public async Task A_standby_whose_primary_is_lost_is_promoted()
    {
        using StartedCluster primary = await StartedCluster.StartAsync(members: 1);
        using StartedCluster standby = await StartedCluster.StartAsync(members: 1);
        var (east, west) = (primary.Members[0], standby.Members[0]);
        standby.ExpectFaults();
        Assert.Equal("OK", (await east.CallAsync("SET", "greeting", "hello")).Text);
        await RunAsync($"akkakv standby add {west.Host} --password-file {west.PathOf("password")} --data-dir DIR", east);
        await RunAsync($"akkakv standby follow {east.Host} --password-file {east.PathOf("password")} --data-dir DIR", west);
        await standby.AwaitStatusAsync("a whole copy", status => status.Standby is { LagMs: < 5_000 });

        await east.KillAsync();
        await ExpectAsync(standby, "standby_behind", "run akkakv standby promote");
        await RunAsync("akkakv standby promote --data-dir DIR", west);

        await standby.AwaitStatusAsync("a primary", status => status.Standby is { IsPrimary: true } && !status.Problems.Any(Is("standby_behind")));
        Assert.Equal(10, (await west.CallAsync("APPEND", "greeting", " west")).Integer);
    }

    private static async Task<StartedCluster> StartWithKeyAsync()
    {
        StartedCluster cluster = await StartedCluster.StartAsync();
        using RespConnection client = await cluster.ConnectAsync();
        await client.CallAsync("SET", "key", "kept");
        await client.CallAsync("WAIT", "2", "30000");
        return cluster;
    }

    private static async Task AssertHealthyAsync(StartedCluster cluster)
    {
        await cluster.AwaitHealthyAsync();
        foreach (ClusterMember member in cluster.Members)
        {
            Assert.Equal("kept", (await member.CallAsync("GET", "key")).Text);
        }
    }

    /// <summary>MachineAdviceCoverageTests looks for these calls.</summary>
    private static async Task<HealthProblem> ExpectAsync(StartedCluster cluster, string kind, string advice)
    {
        HealthProblem problem = (await cluster.AwaitStatusAsync(kind, status => status.Problems.Any(Is(kind)))).Problems.First(Is(kind));
        Assert.Contains(advice, problem.Advice, StringComparison.Ordinal);
        return problem;
    }

    private static async Task AwaitGoneAsync(StartedCluster cluster, string kind)
    {
        await cluster.AwaitStatusAsync($"the end of {kind}", status => !status.Problems.Any(Is(kind)));
        await AssertHealthyAsync(cluster);
    }

    private static Func<HealthProblem, bool> Is(string kind) => problem => problem.Kind == kind;

    private static string FindCommand(string output) => Regex.Match(output, "First run: (akkakv .*)").Groups[1].Value.Trim();

    private static string[] Split(string command, ClusterMember member) =>
        [.. command.Split(' ').Skip(1).Select(word => word == "DIR" ? member.Directory : word)];

    private static async Task RunAsync(string command, ClusterMember member)
    {
        using TestProcess process = TestProcess.AkkaKv(Split(command, member));
        Assert.True(await process.EndAsync(StartedCluster.Patience) == 0, $"{command}: {process.Output}");
    }

    private static async Task<string> RefusesAsync(string advice, string[] arguments)
    {
        using TestProcess process = TestProcess.AkkaKv(arguments);
        Assert.True(await process.EndAsync(StartedCluster.Patience) != 0 && process.Output.Contains(advice, StringComparison.Ordinal), process.Output);
        return process.Output;
    }
}
