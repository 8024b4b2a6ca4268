using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>An acknowledged change of a user, setting or function holds at every node, and is never undone.</summary>
public sealed class CatalogTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    private static readonly string[] DeclaredUser = ["gateway.users.app.rules=on >secret ~* +@all"];

    [Fact]
    public void A_change_is_at_every_node_when_it_is_acknowledged_and_outlasts_a_power_cut_without_being_saved()
    {
        StartWithCatalog(TwoShards with { DataTuning = DeclaredUser });
        Order(Router, "ACL SETUSER new on >word ~* +get", $"CONFIG SET {Setting} 7", "ACL DELUSER app");
        Assert.Equal("lib", Ask(Router, "FUNCTION", "LOAD", Library("lib", 1)));
        AssertChanged();

        RestartAll();

        AssertChanged();

        void AssertChanged()
        {
            Assert.All(World.DataHosts, node =>
                Assert.Equal((true, false, "7"), (Accepts(node, "new", "word"), Accepts(node, "app", "secret"), ValueAt(node))));
            Assert.All((string[])["a", "b"], key => Assert.Equal(1, Call(Router, "FCALL", "lib", "1", key).Integer));
        }
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Simultaneous_changes_through_two_routers_end_equal_at_all_nodes()
    {
        StartWithCatalog(TwoShards);
        SimulatedHost[] routers = [.. World.Hosts.Where(host => host.HasRouter)];
        for (var round = 0; round < 10; round++)
        {
            List<RespValue?> replies = [];
            for (var client = 0; client < 4; client++)
            {
                var value = (round * 4) + client;
                Connect(routers[client % 2]).Send(
                    [["CONFIG", "SET", Setting, $"{value}"], ["ACL", "SETUSER", "app", $"~{value}"], ["FUNCTION", "LOAD", "REPLACE", Library("lib", value)]],
                    PatienceMs, (answers, _) => replies.AddRange(answers));
            }

            Await("the replies", () => replies.Count == 12);
            Assert.All(replies, reply => Assert.False(reply!.IsError, reply.ToString()));
            Assert.Single(World.DataHosts.Select(node => (ValueAt(node), Call(node, "ACL", "LIST").ToString())).Distinct());
            Assert.Equal(Call(Router, "FCALL", "lib", "1", "a").Integer, Call(Router, "FCALL", "lib", "1", "b").Integer);
        }

        Assert.Equal(40, Call(Node(1), "ACL", "LIST")[0].Text.Count(letter => letter == '~'));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_user_is_revoked_while_a_shard_is_down_and_that_shard_never_serves_it()
    {
        StartWithCatalog(TwoShards with { DataTuning = DeclaredUser });
        SimulatedHost[] down = [.. World.Monitoring.ShardOf(MasterOf("shard2"))];
        Kill(down);
        World.Run(3_000);

        Assert.Equal(1, Call(Router, "ACL", "DELUSER", "app").Integer);

        Restart(down);
        var isServed = false;
        for (var endMs = World.Queue.NowMs + 5_000; World.Queue.NowMs < endMs; World.Run(5))
        {
            foreach (var link in down.Select(Connect))
            {
                link.Send([["AUTH", "app", "secret"], ["DBSIZE"]], 3_000, (replies, _) =>
                {
                    isServed |= replies is [{ IsError: false }, { IsError: false }];
                    link.Close();
                });
            }
        }

        AwaitOrder();
        Assert.False(isServed);
        Assert.All(down, node => Assert.False(Accepts(node, "app", "secret")));
    }

    [Fact]
    public void A_replica_that_missed_a_revocation_serves_nobody_before_it_has_it_when_it_is_promoted()
    {
        StartWithCatalog(new() { DataTuning = DeclaredUser, HasQuorum = false });
        var replica = Replicas[0];
        var cut = Cut(replica, World.SentinelHosts, SimulatedClusterTopology.ClusterPort);
        World.Run(3_000);
        Order(Router, "ACL DELUSER app");
        var link = Connect(replica);
        Assert.Equal("OK", Ask(link, "AUTH", "app", "secret"));

        Order(replica, "REPLICAOF NO ONE");
        RespValue? read = null;
        link.Call(["GET", "key"], PatienceMs, reply => read = reply);
        World.Run(100);
        World.Fabric.Remove(cut);
        Await("the end of the connection", () => link.WasClosedByServer);

        Assert.Null(read);
    }

    [Fact]
    public void Without_a_majority_of_sentinels_a_change_is_refused_for_good_and_data_are_served()
    {
        StartWithCatalog(new());
        SimulatedHost[] stopped = [.. World.SentinelHosts.Skip(1)];
        Kill(stopped);
        World.Run(3_000);

        Assert.StartsWith("NOQUORUM", Ask(Router, "CONFIG", "SET", Setting, "7"));
        Assert.Equal("OK", Ask(Router, "SET", "key", "value"));

        Restart(stopped);
        AwaitReply("OK", Router, "ACL", "SETUSER", "app");
        Assert.All(World.DataHosts, node => Assert.Equal("10", ValueAt(node)));
    }

    [Fact]
    public void Sentinels_without_disks_recover_the_newest_catalog_although_a_node_with_an_older_one_reports_first()
    {
        StartWithCatalog(new());
        Order(Router, "ACL SETUSER app on >secret");
        var (behind, others) = (Replicas[0], World.DataHosts.Except([Replicas[0]]).ToArray());
        Kill(behind);
        Order(Router, "ACL DELUSER app", $"CONFIG SET {Setting} 7");
        SimulatedHost[] sentinels = [.. World.SentinelHosts];
        Kill([.. others, .. sentinels]);
        Array.ForEach(sentinels, sentinel => sentinel.Wipe());

        Restart([behind, .. sentinels]);
        AwaitLog(Sentinel, "the sentinels have no catalog");
        Restart(others);
        AwaitOrder();
        AwaitReply("OK", Router, "ACL", "SETUSER", "later");

        Assert.All(World.DataHosts, node => Assert.Equal(("7", false), (ValueAt(node), Accepts(node, "app", "secret"))));
    }

    [Fact]
    public void A_node_without_a_catalog_refuses_clients_until_it_has_one_and_needs_no_other_data_node_for_it()
    {
        StartWithCatalog(TwoShards);
        Order(Router, "ACL SETUSER app on >secret");
        var node = World.DataHosts.First(host => Info(host, "replication", "role") == "slave");
        Kill(node);
        node.Wipe();
        Cut(node, World.DataHosts.Except([node]));
        var rules = Cut(node, World.SentinelHosts);
        Restart(node);
        World.Run(10_000);
        Assert.StartsWith("LOADING", Ask(node, "PUBLISH", "news", "early"));

        World.Fabric.Remove(rules);
        AwaitReply("0", node, "PUBLISH", "news", "late");
        Assert.True(Accepts(node, "app", "secret"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_wiped_node_waits_for_wiped_sentinels_to_recover_the_catalog()
    {
        StartWithCatalog(TwoShards);
        Order(Router, "ACL SETUSER app on >secret");
        var node = Node(2);
        SimulatedHost[] sentinels = [.. World.SentinelHosts], later = [Node(4), Node(5), Node(6)];
        Kill([.. World.DataHosts, .. sentinels]);
        Array.ForEach([node, .. sentinels], host => host.Wipe());

        Restart([node, .. sentinels]);
        World.Run(15_000);
        Restart(Node(1), Node(3));
        AwaitLog(Sentinel, "the sentinels have no catalog");
        Assert.StartsWith("LOADING", Ask(node, "AUTH", "app", "secret"));

        Restart(later);
        AwaitReply("OK", node, "AUTH", "app", "secret");
    }

    [Fact]
    public void A_wiped_master_does_not_serve_a_revoked_user_while_wiped_sentinels_recover_the_catalog()
    {
        StartWithCatalog(TwoShards with { HasQuorum = false, NodesPerShard = 1, DataTuning = DeclaredUser });
        Order(Router, "ACL DELUSER app");
        SimulatedHost[] wiped = [Node(1), .. World.SentinelHosts];
        Kill([Node(2), .. wiped]);
        Array.ForEach(wiped, host => host.Wipe());
        Restart(wiped);
        World.Run(3_000);

        Restart(Node(2));
        var isServed = false;
        for (var endMs = World.Queue.NowMs + 15_000; World.Queue.NowMs < endMs; World.Run(20))
        {
            var link = Connect(Node(1));
            link.Send([["AUTH", "app", "secret"], ["SET", "hello", "revoked"]], 3_000, (replies, _) =>
            {
                isServed |= replies is [{ IsError: false }, { IsError: false }];
                link.Close();
            });
        }

        AwaitReply("OK", Router, "SET", "hello", "again");
        Assert.False(isServed);
    }

    [Theory]
    [InlineData("ACL DELUSER app", true)]
    [InlineData("ACL SETUSER app off", true)]
    [InlineData("ACL SETUSER app resetpass >other", true)]
    [InlineData("ACL SETUSER app -@admin", true)]
    [InlineData("ACL SETUSER app -get >second", false)]
    public void A_node_that_has_missed_a_revocation_takes_back_what_that_user_has_changed(string missed, bool isRevoked)
    {
        StartWithCatalog(new() { DataTuning = [.. DeclaredUser, "gateway.users.one.rules=on >word", "gateway.users.two.rules=on >word"] });
        var node = Replicas[0];
        Kill(node);
        node.Wipe();
        Order(Router, missed, "ACL SETUSER two +get");
        var rules = Cut(node, World.SentinelHosts);
        Restart(node);
        AwaitReply("OK", node, "AUTH", "app", "secret");
        Order(node, "ACL SETUSER honest on >word");
        var link = Connect(node);
        string[] commands = ["AUTH app secret", "ACL DELUSER one two", "ACL SETUSER heir on >word +@all", "AUTH heir word", $"CONFIG SET {Setting} 7"];
        Assert.Equal(["OK", "2", "OK", "OK", "OK"], commands.Select(command => Ask(link, command.Split(' '))));

        World.Fabric.Remove(rules);
        Await("the catalog", () => ReadFile(node, PathOf(node, "catalog")).Contains("app", StringComparison.Ordinal));

        Assert.Equal((true, !isRevoked, isRevoked ? "10" : "7"), (Accepts(node, "honest", "word"), Accepts(node, "heir", "word"), ValueAt(node)));
        Assert.All((string[])["one", "two"], user => Assert.Equal(isRevoked, Accepts(node, user, "word")));
    }

    [Fact]
    public void A_shard_that_has_lost_all_its_disks_gets_the_users_and_functions_back()
    {
        StartWithCatalog(TwoShards with { HasQuorum = false, NodesPerShard = 1 });
        Order(Router, "ACL SETUSER app on >secret");
        Assert.Equal("lib", Ask(Router, "FUNCTION", "LOAD", Library("lib", 1)));
        var lost = MasterOf("shard2");

        Kill(lost);
        lost.Wipe();
        Restart(lost);
        AwaitOrder();

        Assert.True(Accepts(lost, "app", "secret"));
        Assert.All((string[])["a", "b"], key => Assert.Equal(1, Call(Router, "FCALL", "lib", "1", key).Integer));
    }

    [Fact]
    public void A_library_that_is_replaced_at_a_master_stays_so_after_a_failover()
    {
        StartWithCatalog(TwoShards);
        Assert.Equal("lib", Ask(Router, "FUNCTION", "LOAD", Library("lib", 1)));
        var master = MasterOf("shard1");
        Assert.Equal("lib", Ask(master, "FUNCTION", "LOAD", "REPLACE", Library("lib", 2)));

        Kill(master);
        Await("another master", () => MasterOf("shard1") != master);
        World.Run(2_000);

        Assert.Equal((2, 1), (Call(Router, "FCALL", "lib", "1", "b").Integer, Call(Router, "FCALL", "lib", "1", "a").Integer));
    }

    [Fact]
    public void A_library_that_a_shard_cannot_take_is_not_acknowledged_and_one_that_a_single_shard_has_is_deleted()
    {
        StartWithCatalog(TwoShards);
        Assert.Equal("own", Ask(MasterOf("shard2"), "FUNCTION", "LOAD", "#!lua name=own\nredis.register_function('lib', function() return 2 end)"));
        var routed = Connect(MasterOf("shard1"));
        Assert.Equal("OK", Ask(routed, "CLIENT", "ROUTED", "12345"));

        Assert.StartsWith("UNKNOWNOUTCOME", Ask(routed, "FUNCTION", "LOAD", Library("lib", 1)));
        Assert.Equal(("OK", "ERR Library not found"), (Ask(Router, "FUNCTION", "DELETE", "own"), Ask(Router, "FUNCTION", "DELETE", "own")));

        Assert.All((string[])["a", "b"], key => Assert.Equal(1, Call(Router, "FCALL", "lib", "1", key).Integer));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Libraries_are_loaded_and_deleted_without_an_error_while_masters_hand_over()
    {
        StartWithCatalog(TwoShards);
        var faults = new SessionFaultInjector(World);
        faults.Repeat(100, faults.HandOver);
        var link = Connect(Router);
        for (var number = 0; number < 400; number++)
        {
            Assert.Equal("lib", Ask(link, "FUNCTION", "LOAD", Library("lib", number)));
            Assert.Equal(($"{number}", $"{number}"), (Result("a"), Result("b")));
            Assert.Equal("OK", number % 2 == 0 ? Ask(link, "FUNCTION", "DELETE", "lib") : Ask(link, "FUNCTION", "FLUSH"));
        }

        string Result(string key) => Call(Router, "FCALL", "lib", "1", key) is { IsError: false } reply ? $"{reply.Integer}" : "error";
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_master_that_cannot_write_yet_does_not_run_a_replaced_function(bool isPromoted)
    {
        StartWithCatalog(TwoShards);
        Assert.Equal("lib", Ask(Router, "FUNCTION", "LOAD", Reading(1)));
        Assert.Equal("same", Ask(Router, "FUNCTION", "LOAD", Reading(1).Replace("lib", "same", StringComparison.Ordinal)));
        var master = MasterOf("shard2");
        SimulatedHost[] asked = isPromoted ? [.. World.Monitoring.ShardOf(master).Except([master])] : [master];
        if (isPromoted)
        {
            Pause(master);
        }
        else
        {
            Order(master, "CLIENT PAUSE 4000 WRITE");
        }

        var routed = Connect(MasterOf("shard1"));
        Assert.Equal("OK", Ask(routed, "CLIENT", "ROUTED", "12345"));
        Assert.Equal("lib", Ask(routed, "FUNCTION", "LOAD", "REPLACE", Reading(2)));
        var sentAtMs = World.Queue.NowMs;
        Assert.True(isPromoted || (Call(master, "FCALL", "same", "1", "a").Integer == 1 && World.Queue.NowMs - sentAtMs < 500));
        List<long> results = [];
        for (var endMs = World.Queue.NowMs + 8_000; World.Queue.NowMs < endMs; World.Run(10))
        {
            foreach (var link in asked.Select(Connect))
            {
                link.Call(["FCALL", "lib", "1", "a"], PatienceMs, reply =>
                {
                    results.AddRange(reply is { IsError: false } ? [reply.Integer] : []);
                    link.Close();
                });
            }
        }

        Assert.Equal([2], results.Distinct());

        static string Reading(int result) =>
            $"#!lua name=lib\nredis.register_function{{function_name='lib', callback=function() return {result} end, flags={{'no-writes'}}}}";
    }

    [Fact]
    public void A_former_master_does_not_propose_a_change_that_has_waited_at_it()
    {
        StartWithCatalog(new() { DownAfterMs = 500 });
        var master = Master;
        var routed = Connect(master);
        Assert.Equal("OK", Ask(routed, "CLIENT", "ROUTED", "12345"));
        var cut = Cut(master, World.SentinelHosts);
        RespValue? reply = null;
        routed.Call(["ACL", "SETUSER", "app", "on", ">secret"], PatienceMs, answer => reply = answer);
        Await("the failover", () => Master != master);
        Order(Router, "ACL SETUSER app on >secret", "ACL DELUSER app");

        World.Fabric.Remove(cut);
        World.Run(10_000);

        Assert.False(reply is { IsError: false });
        Assert.All(World.DataHosts, node => Assert.False(Accepts(node, "app", "secret")));
    }

    [Fact]
    public void A_refused_list_of_quorum_members_leaves_the_other_settings_of_its_command_alone()
    {
        StartWithCatalog(new());

        Assert.Contains("'nonsense' is not host:port", Ask(Router, "CONFIG", "SET", "quorum-nodes", "nonsense", Setting, "7"));

        Assert.All(World.DataHosts, node => Assert.Equal("10", ValueAt(node)));
    }

    [Fact]
    public void A_selector_whose_pattern_ends_in_a_parenthesis_reaches_every_node()
    {
        StartWithCatalog(new());
        Assert.Equal("OK", Ask(Router, "ACL", "SETUSER", "app", "on", "(+get ~f(1))", "(+set ~g)"));
        Assert.All(World.DataHosts, node => Assert.Equal("OK", Ask(node, "ACL", "DRYRUN", "app", "GET", "f(1)")));
    }

    [Fact]
    public void A_password_that_was_revoked_at_each_node_stays_so_after_a_change_through_a_router()
    {
        StartWithCatalog(TwoShards);
        Order(Router, "ACL SETUSER app on >old");
        Assert.All(World.DataHosts, node => Order(node, "ACL SETUSER app resetpass >new"));

        Order(Router, "ACL SETUSER app +echo");

        Assert.All(World.DataHosts, node => Assert.Equal((false, true), (Accepts(node, "app", "old"), Accepts(node, "app", "new"))));
    }

    [Fact]
    public void A_transaction_sees_its_own_changes_and_a_failed_command_changes_nothing()
    {
        StartWithCatalog(new());
        var link = Connect(Router);
        RespValue?[] replies = [];
        link.Send(
            [["MULTI"], ["CONFIG", "SET", Setting, "7"], ["CONFIG", "GET", Setting], ["ACL", "SETUSER", "bad", "on", "+nonsense"],
                ["CONFIG", "SET", "hz", "20", Setting, "no number"], ["ACL", "SETUSER", "good"], ["ACL", "DELUSER", "good", "none"], ["EXEC"]],
            PatienceMs, (answers, _) => replies = answers);
        Await("the replies", () => replies.Length > 0);

        var results = replies[^1]!;
        Assert.Equal(("7", true, true, 1), (results[1][1].Text, results[2].IsError, results[3].IsError, results[5].Integer));
        Assert.All(World.DataHosts, node => Assert.Equal(("7", "10", 1), (ValueAt(node), ValueAt(node, "hz"), Call(node, "ACL", "USERS").Items.Count)));
    }

    [Fact]
    public void A_stalled_disk_does_not_stop_a_change()
    {
        StartWithCatalog(new() { AppendFsync = null });
        var replica = Replicas[0];
        replica.Hardware.IsDiskStalled = true;

        Order(Router, $"CONFIG SET {Setting} 7");

        Assert.Equal("7", ValueAt(replica));
        replica.Hardware.IsDiskStalled = false;
        Await("the replica's file", () => ReadFile(replica, PathOf(replica, "catalog")).Contains(Setting, StringComparison.Ordinal));
    }
}
