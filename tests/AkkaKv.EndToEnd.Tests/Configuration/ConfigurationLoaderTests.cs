using System.Collections;
using AkkaKv.Actors.Composition;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class ConfigurationLoaderTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_default_is_a_standalone_data_node()
    {
        NodeSettings settings = Valid(Load());
        Assert.Equal(RoleSet.Data, settings.Roles);
        Assert.Equal(6379, settings.Gateway.Port);
        Assert.False(settings.Cluster.Enabled);
        Assert.Null(settings.Replication.ReplicaOf);
        Assert.Equal("127.0.0.1-6379", settings.Name);
    }

    [Fact]
    public void The_command_line_beats_the_environment_which_beats_files_which_beat_the_defaults()
    {
        string first = Write("first.conf", "akkakv.gateway { port = 1001, backlog = 11, max-clients = 12, host = \"::1\" }");
        string second = Write("second.conf", "akkakv.gateway { port = 1002, backlog = 22, max-clients = 23 }");
        NodeSettings settings = Valid(Load([first, second],
            environment: new() { ["AKKAKV_GATEWAY_PORT"] = "1003", ["AKKAKV_GATEWAY_BACKLOG"] = "33" },
            sets: ["akkakv.gateway.port=1004"]));
        Assert.Equal(1004, settings.Gateway.Port);
        Assert.Equal(33, settings.Get(Setting.TcpBacklog));
        Assert.Equal(23, settings.Get(Setting.MaxClients));
        Assert.Equal("::1", settings.Gateway.Host);
        Assert.Equal(16, settings.Get(Setting.Databases));
    }

    [Fact]
    public void Parameters_without_a_setting_of_their_own_are_given_by_their_names()
    {
        NodeSettings settings = Valid(Load(
            [Write("node.conf", "akkakv.parameters { notify-keyspace-events = \"Ex\", lua-time-limit = 100 }")],
            environment: new() { ["AKKAKV_PARAMETERS_SLOWLOG_MAX_LEN"] = "5" }));
        Assert.Equal([("busy-reply-threshold", "100"), ("notify-keyspace-events", "Ex"), ("slowlog-max-len", "5")], settings.Parameters);
    }

    [Fact]
    public void A_data_node_without_declared_shards_keeps_its_shard_assignment()
    {
        string file = Write("node.conf", $$"""
            akkakv {
              shards = ["*"], replication.quorum.nodes = ["*"], persistence.appendonly = on, data-dir = "{{_directory.FullName}}"
              cluster { port = 7100, secret = "long enough", seeds = ["127.0.0.1:7200"] }
            }
            """);
        NodeSettings spare = Valid(Load([file]));
        Assert.True(spare is { IsSpare: true, HasShards: true, Replication.MasterName: "" } && !spare.Get(Setting.AppendOnly));
        Assert.Equal(new AutoShardSettings(3, TimeSpan.FromMinutes(5)), spare.AutoShards);

        Directory.CreateDirectory(spare.StateDirectory);
        var assignment = new ShardAssignmentFile(SystemDisk.Instance, spare.StateDirectory);
        assignment.Change(
            new DeclaredShard("shard7", [new HostPort("10.0.0.1", 6379), new HostPort("127.0.0.1", 6379), new HostPort("10.0.0.3", 6379)]), spare.Values);
        NodeSettings placed = Valid(Load([file]));
        Assert.True(placed is { IsSpare: false, Replication: { MasterName: "shard7", Quorum.Nodes.Count: 3, ReplicaOf: { Host: "10.0.0.1" } } }
            && placed.Get(Setting.AppendOnly));

        // When a node loses its shard assignment, its data files are stale. They are moved aside so that they are never served again.
        string data = Path.Combine(spare.StateDirectory, "dump.rdb");
        File.WriteAllText(data, "data");
        assignment.Change(null, placed.Values);
        Assert.False(File.Exists(data));
        Assert.True(File.Exists(Path.Combine(spare.StateDirectory, "former", "dump.rdb")));
        Assert.True(Valid(Load([file])).IsSpare);

        File.WriteAllText(data, "somebody's data");
        Assert.Contains("without a shard assignment", Assert.Single(Load([file]).Problems), StringComparison.Ordinal);
        File.Delete(data);
        File.WriteAllText(Path.Combine(spare.StateDirectory, ShardAssignmentFile.Name), "{");
        Assert.Contains("is damaged", Assert.Single(Load([file]).Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("replication.replicaof = \"10.0.0.1:6379\"", "akkakv.replication.replicaof")]
    [InlineData("replication.quorum.nodes = [\"10.0.0.1:6379\", \"127.0.0.1:6379\", \"10.0.0.3:6379\"]", "akkakv.replication.quorum.nodes")]
    [InlineData("nodes-per-shard = 1, replication.quorum.nodes = [\"*\"]", "akkakv.nodes-per-shard")]
    [InlineData("cluster.port = 0", "akkakv.shards")]
    public void Settings_that_the_sentinels_assign_cannot_also_be_declared(string setting, string named)
    {
        string file = Write("node.conf", $$"""akkakv { shards = ["*"], cluster { port = 7100, secret = "long enough" }, {{setting}} }""");
        Assert.Contains($" {named}: ", Assert.Single(Load([file]).Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void An_address_is_announced_automatically()
    {
        string file = Write("node.conf", """
            akkakv {
              gateway { host = "0.0.0.0", announce-host = auto }
              cluster { port = 7100, secret = "long enough", host = "0.0.0.0", announce-host = auto, seeds = ["127.0.0.1:7200"] }
            }
            """);
        NodeSettings settings = Valid(Load([file]));
        Assert.Equal(("127.0.0.1", "127.0.0.1", "127.0.0.1-6379"), (settings.Gateway.ReachableHost, settings.Cluster.ReachableHost, settings.Name));
    }

    [Fact]
    public void A_value_saved_by_CONFIG_REWRITE_applies_until_the_configuration_is_changed()
    {
        string file = Write("node.conf", "akkakv.gateway.backlog = 11, akkakv.gateway.max-clients = 12");
        string[] sets = [$"akkakv.data-dir={_directory.FullName}"];
        string state = Valid(Load([file], sets: sets)).StateDirectory;
        new ConfigRewriteFile(SystemDisk.Instance, state).Write(
        [
            new("akkakv.gateway.backlog", "111", ConfigRewriteFile.FingerprintOf("11")),
            new("akkakv.gateway.max-clients", "112", ConfigRewriteFile.FingerprintOf("12")),
        ]);
        Assert.Equal((111, 112), (Valid(Load([file], sets: sets)).Get(Setting.TcpBacklog), Valid(Load([file], sets: sets)).Get(Setting.MaxClients)));

        LoadedConfiguration changed = Load([Write("node.conf", "akkakv.gateway.backlog = 11, akkakv.gateway.max-clients = 13")], sets: sets);
        Assert.Equal((111, 13), (Valid(changed).Get(Setting.TcpBacklog), Valid(changed).Get(Setting.MaxClients)));
        Assert.Equal(["akkakv.gateway.max-clients"], changed.Overruled);

        File.WriteAllText(Path.Combine(state, "settings.json"), "{ \"akkakv");
        Assert.Contains("settings.json: is damaged", Assert.Single(Load([file], sets: sets).Problems));
    }

    [Fact]
    public void Users_are_taken_from_the_file_or_from_a_file_of_users()
    {
        string users = Write("users.acl", "user carol on nopass ~* +@all\n");
        NodeSettings given = Valid(Load([Write("users.conf", "akkakv.gateway.users { alice { rules = \"on >p ~a* +get\" }, default { rules = \"off\" } }")]));
        NodeSettings fromFile = Valid(Load([Write("file.conf", $"akkakv.gateway.acl-file = \"{users}\"")]));

        Assert.Equal("user alice on >p ~a* +get\nuser default off\n", given.Gateway.UserLines);
        Assert.Equal("user carol on nopass ~* +@all\n", fromFile.Gateway.UserLines);
        Assert.Equal(users, fromFile.Get(Setting.AclFile));
        Assert.True(SecretSettings.Is("akkakv.gateway.users.alice.rules"));
    }

    [Theory]
    [InlineData("akkakv { gateway { port = abc } }", "FILE:1: akkakv.gateway.port: expected a port from 0 to 65535, found 'abc'")]
    [InlineData("akkakv {\n\n  gateway.port = 70000\n}", "FILE:3: akkakv.gateway.port: expected a port from 0 to 65535, found '70000'")]
    [InlineData("akkakv.roles = [data, master]", "FILE:1: akkakv.roles: expected a list of data, sentinel and router, found 'master'")]
    [InlineData("akkakv.log.level = loud", "FILE:1: akkakv.log.level: expected one of debug, verbose, info, warning, error, nothing, found 'loud'")]
    [InlineData("akkakv.parameters.maxmemory = 7", "FILE:1: akkakv.parameters.maxmemory: expected akkakv.keyspace.max-memory instead, which is the same")]
    [InlineData("akkakv.parameters.no-such = 7", "FILE:1: akkakv.parameters.no-such: is not a parameter that can be set here")]
    [InlineData("akkakv.parameters.slowlog-max-len = x", "FILE:1: akkakv.parameters.slowlog-max-len: argument couldn't be parsed into an integer")]
    [InlineData("akkakv.gateway.prot = 7", "FILE:1: akkakv.gateway.prot: is not a setting; did you mean akkakv.gateway.port?")]
    [InlineData("akkakv.replication.replicaof = db1", "FILE:1: akkakv.replication.replicaof: expected host:port, or nothing, found 'db1'")]
    [InlineData("akkakv.gateway.query-buffer-limit = 5 apples", "FILE:1: akkakv.gateway.query-buffer-limit: expected a size such as")]
    [InlineData("akkakv.gateway.port = [1, 2]", "FILE:1: akkakv.gateway.port: expected a port from 0 to 65535, found '1,2'")]
    [InlineData(
        "akkakv.gateway.users.bob.rules = \"on >p +nosuch\"", "FILE:1: akkakv.gateway.users.bob.rules: Unknown command or category name in ACL: '+nosuch'")]
    [InlineData("akkakv.maxmemory = 64mb", "FILE:1: akkakv.maxmemory: is not a setting; did you mean akkakv.keyspace.max-memory?")]
    [InlineData(
        "maxmemory 64mb\n", "FILE:1:15: expected '=', ':' or '{' after a key, found end of the line; write a setting as name = value, unlike in a redis.conf")]
    [InlineData("akkakv.gateway.password = a,b\n",
        "FILE:1:30: expected '=', ':' or '{' after a key, found end of the line; a value with a comma must be in double quotes")]
    [InlineData("akkakv.gateway.acl-file = \"/nowhere/users.acl\"", "FILE:1: akkakv.gateway.acl-file: expected a file of users that can be read")]
    [InlineData(@"akkakv.data-dir = ""C:\Users""", @"FILE:1:22: '\U' is not an escape; in a path, write / or \\ for each backslash")]
    [InlineData(@"akkakv.data-dir = a\b", @"FILE:1:20: unexpected '\'; a text that contains it must be in double quotes; in a path, write /")]
    [InlineData("akkakv.gateway = 7", "FILE:1: akkakv.gateway: is not a setting")]
    [InlineData("akkkv.gateway.port = 7", "FILE:1: akkkv: is not a known section; a file holds akkakv, akka and define")]
    [InlineData("akkakv.name = \"a/b\"", "FILE:1: akkakv.name: expected letters, digits, . - and _, found 'a/b'")]
    [InlineData("akkakv {\n  gateway {\n", "FILE:2:")]
    [InlineData(
        "akkakv.cluster.name = \"_mine\"", "FILE:1: akkakv.cluster.name: expected letters, digits and hyphens, not starting with a hyphen, found '_mine'")]
    [InlineData(
        "akkakv.cluster.name = my_cluster",
        "FILE:1: akkakv.cluster.name: expected letters, digits and hyphens, not starting with a hyphen, found 'my_cluster'")]
    [InlineData("akkakv.cluster.port = 7021", "akkakv.cluster.secret: expected at least 8 characters, because akkakv.cluster.port is set")]
    [InlineData("akkakv.sentinel.id = mine", "FILE:1: akkakv.sentinel.id: expected 40 hexadecimal digits, or nothing, found 'mine'")]
    [InlineData("akkakv.sentinel.masters.m { host = db1, known-sentinels = [\"db1 26379\"] }",
        "FILE:1: akkakv.sentinel.masters.m.known-sentinels: expected a list of \"ID HOST PORT\" with ids of 40 hexadecimal digits, found the item 'db1 26379'")]
    [InlineData("akkakv.sentinel.masters.m { host = db1, known-replicas = [db2] }",
        "FILE:1: akkakv.sentinel.masters.m.known-replicas: expected a list of \"HOST PORT\"")]
    [InlineData("akkakv.replication.quorum.nodes = [\"a:1\", \"b:1\", \"c:1\"]",
        "FILE:1: akkakv.replication.quorum.nodes: needs akkakv.cluster.port and akkakv.replication.fencing, without which a master cannot know "
            + "whether it was replaced")]
    [InlineData("akkakv { cluster { port = 7021, secret = 12345678 }, replication.quorum.nodes = [\"a:1\", \"b:1\", \"c:1\"] }",
        "FILE:1: akkakv.replication.quorum.nodes: expected a list that has this data node in it, ")]
    [InlineData("akkakv { cluster { port = 7021, secret = 12345678 }, gateway.announce-host = a, replication.quorum.nodes = [\"a:6379\", \"b:1\"] }",
        "FILE:1: akkakv.replication.quorum.nodes: expected at least 3 data nodes, found 2: with two, the shard stops while either is down")]
    [InlineData("akkakv.roles = [gateway]", "akkakv.router.sentinels: expected at least one host:port, because this process has the role router")]
    [InlineData("akkakv { roles = [data, gateway], router { port = 6379, sentinels = [\"a:1\"] } }",
        "FILE:1: akkakv.router.port: expected another port than akkakv.gateway.port, found 6379 in both")]
    public void An_error_is_reported_with_line_path_and_expectation(string hocon, string expected)
    {
        string file = Write("wrong.conf", hocon);
        LoadedConfiguration loaded = Load([file]);
        Assert.Contains(loaded.Problems, problem => problem.StartsWith(expected.Replace("FILE", file), StringComparison.Ordinal));
        Assert.Null(loaded.Settings);
    }

    [Fact]
    public void Everything_that_is_wrong_is_reported_at_once()
    {
        string file = Write("wrong.conf", "akkakv {\n gateway.port = x\n keyspace.databases = 0\n nothing = 1\n}");
        Assert.Equal(3, Load([file]).Problems.Count);
    }

    [Fact]
    public void An_error_in_a_secret_does_not_show_it()
    {
        string file = Write("wrong.conf", "akkakv.gateway.password = [hunter2]");
        string problem = Assert.Single(Load([file]).Problems);
        Assert.DoesNotContain("hunter2", problem);
    }

    [Fact]
    public void A_missing_file_is_an_error()
    {
        string problem = Assert.Single(Load([Path.Combine(_directory.FullName, "none.conf")]).Problems);
        Assert.EndsWith("none.conf: cannot be read: it does not exist", problem);
    }

    [Fact]
    public void An_unknown_variable_is_an_error_unless_it_comes_from_service_discovery()
    {
        Assert.StartsWith("environment AKKAKV_GATEWAY_PRT: names no setting",
            Assert.Single(Load(environment: new() { ["AKKAKV_GATEWAY_PRT"] = "1" }).Problems));
        Valid(Load(environment: new()
        {
            ["AKKAKV_PORT"] = "tcp://10.0.0.1:6379",
            ["AKKAKV_GATEWAY_PORT"] = "tcp://10.0.0.1:6379",
            ["AKKAKV_SERVICE_HOST"] = "10.0.0.1",
            ["AKKAKV_SERVICE_PORT_RESP"] = "6379",
            ["AKKAKV_PORT_6379_TCP"] = "tcp://10.0.0.1:6379",
            ["AKKAKV_GATEWAY_PORT_6379_TCP_ADDR"] = "10.0.0.1",
        }));
    }

    [Fact]
    public void A_setting_is_taken_from_the_environment_though_its_name_resembles_those_of_service_discovery() =>
        Assert.Equal(TimeSpan.FromSeconds(7), Valid(Load(environment: new() { ["AKKAKV_GATEWAY_TCP_KEEPALIVE"] = "7s" })).Get(Setting.TcpKeepalive));

    [Theory]
    [InlineData("router")]
    [InlineData("gateway")]
    public void Router_and_gateway_name_the_same_role(string role)
    {
        const string sentinels = "akkakv.router.sentinels=a:1";
        NodeSettings[] loaded =
        [
            Valid(Load([Write("router.conf", $"akkakv.roles = [{role}]")], sets: [sentinels])),
            Valid(Load(environment: new() { ["AKKAKV_ROLES"] = role }, sets: [sentinels])),
            Valid(Load(sets: [$"akkakv.roles={role}", sentinels])),
        ];
        foreach (NodeSettings settings in loaded)
        {
            Assert.Equal(RoleSet.Gateway, settings.Roles);

            // Nodes of earlier releases know the router role only by its old name, "gateway".
            Assert.Equal("gateway", Assert.Single(ActorSystemConfiguration.Roles(settings)));
        }
    }

    [Theory]
    [InlineData("", 30, 5)]
    [InlineData("connection-timeout = 45s", 45, 45)]
    [InlineData("connection-timeout = 2000", 2, 2)]
    [InlineData("connection-timeout = 1 minute, answer-timeout = 7s", 60, 7)]
    public void A_connection_timeout_that_the_user_sets_also_covers_answers_as_in_1_0_0(string given, int connectionSeconds, int answerSeconds)
    {
        NodeSettings settings = Valid(Load(sets: []));
        var akka = Akka.Configuration.ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp {{ {given} }}");

        var transport = ActorSystemConfiguration.Clustered(settings, akka, contacts: [], isSwitchingClusters: false).GetConfig("akka.remote.dot-netty.tcp");

        Assert.Equal(TimeSpan.FromSeconds(connectionSeconds), transport.GetTimeSpan("connection-timeout"));
        Assert.Equal(TimeSpan.FromSeconds(answerSeconds), transport.GetTimeSpan("answer-timeout"));
    }

    [Fact]
    public void A_first_seed_that_switches_clusters_founds_none_while_a_connection_may_still_open()
    {
        NodeSettings settings = Valid(Load(sets:
        [
            "akkakv.cluster.host=127.0.0.1", "akkakv.cluster.port=17001", "akkakv.cluster.seeds=127.0.0.1:17001,127.0.0.1:17002",
            "akkakv.cluster.secret=known-to-all-of-them-and-long-enough",
        ]));
        TimeSpan connecting = ActorSystemConfiguration.Defaults.GetTimeSpan("akka.remote.dot-netty.tcp.connection-timeout");

        Assert.True(WaitBeforeFounding(isSwitchingClusters: true) >= connecting);
        Assert.Equal(TimeSpan.FromSeconds(2), WaitBeforeFounding(isSwitchingClusters: false));

        TimeSpan WaitBeforeFounding(bool isSwitchingClusters) => ActorSystemConfiguration
            .Clustered(settings, Akka.Configuration.Config.Empty, contacts: [], isSwitchingClusters).GetTimeSpan("akka.cluster.seed-node-timeout");
    }

    [Fact]
    public void Lists_are_written_with_commas_outside_of_files()
    {
        NodeSettings settings = Valid(Load(environment: new() { ["AKKAKV_ROLES"] = "data,gateway" }, sets: ["akkakv.router.sentinels=a:1, b:2"]));
        Assert.Equal(RoleSet.Data | RoleSet.Gateway, settings.Roles);
        Assert.Equal([new HostPort("a", 1), new HostPort("b", 2)], settings.Router.Sentinels);
        Assert.Equal(settings.Router.Sentinels, Valid(Load(sets: ["akkakv.router.sentinels=[\"a:1\", b:2]"])).Router.Sentinels);
    }

    [Fact]
    public void A_watched_master_takes_omitted_settings_from_the_defaults()
    {
        string file = Write("sentinel.conf", """
            akkakv {
              roles = [sentinel]
              sentinel {
                masters { my-master { host = "10.0.0.5", down-after = 300ms, quorum = 1 } }
                master-defaults { failover-timeout = 7s }
              }
            }
            """);
        WatchedMasterSettings master = Assert.Single(Valid(Load([file], new() { ["AKKAKV_SENTINEL_MASTERS_MY_MASTER_PORT"] = "7001" })).Sentinel.Masters);
        Assert.Equal("my-master", master.Name);
        Assert.Equal("10.0.0.5", master.Host);
        Assert.Equal(7001, master.Port);
        Assert.Equal(TimeSpan.FromMilliseconds(300), master.DownAfter);
        Assert.Equal(TimeSpan.FromSeconds(7), master.FailoverTimeout);
    }

    [Fact]
    public void The_learned_state_of_a_sentinel_conf_can_be_declared_without_voter_names_or_a_cluster()
    {
        (string id, string second, string third) = (new('a', 40), new('b', 40), new('c', 40));
        string file = Write("sentinel.conf", $$"""
            akkakv {
              roles = [sentinel]
              sentinel {
                voters = ["*"]
                id = "{{id}}"
                current-epoch = 7
                masters.mymaster {
                  host = "10.0.0.5", quorum = 2, config-epoch = 6, leader-epoch = 7
                  known-sentinels = ["{{second}} 10.0.0.22 26379", "{{third}} ::1 26380"]
                  known-replicas = ["10.0.0.6 6379"]
                }
              }
            }
            """);
        NodeSettings settings = Valid(Load([file]));
        ConfigFileSentinelState known = Assert.Single(settings.Sentinel.Masters).Known;
        Assert.True(settings.FindsVoters);
        Assert.Equal((id, 7, 6, 7), (settings.Sentinel.Id, settings.Sentinel.CurrentEpoch, known.ConfigEpoch, known.LeaderEpoch));
        Assert.Equal([(second, new HostPort("10.0.0.22", 26379)), (third, new HostPort("::1", 26380))], known.Sentinels);
        Assert.Equal([new HostPort("10.0.0.6", 6379)], known.Replicas);

        string[] cluster = ["akkakv.cluster.port=7021", "akkakv.cluster.secret=not-a-secret"];
        Assert.Contains("akkakv.sentinel.voters: expected names", Assert.Single(Load([file], sets: cluster).Problems), StringComparison.Ordinal);
        IReadOnlyList<string> inCluster = Load([file], sets: [.. cluster, "akkakv.sentinel.voters=[]"]).Problems;
        Assert.Equal(2, inCluster.Count);
        Assert.Contains(inCluster, problem => problem.Contains("akkakv.sentinel.id: expected nothing", StringComparison.Ordinal));
        Assert.Contains(inCluster, problem => problem.Contains("mymaster.quorum: expected at most 1", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("shards = [\"127.0.0.1:1\"]", "akkakv.shards: expected this data node in one of them, 127.0.0.1:6379")]
    [InlineData("shards = [\"127.0.0.1:6379 127.0.0.1\"]",
        "akkakv.shards: expected host:port of each data node once, with blanks between those of a shard, found '127.0.0.1'")]
    [InlineData("shards = [\"127.0.0.1:6379\", \"127.0.0.1:6379\"]", "akkakv.shards: expected host:port of each data node once")]
    [InlineData("replication.quorum.nodes = [\"*\"]", "akkakv.replication.quorum.nodes: expected a list of host:port, because akkakv.shards is empty")]
    public void Invalid_shards_are_reported(string hocon, string expected)
    {
        string file = Write("node.conf", $"akkakv {{ cluster {{ port = 1000, secret = 12345678 }}\n{hocon} }}");
        Assert.Contains(expected, string.Join('\n', Load([file]).Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("on <hunter2")]
    [InlineData("on #hunter2")]
    [InlineData("on >my hunter2")]
    [InlineData("on (+nosuch >hunter2)")]
    public void An_invalid_rule_that_may_hold_a_password_is_not_quoted(string rules) => Assert.DoesNotContain(
        "hunter2", Assert.Single(Load(sets: [$"akkakv.gateway.users.bob.rules={rules}"]).Problems), StringComparison.Ordinal);

    [Fact]
    public void Shards_need_a_cluster() =>
        Assert.Contains("akkakv.shards: needs akkakv.cluster.port",
            string.Join('\n', Load(sets: ["akkakv.shards=127.0.0.1:6379,127.0.0.1:6380"]).Problems), StringComparison.Ordinal);

    [Fact]
    public void A_name_with_dots_is_quoted_and_is_one_name_everywhere()
    {
        string file = Write("node.conf", """
            akkakv {
              roles = [data, sentinel]
              gateway.users."ann@example.com" { rules = "on nopass +get ~*" }
              sentinel.masters {
                "eu.orders" { host = "10.0.0.5", quorum = 1 }
                "us.orders".host = "10.0.0.6"
                "us.orders".quorum = 80000000000
              }
            }
            """);
        Assert.StartsWith($"{file}:7: akkakv.sentinel.masters.\"us.orders\".quorum: ", Assert.Single(Load([file]).Problems));

        LoadedConfiguration loaded = Load(
            [file], new() { ["AKKAKV_SENTINEL_MASTERS_EU_ORDERS_PORT"] = "7001" }, ["akkakv.sentinel.masters.\"us.orders\".quorum=1"]);
        NodeSettings settings = Valid(loaded);
        Assert.Equal("user ann@example.com on nopass +get ~*\n", settings.Gateway.UserLines);
        Assert.Equal([("eu.orders", 7001), ("us.orders", 6379)], settings.Sentinel.Masters.Select(master => (master.Name, master.Port)));

        var output = new StringWriter();
        EffectiveConfiguration.Write(loaded.Effective, output, masksSecrets: false);
        NodeSettings again = Valid(Load([Write("again.conf", output.ToString())]));
        Assert.Equal(settings.Sentinel.Masters, again.Sentinel.Masters.Select(master => master with { Password = settings.Sentinel.MasterDefaults.Password }));
    }

    [Fact]
    public void An_include_is_resolved_relative_to_its_parent_file_and_errors_name_its_lines()
    {
        Write("shared.conf", "gateway {\n  port = 80000\n}");
        string file = Write("node.conf", "akkakv {\n  include \"shared.conf\"\n}");
        string problem = Assert.Single(Load([file]).Problems);
        Assert.StartsWith(Path.Combine(_directory.FullName, "shared.conf") + ":2: akkakv.gateway.port:", problem);
    }

    [Fact]
    public void A_file_that_includes_itself_is_an_error_that_shows_the_cycle()
    {
        string file = Write("node.conf", "akkakv {\n  include \"shared.conf\"\n}");
        Write("shared.conf", "include \"node.conf\"");
        Assert.Equal(
            $"{file}: Line 2: include \"shared.conf\": Line 1: include \"node.conf\": {file} includes itself", Assert.Single(Load([file]).Problems));
    }

    [Fact]
    public void User_defined_values_can_be_substituted()
    {
        string file = Write(
            "node.conf", "define.password = geheim\nakkakv { gateway.password = ${define.password}, replication.master-password = ${define.password} }");
        Assert.Equal("geheim", Valid(Load([file])).Get(Setting.MasterPassword));
    }

    [Fact]
    public void Settings_of_the_actor_system_are_passed_on()
    {
        string file = Write("node.conf", "akka.loglevel = DEBUG\nakka.actor.x = 1");
        LoadedConfiguration loaded = Load([file], sets: ["akka.actor.x=2"]);
        Valid(loaded);
        Assert.Equal("DEBUG", loaded.Akka.GetString("akka.loglevel"));
        Assert.Equal(2, loaded.Akka.GetInt("akka.actor.x"));
    }

    [Fact]
    public void The_effective_configuration_reads_back_as_the_same_settings_and_hides_secrets()
    {
        string file = Write("node.conf", """
            akkakv {
              roles = [data, sentinel]
              gateway { password = "pass word", port = 7001 }
              sentinel { masters.m1 { host = db1, quorum = 1 }, masters.m2 { host = db2, quorum = 1 } }
            }
            """);
        LoadedConfiguration loaded = Load([file]);
        var output = new StringWriter();
        EffectiveConfiguration.Write(loaded.Effective, output);
        string text = output.ToString();
        Assert.DoesNotContain("pass word", text);
        Assert.Contains($"port = 7001  # {file}:3", text);

        NodeSettings again = Valid(Load([Write("again.conf", text)]));
        NodeSettings original = Valid(loaded);
        Assert.Equal(original.Gateway, again.Gateway with { Password = original.Gateway.Password, UserPasswords = original.Gateway.UserPasswords });
        Assert.Equal(SecretSettings.Mask, again.Get(Setting.RequirePass));
        Assert.Equal(original.Replication, again.Replication with { MasterPassword = original.Replication.MasterPassword });
        Assert.Equal(original.Sentinel.Masters, again.Sentinel.Masters.Select(master => master with { Password = original.Sentinel.MasterDefaults.Password }));
    }

    [Fact]
    public void No_two_settings_share_a_variable()
    {
        string[] variables = [.. Load().Effective.Settings.Keys.Select(EnvironmentVariableSettings.VariableOf)];
        Assert.Equal(variables.Length, variables.Distinct().Count());
    }

    private string Write(string name, string text) => _directory.Write(name, text);

    private static LoadedConfiguration Load(string[]? files = null, Dictionary<string, string>? environment = null, string[]? sets = null) =>
        ConfigurationLoader.Load(SystemDisk.Instance, files ?? [], sets ?? [], (IDictionary)(environment ?? []));

    private static NodeSettings Valid(LoadedConfiguration loaded)
    {
        Assert.Empty(loaded.Problems);
        return loaded.Settings!;
    }
}
