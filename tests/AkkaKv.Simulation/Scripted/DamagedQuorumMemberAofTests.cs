using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests the restart of quorum members whose append-only files were damaged while they were down.</summary>
public sealed class DamagedQuorumMemberAofTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string Value = "amount=1000";

    [Fact]
    public void A_master_with_a_damaged_file_moves_it_aside_and_resynchronises_but_not_while_the_others_are_away()
    {
        Start(new());
        var (master, replicas) = (Master, Replicas);
        var increment = WriteAndKill(master);
        WriteFile(master, increment, ReadFile(master, increment).Replace(Value, "amount=9000", StringComparison.Ordinal));

        Pause(replicas[0]);
        Restart(master);
        AwaitLog(master, "Start the other data nodes");
        Await("the refusal to start", () => master.FailedStarts > 0);
        Assert.Empty(KeptFiles(master));

        Resume(replicas[0]);
        AwaitOrder();
        Assert.All(World.DataHosts.Append(Router), host => Assert.Equal(Value, Ask(host, "GET", "balance")));
        Assert.Contains("amount=9000", ReadFile(master, Assert.Single(KeptFiles(master), path => Path.GetFileName(path) == Path.GetFileName(increment))));
    }

    [Fact]
    public void Zeros_at_the_end_of_a_killed_members_file_count_as_damage_not_as_an_interrupted_write()
    {
        Start(new());
        var replica = Replicas[0];
        var increment = WriteAndKill(replica);
        var text = ReadFile(replica, increment);
        WriteFile(replica, increment, text[..text.IndexOf(Value, StringComparison.Ordinal)].PadRight(text.Length, '\0'));

        Restart(replica);

        AwaitLog(replica, "zeros have replaced the data");
        AwaitReply(Value, replica, "GET", "balance");
        Assert.NotEmpty(KeptFiles(replica));
    }

    [Fact]
    public void A_damaged_member_starts_although_its_shard_has_replaced_it()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards, SentinelTuning = ["sentinel.replace-after=5s"] });
        var master = MasterOf("shard1");
        var replica = World.DataHosts.First(node => node != master);
        var increment = WriteAndKill(replica);
        WriteFile(replica, increment, ReadFile(replica, increment).Replace(Value, "amount=9000", StringComparison.Ordinal));
        Node(4).IsWanted = true;
        Node(4).Start();
        Await("the replacement", () => !Info(master, "replication", "quorum_standing").Contains(replica.Plan.DataAddress, StringComparison.Ordinal));

        Restart(replica);

        AwaitLog(replica, "The damaged files are moved");
        Assert.Equal(0, replica.FailedStarts);
    }

    /// <summary>Writes a key, kills the node, and returns the path of the node's append-only file that contains the write.</summary>
    private string WriteAndKill(SimulatedHost node)
    {
        Assert.Equal("OK", Ask(Router, "SET", "balance", Value));
        World.Run(100);
        Kill(node);
        return node.Disk.Files.Single(file => file.Path.EndsWith(".incr.aof", StringComparison.Ordinal)
            && ReadFile(node, file.Path).Contains(Value, StringComparison.Ordinal)).Path;
    }
}
