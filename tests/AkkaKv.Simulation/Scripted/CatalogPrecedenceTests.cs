using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>At each node the latest change wins: one through a router, one at the node itself, or an edit of its files.</summary>
public sealed class CatalogPrecedenceTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    private const string AclFile = "/users.acl";

    [Fact]
    public void What_a_node_has_saved_does_not_override_a_later_change()
    {
        StartWithCatalog(new());
        Order(Router, "ACL SETUSER app on >old +@read -keys +set", $"CONFIG SET {Setting} 1", "CONFIG REWRITE");
        World.Run(1_000);
        Order(Router, "ACL SETUSER app resetpass >new -set", $"CONFIG SET {Setting} 2");

        RestartAll();

        Assert.All(World.DataHosts, node => Assert.Equal(("2", false, true), (ValueAt(node), Accepts(node, "app", "old"), Accepts(node, "app", "new"))));
        Assert.All(World.DataHosts, node => Assert.NotEqual("OK", Ask(node, "ACL", "DRYRUN", "app", "SET", "k", "v")));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_saved_user_stays_deleted_after_the_catalog_has_forgotten_its_deletion()
    {
        StartWithCatalog(new());
        Order(Router, "ACL SETUSER app on >old", "ACL SETUSER again on >old", "CONFIG REWRITE");
        World.Run(1_000);
        Order(Router, "ACL DELUSER app again");
        foreach (var names in Enumerable.Range(0, 12_000).Select(number => $"temporary{number}").Chunk(1_000))
        {
            var link = Connect(Router);
            Assert.Equal("OK", Ask(link, "MULTI"));
            link.Send([.. names.Select(name => (string[])["ACL", "SETUSER", name])], PatienceMs, (_, _) => { });
            Assert.Equal(names.Length, Call(link, "EXEC").Items.Count);
            Assert.Equal($"{names.Length}", Ask(link, ["ACL", "DELUSER", .. names]));
        }

        var createdAt = Replicas[0];
        Order(createdAt, "ACL SETUSER again on >old", "CONFIG REWRITE");
        RestartAll();
        RestartAll();

        Assert.All(World.DataHosts, node => Assert.Equal((false, node == createdAt), (Accepts(node, "app", "old"), Accepts(node, "again", "old"))));
    }

    [Fact]
    public void An_edited_setting_takes_effect_at_the_next_start_and_at_new_nodes_until_a_router_changes_it_again()
    {
        StartWithCatalog(new());
        Order(Router, $"CONFIG SET {Setting} 1 hz 20");
        var (edited, replaced) = (Replicas[0], Replicas[1]);
        edited.Tuning = replaced.Tuning = [$"{SettingPath}=2"];

        StartAgain(edited);
        Kill(replaced);
        replaced.Wipe();
        Restart(replaced);
        AwaitOrder();

        Assert.All([edited, replaced], node => Assert.Equal(("2", "20"), (ValueAt(node), ValueAt(node, "hz"))));
        Order(Router, $"CONFIG SET {Setting} 1");
        RestartAll();
        Assert.All(World.DataHosts, node => Assert.Equal("1", ValueAt(node)));
    }

    [Theory]
    [InlineData(false, "1")]
    [InlineData(true, "10")]
    public void A_value_set_at_one_node_outlasts_a_restart_only_if_it_is_saved(bool saves, string expected)
    {
        StartWithCatalog(new());
        var node = Replicas[0];
        Order(Router, $"CONFIG SET {Setting} 1");
        Order(node, $"CONFIG SET {Setting} 10");
        Order(Router, "CONFIG SET hz 20");
        Assert.Equal("10", ValueAt(node));
        Order(node, saves ? "CONFIG REWRITE" : "PING");

        StartAgain(node);

        Assert.Equal(expected, ValueAt(node));
    }

    [Theory]
    [InlineData("ACL SETUSER app allkeys +set resetpass >local", false)]
    [InlineData("ACL SETUSER app allkeys +set resetpass >local", true)]
    [InlineData("ACL DELUSER app", false)]
    [InlineData("ACL DELUSER app", true)]
    public void A_change_through_a_router_does_not_spread_what_a_command_has_done_at_its_master(string command, bool saves)
    {
        StartWithCatalog(new());
        Order(Router, "ACL SETUSER app on >first >second ~a +get", "ACL SETUSER expected on >first >third ~a ~b +get");
        Order(Master, command, saves ? "CONFIG REWRITE" : "PING");
        if (saves)
        {
            Order(Replicas[0], command, "CONFIG REWRITE");
            Order(Replicas[1], command, "CONFIG REWRITE");
            RestartAll();
        }

        var isDeleted = command.Contains("DELUSER", StringComparison.Ordinal);
        Assert.StartsWith(isDeleted ? "ERR This user was deleted" : "ERR Error in ACL SETUSER modifier", Ask(Router, "ACL", "SETUSER", "app", "<local"));
        Order(Router, isDeleted ? "ACL SETUSER app reset on >first >third ~a ~b +get" : "ACL SETUSER app ~b <second >third");
        Order(Router, isDeleted ? "ACL SETUSER expected sanitize-payload" : "PING");

        Assert.All(World.DataHosts, node => Assert.Equal(RulesAt(node, "expected"), RulesAt(node, "app")));
    }

    [Fact]
    public void A_user_that_was_deleted_at_each_node_does_not_get_its_old_password_back()
    {
        StartWithCatalog(new());
        Order(Router, "ACL SETUSER app on >old ~a +get");
        Assert.All(World.DataHosts, node => Assert.Equal("1", Ask(node, "ACL", "DELUSER", "app")));

        Assert.StartsWith("ERR This user was deleted", Ask(Router, "ACL", "SETUSER", "app", "on", ">new"));
        Order(Router, "ACL DELUSER app", "ACL SETUSER app on >new");

        Assert.All(World.DataHosts, node => Assert.Equal((false, true), (Accepts(node, "app", "old"), Accepts(node, "app", "new"))));
    }

    [Fact]
    public void A_change_through_a_router_builds_on_an_edited_configuration_and_on_its_password()
    {
        StartWithCatalog(new() { DataTuning = ["gateway.users.app.rules=on >secret ~a +get"] });
        Order(Router, "ACL SETUSER app +set");
        Assert.All(World.DataHosts, node => node.Tuning = ["gateway.users.app.rules=on >secret ~b +echo"]);
        RestartAll();
        Order(Master, "ACL SETUSER app +del >local");

        Order(Router, "ACL SETUSER app +ping");
        Assert.All(Replicas, node => Assert.False(Accepts(node, "app", "local")));
        Order(Router, "ACL SETUSER app >second", "ACL SETUSER expected on >secret >second ~b +echo +ping");

        Assert.All(World.DataHosts, node => Assert.Equal(RulesAt(node, "expected"), RulesAt(node, "app")));
    }

    [Fact]
    public void ACL_LOAD_takes_the_edits_of_the_file_and_brings_no_revoked_user_back()
    {
        const string Users = "user revoked on >word\nuser edited on >old\n";
        Launch(new() { DataTuning = [$"gateway.acl-file={AclFile}"] });
        Assert.All(World.Hosts, host => WriteFile(host, AclFile, Users));
        AwaitOrder();
        AwaitFeatureLevel();
        Order(Router, "ACL DELUSER revoked", "ACL SETUSER edited resetpass >routed", "ACL SETUSER added on >word");
        Order(Router, "ACL SETUSER default -lolwut");
        var node = Replicas[0];

        WriteFile(node, AclFile, Users.Replace(">old", ">new", StringComparison.Ordinal));
        Order(node, "ACL LOAD");

        Assert.StartsWith("NOPERM", Ask(node, "LOLWUT"));
        AssertUsers();
        StartAgain(node);
        AssertUsers();

        void AssertUsers() => Assert.Equal(
            (false, true, false, true),
            (Accepts(node, "revoked", "word"), Accepts(node, "edited", "new"), Accepts(node, "edited", "routed"), Accepts(node, "added", "word")));
    }

    [Fact]
    public void ACL_LOAD_of_a_file_without_the_default_user_leaves_the_password_that_a_router_has_set()
    {
        Launch(new() { NodesPerShard = 1, HasQuorum = false, HasPassword = true, DataTuning = [$"gateway.acl-file={AclFile}"] });
        Assert.All(World.Hosts, host => WriteFile(host, AclFile, ""));
        AwaitOrder();
        AwaitFeatureLevel();
        Order(Router, "ACL SETUSER default >second");

        Order(Node(1), "ACL LOAD");
        StartAgain(Node(1));

        Assert.Equal((true, false), (Accepts(Node(1), "default", "second"), Accepts(Node(1), "default", "any")));
    }

    [Fact]
    public void An_append_only_file_that_a_router_has_turned_on_is_loaded_after_a_power_cut()
    {
        StartWithCatalog(new() { AppendFsync = null, NodesPerShard = 1, HasQuorum = false });
        Order(Router, "CONFIG SET appendonly yes appendfsync always");
        World.Run(2_000);
        Order(Router, "SET key value");

        RestartAll();

        Assert.Equal("value", Ask(Router, "GET", "key"));
    }

    private string RulesAt(SimulatedHost node, string user) =>
        Call(node, "ACL", "LIST").Items.Select(line => line.Text.Split(' ', 3)).Single(words => words[1] == user)[2];
}
