using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Node.Health;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted.Advice;

/// <summary>A test that breaks a cluster of <c>akkakv start</c>, reads the status, does what that says, and gets a healthy cluster with its keys.</summary>
public abstract class MachineAdviceTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private protected const int DataPort = SimulatedClusterTopology.DataPort, ClusterPort = SimulatedClusterTopology.ClusterPort;
    private protected const string CheckPorts = "that the machines reach each other at the ports";

    private const int Keys = 10;

    private readonly HashSet<string> _expected = [];
    private readonly List<FirewallRule> _rules = [];

    private protected MachineOperator Operator => field ??= new MachineOperator(World);

    private protected SimulatedHost[] All => [.. Operator.Machines];

    /// <summary>The status that was read last.</summary>
    private protected ClusterStatus Status { get; private set; } = null!;

    /// <summary>Starts a cluster whose first machine is a master, and writes some keys.</summary>
    private protected void Form(int machines, ClusterOptions? options = null, int? shards = null)
    {
        Start(options ?? RosterWorld.Plain);
        Join([.. World.Hosts.Take(1..Math.Min(machines, 3))]);
        Join([.. World.Hosts.Take(3..Math.Max(machines, 3))]);
        var voters = machines switch { < 3 => 1, < 5 => 3, _ => 5 };
        AwaitStatus("a formed cluster", status => status.Moves.Length == 0 && status.Machines.Count(machine => machine.Voter) == voters
            && status.Shards.Count(shard => shard.Slots.Length > 0) == (shards ?? Math.Max(1, machines / 3))
            && (machines < 3 || status.Health == HealthLevel.Healthy));
        WriteKeys();
    }

    private protected void WriteKeys()
    {
        Assert.All(Enumerable.Range(0, Keys), number => Assert.Equal("OK", Route("SET", $"key {number}", "kept")));
        World.Run(2_000);
    }

    private protected void Join(params SimulatedHost[] hosts)
    {
        Array.ForEach(hosts, Operator.Join);
        Assert.Null(Operator.Await(PatienceMs));
    }

    /// <summary>Waits for a problem whose advice has the given words. <see cref="MachineAdviceCoverageTests"/> looks for these calls.</summary>
    private protected HealthProblem Expect(string kind, string advice, SimulatedHost? at = null)
    {
        _expected.Add(kind);
        AwaitStatus($"{kind} with '{advice}'", status => Array.Exists(status.Problems, Matches), at);
        return Status.Problems.First(Matches);

        bool Matches(HealthProblem problem) => problem.Kind == kind && problem.Advice.Contains(advice, StringComparison.Ordinal);
    }

    /// <summary>Waits until each machine says that the cluster is healthy and that the expected problems are gone, and checks the keys.</summary>
    private protected void AwaitHealthy()
    {
        Assert.Null(Operator.Await(PatienceMs));
        foreach (var host in All)
        {
            AwaitStatus($"health at {host}", status => status.Health == HealthLevel.Healthy && !status.Problems.Any(one => _expected.Contains(one.Kind)), host);
        }

        Assert.All(Enumerable.Range(0, Keys), number => Assert.Equal("kept", Route("GET", $"key {number}")));
    }

    private protected void AwaitStatus(string what, Func<ClusterStatus, bool> condition, SimulatedHost? at = null)
    {
        for (var endMs = World.Queue.NowMs + PatienceMs; !(TryReadStatus(at) && condition(Status)); World.Run(100))
        {
            Assert.True(World.Queue.NowMs < endMs, $"No {what}, but: {Describe(Status)}");
        }
    }

    /// <summary>Starts the machines that a problem names, as its command does.</summary>
    private protected void StartNamedMachines(HealthProblem problem)
    {
        Assert.Equal("akkakv start --data-dir DIR --no-new-cluster", problem.Command);
        Restart([.. problem.Text.Split(": ")[1].TrimEnd('.').Split(", ").Select(HostAt)]);
    }

    /// <summary>Sends what the lines of <c>akkakv cli</c> would send, and returns the last reply.</summary>
    private protected string RunCli(string? commands)
    {
        var reply = "";
        foreach (var line in commands!.Split('\n'))
        {
            reply = line.Replace($"-p {DataPort} --data-dir DIR ", $"-p {DataPort} ", StringComparison.Ordinal).Split(' ') switch
            {
                ["akkakv", "cli", "--data-dir", "DIR", .. var words] => Route(words),
                ["akkakv", "cli", "-h", var host, "-p", var port, .. var words] => Send(HostAt(host), int.Parse(port, CultureInfo.InvariantCulture), words),
                _ => throw new ArgumentException($"Not a command of akkakv cli: {line}"),
            };
        }

        return reply;
    }

    /// <summary>Reads the plan that a problem's command shows, and then accepts the loss.</summary>
    private protected void AcceptLoss(HealthProblem problem)
    {
        Assert.Contains("May be lost", RunCli(problem.Command), StringComparison.Ordinal);
        Assert.Equal("OK", RunCli(problem.Command!.Replace(" dryrun", "", StringComparison.Ordinal)));
    }

    /// <summary>Closes a port in both directions between some machines and all others.</summary>
    private protected void Block(int port, SimulatedHost[] hosts, PacketDeliveryOutcome effect = PacketDeliveryOutcome.Rejected)
    {
        foreach (var (one, other) in hosts.SelectMany(host => All.Except([host]).Select(other => (host.Address, other.Address))))
        {
            Block(new FirewallRule(one, other, port, effect), new FirewallRule(other, one, port, effect));
        }
    }

    private protected void Block(params FirewallRule[] rules)
    {
        _rules.AddRange(rules);
        World.Fabric.Add(rules);
    }

    private protected void OpenPorts()
    {
        World.Fabric.Remove(_rules);
        _rules.Clear();
    }

    /// <summary>Restarts machines one after the other, with further settings.</summary>
    private protected void RestartWith(SimulatedHost[] hosts, params string[] settings)
    {
        foreach (var host in hosts)
        {
            Stop(host);
            host.Tuning = settings;
            Restart(host);
            World.Run(5_000);
        }
    }

    private protected string Route(params string[] command) => Send(All.First(host => host.IsServing), SimulatedClusterTopology.RouterPort, command);

    private protected string Send(SimulatedHost host, int port, params string[] command)
    {
        string? answer = null;
        World.Cli.Ask(host, port, command, reply => answer = reply is { Items.Count: > 0 } ? reply.ToString() : reply?.Text ?? NoAnswer);
        Await("a reply", () => answer is not null);
        return answer!;
    }

    private protected SimulatedHost HostAt(string address) => World.Hosts.Single(host => host.Address == address);

    private static string Describe(ClusterStatus? status) => string.Join('\n', status?.Problems.Select(one => $"{one.Kind}: {one.Text}") ?? []);

    /// <summary>Reads the status. Whatever it says on the way, it must speak of machines.</summary>
    private bool TryReadStatus(SimulatedHost? at)
    {
        if ((at ?? All.FirstOrDefault(host => host.IsServing)) is not { } host || new StatusReader(World).Read(host) is not { } status)
        {
            return false;
        }

        Status = status;
        var texts = status.Problems.SelectMany(problem => (string[])[problem.Text, problem.Advice, problem.Command ?? ""]).Append(status.Summary);
        var prose = Regex.Replace(string.Join('\n', texts), "sentinel (accept-data-loss|remove)", "");
        Assert.DoesNotMatch($"(?i)sentinel|data node|router|redis-cli|akkakv node|:{DataPort}", prose);
        return true;
    }
}
