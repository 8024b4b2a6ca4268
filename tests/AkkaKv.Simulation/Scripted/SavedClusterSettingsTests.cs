using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests which nodes get the users and settings that survived a restart of all processes because CONFIG REWRITE had saved them.</summary>
public sealed class SavedClusterSettingsTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private readonly List<string> _configuration = ["gateway.users.app.rules=on >secret +get", "gateway.users.retired.rules=on >secret +get"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_added_shard_gets_the_saved_values_and_keeps_them(bool restartsFirst)
    {
        StartWithSavedValues(shards: 1, restarts: restartsFirst);
        new SessionFaultInjector(World).Grow();
        AwaitLog(Sentinel, "from shard1 to shard2");
        AwaitOrder();
        SimulatedHost[] added = [Node(4), Node(5), Node(6)];
        Assert.All(added, AssertHasSavedValues);

        RestartAll();

        Assert.All(added, AssertHasSavedValues);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_that_replaces_a_lost_one_gets_the_saved_values()
    {
        StartWithSavedValues(shards: 2);
        SimulatedHost[] lost = [.. World.Monitoring.ShardOf(MasterOf("shard2"))];
        Kill(lost);
        Array.ForEach(lost, node => node.Wipe());
        Restart(lost);
        World.Run(15_000);

        Assert.All(World.SentinelHosts, sentinel => Order(sentinel, "SENTINEL REMOVE shard2"));
        AwaitReply("OK", Router, "SET", "key", "in the second shard");
        World.Run(5_000);

        Assert.All(lost, AssertHasSavedValues);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replacement_node_gets_the_saved_values_with_later_changes_but_no_local_ones(bool hasDeclaredShards)
    {
        StartWithSavedValues(shards: 1, hasDeclaredShards ? DataNodeLayout.DeclaredShards : DataNodeLayout.FoundShards);
        var master = MasterOf("shard1");
        Order(master, "CONFIG SET replica-priority 7", "CONFIG REWRITE");
        RestartAll();
        Order(Router, "CONFIG SET slowlog-max-len 78", "ACL SETUSER rt +echo");
        Order(MasterOf("shard1"), "ACL SETUSER local", "CONFIG SET acllog-max-len 5");
        var node = World.DataHosts.First(host => host != master && host != MasterOf("shard1"));

        Kill(node);
        node.Wipe();
        _configuration[0] = "gateway.users.app.rules=on >secret +get +echo";
        Restart(node);
        AwaitReply("master_link_status:up", node, "INFO", "replication");
        World.Run(2_000);

        Assert.Equal(["app", "default", "rt"], UsersOf(node));
        Assert.Equal(("OK", "OK"), (Ask(node, "ACL", "DRYRUN", "rt", "ECHO", "x"), Ask(node, "ACL", "DRYRUN", "app", "ECHO", "x")));
        Assert.Equal(["9", "78", "100", "128"], ((string[])["lfu-log-factor", "slowlog-max-len", "replica-priority", "acllog-max-len"]).Select(Of));

        string Of(string name) => ValueOf(node, name);
    }

    [Fact]
    public void A_restarted_node_keeps_its_changed_configuration_although_other_nodes_have_saved_values()
    {
        StartWithSavedValues(shards: 1);
        var node = World.DataHosts.First(host => host != MasterOf("shard1"));

        Stop(node);
        _configuration.Add("keyspace.eviction.lfu-log-factor=3");
        Restart(node);
        AwaitOrder();
        World.Run(2_000);

        Assert.Equal("3", ValueOf(node, "lfu-log-factor"));
    }

    [Fact]
    public void A_value_saved_on_the_master_alone_does_not_reach_replicas_that_restart()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards });
        var master = MasterOf("shard1");
        Order(master, "CONFIG SET lfu-log-factor 9", "CONFIG REWRITE");

        RestartAll();

        Assert.Equal(master, MasterOf("shard1"));
        Assert.All(World.DataHosts.Except([master]), node => Assert.Equal("10", ValueOf(node, "lfu-log-factor")));
    }

    private void StartWithSavedValues(int shards, DataNodeLayout layout = DataNodeLayout.FoundShards, bool restarts = true)
    {
        Start(new() { Layout = layout, Shards = shards, DataTuning = _configuration });
        AwaitLog(Sentinel, shards == 2 ? "shard2 8192-16383" : "shard1 0-16383");
        Order(Router, "ACL SETUSER rt on >secret ~* +get", "CONFIG SET lfu-log-factor 9 slowlog-max-len 77");
        Assert.Equal(1, Call(Router, "ACL", "DELUSER", "retired").Integer);
        Order(Router, "CONFIG REWRITE");
        World.Run(1_000);
        if (restarts)
        {
            RestartAll();
        }

        Assert.All(World.DataHosts, AssertHasSavedValues);
    }

    private void RestartAll()
    {
        SimulatedHost[] all = [.. World.Hosts.Where(host => host.Process is not null)];
        Kill(all);
        Restart(all);
        AwaitOrder();
        World.Run(2_000);
    }

    private void AssertHasSavedValues(SimulatedHost node)
    {
        Assert.Equal(["app", "default", "rt"], UsersOf(node));
        Assert.Equal("OK", Ask(node, "AUTH", "rt", "secret"));
        Assert.Equal(("9", "77"), (ValueOf(node, "lfu-log-factor"), ValueOf(node, "slowlog-max-len")));
    }

    private IEnumerable<string> UsersOf(SimulatedHost node) => Call(node, "ACL", "USERS").Items.Select(user => user.Text);

    private string ValueOf(SimulatedHost node, string name) => Call(node, "CONFIG", "GET", name)[1].Text;

    private void Order(SimulatedHost host, params string[] commands) =>
        Assert.All(commands, command => Assert.Equal("OK", Ask(host, command.Split(' '))));
}
