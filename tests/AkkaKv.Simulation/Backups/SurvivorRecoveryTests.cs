using AkkaKv.Backup;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Scripted;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>What <c>akkakv recover</c> takes from the directories of stopped machines, and what it calls a loss.</summary>
public sealed class SurvivorRecoveryTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private MachineOperator Operator => field ??= new MachineOperator(World);

    private SurvivorRecovery Recovery => field ??= new SurvivorRecovery(World);

    [Fact]
    [Trait("Suite", "Long")]
    public void One_of_three_machines_gives_back_keys_users_settings_functions_and_indexes()
    {
        Form(3);
        Do("SET", "text", "1", "EX", "10000");
        Do("HSET", "doc:1", "title", "hello");
        Do("ACL", "SETUSER", "app", "on", ">secret", "~text", "+get", "(~doc:* +hget)");
        Do("CONFIG", "SET", "slowlog-max-len", "77");
        Do("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('one', function() return 1 end)");
        Do("FT.CREATE", "docs", "PREFIX", "1", "doc:", "SCHEMA", "title", "TEXT");
        World.Run(2_000);
        var expected = ClusterContentsReader.Read(World);
        Kill(Node(1), Node(2), Node(3));

        var founder = Recovery.Recover(Recovery.Copy(Node(3)));

        Assert.Empty(Recovery.Losses);
        Assert.Equal(expected, ClusterContentsReader.Read(founder.World));
        Assert.Equal("77", Call(founder, "CONFIG", "GET", "slowlog-max-len")[1].Text);
        Assert.Equal("1", Ask(founder, "FCALL", "one", "0"));
        Assert.Equal("1", Call(founder, "FT.SEARCH", "docs", "hello")[0].Text);
        var client = Connect(founder);
        Assert.Equal("OK", Ask(client, "AUTH", "app", "secret"));
        Assert.Equal("hello", Ask(client, "HGET", "doc:1", "title"));
        Assert.StartsWith("NOPERM", Ask(client, "DEL", "text"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_successor_of_a_deposed_master_wins_although_its_log_is_shorter()
    {
        Form(3);
        var deposed = World.Monitoring.Masters.Single();
        var others = World.DataHosts.Except([deposed]).ToArray();
        var link = Connect(deposed);
        Assert.Equal("PONG", Ask(link, "PING"));
        World.Fabric.Add(others.SelectMany(other => new FirewallRule[]
        {
            new(deposed.Address, other.Address, null, PacketDeliveryOutcome.Dropped), new(other.Address, deposed.Address, null, PacketDeliveryOutcome.Dropped),
        }));
        link.Call(["SET", "unconfirmed", new string('x', 50_000)], PatienceMs, _ => { });
        Await("a new master", () => Route(others[0], "SET", "confirmed", "1") == "OK");
        World.Run(2_000);
        Kill([deposed, .. others]);
        Assert.Contains(deposed.Disk.Files, file => file.Length > 50_000);

        var founder = Recovery.Recover(Recovery.Copy(deposed), Recovery.Copy(others[0]));

        Assert.Equal(["confirmed"], Call(founder, "KEYS", "*").Items.Select(key => key.Text));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Every_shard_is_taken_in_and_a_missing_one_is_a_loss()
    {
        Form(3);
        Do(["MSET", .. Enumerable.Range(0, 100).SelectMany(number => new[] { $"key{number}", "1" })]);
        World.Run(2_000);
        var beforeSplit = Recovery.Copy(Node(2));
        Array.ForEach([Node(4), Node(5), Node(6)], Operator.Join);
        Assert.Null(Operator.Await(PatienceMs));
        Await("two shards", () => World.Monitoring.Masters.Count(master => Ask(master, "DBSIZE") != "0") == 2);
        World.MoveChecker.AwaitEnd();
        Do("DEL", "key0", "key1", "key2", "key3", "key4", "key5");
        World.Run(5_000);
        var expected = ClusterContentsReader.Read(World);
        Kill([.. World.DataHosts]);

        Assert.Equal(expected, ClusterContentsReader.Read(Recovery.Recover(Recovery.Copy(Node(1)), Recovery.Copy(Node(5))).World));
        Assert.Empty(Recovery.Losses);

        // The old copy still has the keys that have moved. Those that were deleted after the move must stay so.
        var mixed = ClusterContentsReader.Read(Recovery.Recover(beforeSplit, Recovery.Copy(Node(5))).World);
        Assert.InRange(mixed.Count, expected.Count + 1, 99);

        var half = ClusterContentsReader.Read(Recovery.Recover(Recovery.Copy(Node(5))).World);
        Assert.Contains("No directory of shard1", Assert.Single(Recovery.Losses), StringComparison.Ordinal);
        Assert.InRange(half.Count, 1, expected.Count - 1);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_keys_of_a_move_survive_a_slot_map_that_does_not_have_its_end()
    {
        Form(3);
        Do(["MSET", .. Enumerable.Range(0, 100).SelectMany(number => new[] { $"key{number}", "1" })]);
        var (mapFile, duringMove) = (PathOf(Node(1), "cluster.json"), (byte[]?)null);
        Node(1).Disk.Changed += () => duringMove ??= Node(1).Disk.Snapshot().Files.Where(file => file.Path == mapFile).Select(file => file.Bytes)
            .FirstOrDefault(bytes => Cluster.ClusterRecord.Decode(bytes).Map is { Moves.Count: > 0 });
        Array.ForEach([Node(4), Node(5), Node(6)], Operator.Join);
        Assert.Null(Operator.Await(PatienceMs));
        Await("the deletion at the source", () => duringMove is not null && Ask(Node(1), "DBSIZE") != "100");
        World.MoveChecker.AwaitEnd();
        World.Run(5_000);
        Kill([.. World.DataHosts]);
        string CopyOf(int number) =>
            Recovery.Copy(Node(number), (path, bytes) => path.EndsWith("/cluster.json", StringComparison.Ordinal) ? duringMove : bytes);

        Assert.Equal("100", Ask(Recovery.Recover(CopyOf(1), CopyOf(5)), "DBSIZE"));

        Recovery.Recover(CopyOf(1));
        Assert.Contains("were moving to shard2", Assert.Single(Recovery.Losses), StringComparison.Ordinal);
    }

    [Fact]
    public void A_torn_end_and_damaged_state_files_cost_nothing_more_and_a_damaged_log_is_a_loss()
    {
        Form(1);
        Array.ForEach(["first", "second", "third"], key => Do("SET", key, "1"));
        Kill(Node(1));
        string KeysAfter(Func<string, byte[], byte[]?> change) =>
            string.Join(' ', Call(Recovery.Recover(Recovery.Copy(Node(1), change)), "KEYS", "*").Items.Select(key => key.Text).Order());
        static bool IsLog(string path) => path.EndsWith(".incr.aof", StringComparison.Ordinal);

        Assert.Equal("first second", KeysAfter((path, bytes) => IsLog(path) ? bytes[..(bytes.AsSpan().IndexOf("third"u8) + 20)] : bytes));
        Assert.Empty(Recovery.Losses);

        Assert.Equal("first second third", KeysAfter((path, bytes) => path.Contains("/appendonlydir/", StringComparison.Ordinal) ? bytes : []));
        Assert.Empty(Recovery.Losses);

        Assert.Equal("first", KeysAfter((path, bytes) =>
        {
            byte[] changed = [.. bytes];
            if (IsLog(path))
            {
                changed[bytes.AsSpan().IndexOf("second"u8)] ^= 1;
            }

            return changed;
        }));
        Assert.Contains("All later writes are lost", Assert.Single(Recovery.Losses), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_spare_and_directories_of_two_clusters_are_refused()
    {
        Form(4);
        var other = Recovery.Recover(Recovery.Copy(Node(1)));
        World.Run(2_000);

        Assert.Contains("was a spare", Assert.Throws<BackupException>(() => Recovery.Recover(Recovery.Copy(Node(4)))).Message, StringComparison.Ordinal);
        Assert.Contains(
            "different clusters",
            Assert.Throws<BackupException>(() => Recovery.Recover(Recovery.Copy(Node(1)), Recovery.Copy(other))).Message,
            StringComparison.Ordinal);
    }

    private void Form(int machines)
    {
        Start(RosterWorld.Plain);
        AwaitFeatureLevel();
        foreach (var number in Enumerable.Range(2, machines - 1))
        {
            Operator.Join(Node(number));
            Await("the admission", () => MachineOperator.RosterOf(Node(number)) is not null);
        }

        Assert.Null(Operator.Await(PatienceMs));
    }

    private void Do(params string[] command) => Assert.DoesNotMatch("^(ERR|TRYAGAIN|no answer)", Route(Node(1), command));

    private string Route(SimulatedHost host, params string[] command)
    {
        var link = World.Cli.Connect(host, SimulatedClusterTopology.RouterPort);
        var reply = Ask(link, command);
        link.Close();
        return reply;
    }
}
