using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>What one shard copy of a machine saves does not undo a later change at the machine's other copies.</summary>
public sealed class CopySettingsTests(ITestOutputHelper output) : GrowthTestBase(output)
{
    private const string Setting = "lfu-log-factor";
    private const string AclFile = "/users.acl";

    [Fact]
    public void Users_and_settings_that_the_first_copy_has_saved_do_not_return_at_the_others()
    {
        Grow([20, 20, 20]);
        FormSecondShard();
        AtRouter("ACL SETUSER deleted on >old", "ACL SETUSER changed on >old", $"CONFIG SET {Setting} 1");
        World.Run(1_000);

        // The sentinels send this with every change of role.
        Assert.All(Operator.Machines, machine => Assert.Equal("OK", Ask(machine, "CONFIG", "REWRITE")));
        AtRouter("ACL DELUSER deleted", "ACL SETUSER changed resetpass >new", $"CONFIG SET {Setting} 2");
        RestartMachines();

        Assert.All(ConnectCopies(), copy => Assert.Equal("2", Call(copy, "CONFIG", "GET", Setting)[1].Text));
        Assert.Equal((0, 0, 6), (CountAccepting("deleted", "old"), CountAccepting("changed", "old"), CountAccepting("changed", "new")));
    }

    [Fact]
    public void A_user_that_was_in_the_ACL_file_before_a_copy_began_stays_deleted()
    {
        Grow([20, 20, 20]);
        foreach (var machine in Operator.Machines)
        {
            WriteFile(machine, AclFile, "");
            machine.Tuning = [.. machine.Tuning, $"gateway.acl-file={AclFile}"];
        }

        RestartMachines();
        AtRouter("ACL SETUSER deleted on >old", "ACL SAVE");
        FormSecondShard();

        AtRouter("ACL DELUSER deleted");
        RestartMachines();

        Assert.Equal(0, CountAccepting("deleted", "old"));
    }

    [Fact]
    public void A_saved_setting_that_the_configuration_has_overruled_does_not_return_with_the_old_configuration()
    {
        Grow([20, 20, 20]);
        FormSecondShard();
        Assert.All(ConnectCopies(), copy => Assert.Equal(("OK", "OK"), (Ask(copy, "CONFIG", "SET", Setting, "1"), Ask(copy, "CONFIG", "REWRITE"))));
        var tunings = Operator.Machines.ToDictionary(machine => machine, machine => machine.Tuning);

        Assert.All(Operator.Machines, machine => machine.Tuning = [.. machine.Tuning, $"keyspace.eviction.{Setting}=2"]);
        RestartMachines();
        Assert.All(Operator.Machines, machine => machine.Tuning = tunings[machine]);
        RestartMachines();

        Assert.All(ConnectCopies(), copy => Assert.Equal("10", Call(copy, "CONFIG", "GET", Setting)[1].Text));
    }

    [Fact]
    public void The_zone_and_the_maxmemory_that_the_first_copy_has_saved_hold_for_the_whole_machine()
    {
        Grow([20, 20, 20]);
        FormSecondShard();
        foreach (var machine in Operator.Machines)
        {
            Assert.Equal(("OK", "OK"), (Ask(machine, "CONFIG", "SET", "availability-zone", "north", "maxmemory", "30mb"), Ask(machine, "CONFIG", "REWRITE")));
        }

        RestartMachines();

        Assert.All(ConnectCopies(), copy => Assert.Equal("north", Call(copy, "CONFIG", "GET", "availability-zone")[1].Text));
        Assert.All(ConnectCopies(), copy => Assert.Equal($"{30 * Megabyte}", Call(copy, "CONFIG", "GET", "maxmemory")[1].Text));
    }

    private void FormSecondShard()
    {
        Operator.SetMinShards(2);
        AwaitShards(2, timeoutMs: 600_000);
        Assert.Null(Operator.Await(PatienceMs));
    }

    private void AtRouter(params string[] lines) => Assert.All(lines, line => Assert.False(Call(ConnectRouter(Node(1)), line.Split(' ')).IsError, line));

    private void RestartMachines()
    {
        World.Run(1_000);
        Stop([.. Operator.Machines]);
        Restart([.. Operator.Machines]);
        Assert.Null(Operator.Await(PatienceMs));
    }

    private List<SimulatedRespClient> ConnectCopies() =>
        [.. Operator.Machines.SelectMany(machine => machine.Copies.Select(copy => World.Cli.Connect(machine, copy.Port)))];

    private int CountAccepting(string user, string password) => ConnectCopies().Count(copy => Ask(copy, "AUTH", user, password) == "OK");
}
