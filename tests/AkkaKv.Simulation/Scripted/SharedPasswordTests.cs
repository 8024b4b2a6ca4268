using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The machines of <c>akkakv start</c> keep their password equal without the command that has changed it.</summary>
[Trait("Suite", "Core")]
public sealed class SharedPasswordTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void Machines_that_were_down_or_join_later_fetch_both_steps_of_a_rotation()
    {
        Start(RosterWorld.Plain with { HasPassword = true, RotatesSecrets = true });
        var machines = new MachineOperator(World);
        var rotator = new PasswordRotator(World, machines);
        machines.Join(Node(2));
        machines.Join(Node(3));
        Assert.Null(machines.Await(PatienceMs));
        var client = new CountingClient(World.Queue, World.Cli.Connect(Node(1), SimulatedClusterTopology.RouterPort), "counter");

        Kill(Node(3));
        rotator.TakeStep();
        Await("both passwords at two machines", () => HasPrevious(Node(1)) && HasPrevious(Node(2)));
        Restart(Node(3));
        rotator.Check();
        machines.Join(Node(4));
        rotator.Check();

        Kill(Node(4));
        rotator.TakeStep();
        Await("one password at the founder", () => !HasPrevious(Node(1)));
        Assert.True(HasPrevious(Node(4)));
        Restart(Node(4));
        rotator.Check();

        var count = client.Count;
        Await("more writes", () => client.Count > count);
        Assert.StartsWith("NOPERM", Ask(Node(1), "CLIENT", "ROUTED", "SECRETS", ""));
    }

    private static bool HasPrevious(SimulatedHost host) => ReadFile(host, MachineSecrets.PasswordFile + ".previous").Length > 0;
}
