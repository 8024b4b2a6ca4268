using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Machines of <c>akkakv start</c> that keep their directories and get other addresses.</summary>
public sealed class AddressChangeTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private MachineOperator Operator => field ??= new MachineOperator(World);

    [Fact]
    public void One_machine_and_then_all_move_without_a_resynchronisation_and_find_each_other_after_a_restart()
    {
        Form(3);
        var resynchronisations = 0;
        World.Logged += (_, line) => resynchronisations += line.Contains("Full resynchronisation", StringComparison.OrdinalIgnoreCase) ? 1 : 0;

        Operator.Move([Node(2)], rotates: false);
        AwaitKeys();
        Operator.Move(Operator.Machines, rotates: false);
        AwaitKeys();
        Assert.Equal(0, resynchronisations);

        Kill(Node(1), Node(2), Node(3));
        Restart(Node(2), Node(3));
        Await("a master without the first machine", () => Route(Node(3), "SET", "probe", "1") == "OK");
    }

    [Fact]
    public void A_machine_that_was_down_hears_where_the_others_have_gone()
    {
        Form(3);
        Kill(Node(3));
        Operator.Move([Node(1), Node(2)], rotates: false);
        Await("a master", () => Route(Node(2), "SET", "probe", "1") == "OK");

        Restart(Node(3));
        AwaitKeys();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_replica_does_not_follow_another_shards_master_that_has_taken_its_masters_address()
    {
        Form(6);
        Await("two shards", () => World.Monitoring.Masters.Count(master => Ask(master, "DBSIZE") != "0") == 2);
        World.MoveChecker.AwaitEnd();
        var masters = World.Monitoring.Masters.ToList();
        var replica = World.Monitoring.ShardOf(masters[0]).First(node => node != masters[0]);
        var misled = false;
        World.Fabric.Sent += (end, bytes) =>
            misled |= end.Host == masters[1].Address && end.Peer.Host == replica.Address
                && (bytes.StartsWith("+FULLRESYNC"u8) || bytes.StartsWith("+OK\r\n+OK"u8));

        // Without the cluster port, the replica does not hear of the move.
        Links.FirewallRule[] rules =
        [
            .. World.DataHosts.Except([replica]).Select(
                other => new Links.FirewallRule(other.Address, replica.Address, SimulatedClusterTopology.ClusterPort, Links.PacketDeliveryOutcome.Dropped)),
        ];
        var keys = Ask(replica, "DBSIZE");
        World.Fabric.Add(rules);
        Operator.Move(masters, rotates: true);
        World.Run(15_000);

        Assert.False(misled);
        Assert.Equal(keys, Ask(replica, "DBSIZE"));
        World.Fabric.Remove(rules);
        AwaitKeys();
    }

    [Fact]
    public void An_old_copy_of_a_machine_that_has_moved_ends()
    {
        Form(3);
        Stop(Node(3));
        var copy = Node(3).Disk.Snapshot();
        Operator.Move([Node(3)], rotates: false);
        Restart(Node(3));
        AwaitKeys();

        Kill(Node(3));
        Node(3).Disk.Restore(copy);
        Restart(Node(3));

        Await("the refusal", () => Node(3).StartError.Contains("this directory is an old copy", StringComparison.Ordinal));
        Kill(Node(3));
        Operator.Join(Node(3));
        Restart(Node(3));
        AwaitKeys();
    }

    private void Form(int machines)
    {
        Start(RosterWorld.Plain);
        OverlappingLeaseChecker.Watch(World);
        AwaitFeatureLevel();
        Assert.All(Enumerable.Range(0, 20), number => Assert.Equal("OK", Route(Node(1), "SET", $"key{number}", $"{number}")));
        Array.ForEach([.. Enumerable.Range(2, machines - 1).Select(Node)], Operator.Join);
        AwaitKeys();
    }

    private void AwaitKeys()
    {
        World.Run(2_000);
        Assert.Null(Operator.Await(PatienceMs));
        Assert.All(Operator.Machines, host => Assert.All(Enumerable.Range(0, 20), number => Assert.Equal($"{number}", Route(host, "GET", $"key{number}"))));
    }

    private string Route(SimulatedHost host, params string[] command)
    {
        var link = World.Cli.Connect(host, SimulatedClusterTopology.RouterPort);
        var reply = Ask(link, command);
        link.Close();
        return reply;
    }
}
