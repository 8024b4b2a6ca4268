using AkkaKv.Node.Health;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Health;

/// <summary>Tests which health status and problems are diagnosed from a cluster's reported state.</summary>
public sealed class ClusterHealthDiagnosisTests
{
    private static readonly RouterReport Router = new("shard1", new HostPort("n0", 6379), 1, 0, 10, 0, 0);

    private static readonly Dictionary<string, (string Verdict, Func<ObservedClusterBuilder, ObservedClusterBuilder> Damage)> Cases = new()
    {
        ["nothing is wrong"] = ("Healthy", c => c),
        ["three machines run"] = ("Healthy", c => c.Machines(3)),
        ["a fourth machine is dead"] = ("Healthy spare_down", c => c.Machines(4)),
        ["a machine has just died"] = ("Degraded machine_down", c => c.Machines(3).Kill(1).KillSentinels(1)),
        ["the master's machine has just died"] = ("Down machine_down", c => c.Machines(3).Kill(0).KillSentinels(0)),
        ["two machines are dead"] = ("Down machine_down", c => c.Machines(3).Kill(1).Kill(2).KillSentinels(1, 2)),
        ["a disk is at 96 %"] = ("Healthy disk_low", c => c.Machines(3).Info(1, "disk_size_bytes:100|disk_free_bytes:4")),
        ["a disk is at 80 %"] = ("Healthy", c => c.Machines(3).Info(1, "disk_size_bytes:100|disk_free_bytes:20|aof_base_size:10")),
        ["a disk has no room for a rewrite"] = ("Healthy disk_low", c => c.Machines(3).Info(1, "disk_size_bytes:100|disk_free_bytes:20|aof_base_size:30")),
        ["there are two machines"] = ("Degraded too_few_machines", c => c.Machines(2)),
        ["a replica is dead"] = ("Degraded node_down no_failover", c => c.Kill(1)),
        ["a replica is dead for less than down-after"] = ("Degraded node_down no_failover", c => c.Node(1, node => node with { IsConnected = false })),
        ["a member has never run"] = ("Degraded node_down no_failover", c => c.Shard(shard => shard with { Nodes = shard.Nodes[..2] })),
        ["a former member is dead"] = ("Healthy node_down", c => c.Shard(shard => shard with { Nodes = [.. shard.Nodes, new("old:6379", false, "down", 0)] })),
        ["a replica's INFO is stale"] = ("Degraded node_silent no_failover", c => c.Node(1, node => node with { InfoAgeMs = 9_000 })),
        ["a replica does not count yet"] = ("Degraded node_syncing no_failover", c => c.Standing(1, "whole=0")),
        ["a member is far behind"] = ("Degraded node_syncing",
            c => c.Info(0, "master_repl_offset:100000000|slave0:ip=n1,port=6379,state=online,offset=1000,lag=0")),
        ["a replica has no link"] = ("Degraded link_down no_failover", c => c.Info(1, "master_link_status:down")),
        ["a replica has a wrong masterauth"] = ("Degraded login_mismatch", c => c.Info(1, "masterauth_mismatch:1")),
        ["a replica has missed a password"] = ("Degraded password_mismatch", c => c.Info(0, "password_marks:aa").Info(1, "password_marks:bb")),
        ["the cluster secret is being rotated"] = ("Healthy", c => c.Info(0, "password_marks:aa").Info(1, "password_marks:bb,aa")),
        ["a replica lacks the newest catalog"] =
            ("Healthy catalog_lagging", c => c.Views(view => view with { CatalogLaggards = [new("", "", "n1:6379", "")] })),
        ["the sentinels' disks fail"] = ("Degraded sentinel_cannot_write", c => c.Views(view => view with { CannotWrite = true })),
        ["a replica differs"] = ("Degraded data_may_differ", c => c.Info(1, "slave_data_may_differ:1")),
        ["the master does not hear a replica"] = ("Degraded no_failover", c => c.Info(0, "quorum_nodes_present:2/3")),
        ["the master hears no replica"] = ("Down no_majority", c => c.Info(0, "quorum_nodes_present:1/3")),
        ["both replicas are frozen, and the master has its lease"] = ("Down no_majority", c => c.Standing(0, "whole=1,cut_off=1")
            .AskedAt(new() { Router = Router with { IsReady = true, Survey = new MasterHealthSummary { TakeWrites = true } } })),
        ["both replicas are dead"] = ("Down no_majority node_down", c => c.Kill(1).Kill(2)),
        ["the master is dead"] = ("Down master_down node_down", c => c.Kill(0)),
        ["elections fail"] = ("Down master_down node_down elections_failing", FailElections),
        ["a majority has lost writes"] = ("Down data_loss", LoseWrites),
        ["one of that majority still loads"] = ("Down no_majority", c => LoseWrites(c).Standing(1, "whole=0,loading=1")),
        ["a new shard has no writes to lose"] = ("Down no_majority", c => LoseWrites(c).Shard(shard => shard with { HasPast = false })),
        ["a member is back without its files"] = ("Degraded node_empty no_failover",
            c => c.Kill(1).Views(view => view with { Spares = [new("", "", "n1:6379", "z1")] })),
        ["a former replica reports another shard's quorum"] = ("Healthy",
            c => AddReplica(c, "quorum_standing:epoch=9,whole=1,name=n3:6379,members=n3:6379 n4:6379 n5:6379")),
        ["the master needs one replica"] = ("Healthy", c => c.Info(0, "min_slaves_good_slaves:2|min_replicas_to_write:1")),
        ["the master needs both replicas"] = ("Degraded too_few_replicas", c => c.Info(0, "min_slaves_good_slaves:2|min_replicas_to_write:2")),
        ["a successor would need two replicas"] = ("Degraded too_few_replicas", c => c.Info(1, "min_slaves_good_slaves:0|min_replicas_to_write:2")),
        ["the master needs a zone's replicas"] = ("Degraded zone_risk",
            c => AddReplica(c, "availability_zone:z1").Info(0, "min_slaves_good_slaves:3|min_replicas_to_write:2")),
        ["the master has one of two needed replicas"] = ("Down too_few_replicas node_down",
            c => c.Kill(1).Info(0, "min_slaves_good_slaves:1|min_replicas_to_write:2")),
        ["an earlier release lacks replicas"] = ("Down too_few_replicas", c => c.Info(0, "min_slaves_good_slaves:0")),
        ["the members stand in for the lease"] = ("Degraded no_lease", c => c.Info(0, "write_lease:lost|quorum_replaces_lease:1")),
        ["the lease is lost"] = ("Down no_lease", c => c.Info(0, "write_lease:lost")),
        ["a sentinel is dead"] = ("Degraded no_spare_sentinel sentinel_down", c => c.KillSentinels(0)),
        ["two sentinels are dead"] = ("Down no_sentinel_majority no_lease sentinel_down", c => c.KillSentinels(0, 1).Info(0, "write_lease:lost")),
        ["all sentinels are dead"] = ("Down no_sentinel", c => c.KillSentinels(0, 1, 2)),
        ["only the router misses the sentinels"] =
            ("Degraded no_sentinel", c =>
                c.KillSentinels(0, 1, 2).AskedAt(new() { Router = Router with { IsReady = true, Survey = new MasterHealthSummary { TakeWrites = true } } })),
        ["only the router misses the master"] = ("Down router_cut_off", c => c.AskedAt(new() { Router = Router })),
        ["one sentinel is cut off"] = ("Degraded sentinel_cut_off",
            c => c.Shard(shard => shard with { Nodes = [.. shard.Nodes.Select(node => node with { State = "down" })] }, at: "s0")),
        ["the sentinels do not hear each other"] = ("Degraded no_failover",
            c => c.Shard(shard => shard with { QuorumProblem = "Not enough available Sentinels" })),
        ["all sentinels are of an earlier release"] = ("Degraded unknown", c => c.Views(Downgrade)),
        ["one sentinel is upgraded"] = ("Healthy", c => c.Views(view => view.Self.Name == "s1" ? view : Downgrade(view))),
        ["there is no quorum"] = ("Healthy no_quorum", c => c.WithoutQuorum()),
        ["no replica can be promoted"] = ("Degraded node_down no_promotable_replica no_quorum",
            c => c.Kill(1).WithoutQuorum().Node(2, node => node with { IsPromotable = false })),
        ["two data nodes share a zone"] = ("Degraded zone_risk", c => c.Info(1, "availability_zone:z2")),
        ["two sentinels share a zone"] = ("Degraded sentinel_zone_risk", c => c.SentinelZone(1, "z2")),
        ["there is one zone"] = ("Healthy single_zone",
            c => c.Info(1, "availability_zone:z0").Info(2, "availability_zone:z0").SentinelZone(1, "z0").SentinelZone(2, "z0")),
        ["slots have no shard"] = ("Down slots_unassigned", c => c.Shard(shard => shard with { Slots = "0-99" })),
        ["there is no shard yet"] = ("Down no_shard", c => c.Views(view => view with { Masters = [], MapVersion = 0, NodesPerShard = 3 })),
        ["there is no slot map yet"] = ("Down no_slot_map", c => c.Views(view => view with { MapVersion = 0 })),
        ["new voters have yet to confirm the slot map"] = ("Degraded no_slot_map", c => c.Views(view => view with { MapVersion = 0 })
            .AskedAt(new() { Router = Router with { IsReady = true, Survey = new MasterHealthSummary { TakeWrites = true } } })),
        ["the master has its lease back, which only the router knows"] = ("Degraded sentinels_behind", c => c.Info(0, "write_lease:lost")
            .AskedAt(new() { Router = Router with { IsReady = true, Survey = new MasterHealthSummary { TakeWrites = true } } })),
        ["the master is frozen, and the router has only its old report"] = ("Down master_down node_down", c => c.Kill(0)
            .AskedAt(new() { Router = Router with { IsReady = true, Survey = new MasterHealthSummary { TakeWrites = true, IsPending = true } } })),
        ["a drained shard is stopped"] = ("Degraded node_down empty_shard", AddStoppedShard),
        ["machines dissolve a shard"] = ("Healthy empty_shard", c => AddStoppedShard(c.Machines(3))),
        ["slots move to a new shard that lacks machines"] = ("Degraded node_down empty_shard",
            c => AddStoppedShard(c.Machines(3)).Views(view => view with { Moves = [new("shard1", "x", "0-9")] })),
        ["memory is full"] = ("Down memory_full", c => c.Info(0, "maxmemory:1000")),
        ["a replica is as full as its master"] = ("Down memory_full", c => c.Info(0, "maxmemory:1000").Info(1, "maxmemory:1000")),
        ["a replica is too small to take over"] = ("Degraded memory_full", c => c.Info(1, "maxmemory:900")),
        ["a replica would evict keys"] = ("Degraded memory_full", c => c.Info(1, "maxmemory:600|maxmemory_policy:allkeys-lru")),
        ["a full cache has slightly different limits"] =
            ("Healthy", c => c.Info(0, "maxmemory:1000|maxmemory_policy:allkeys-lru").Info(1, "maxmemory:995|maxmemory_policy:allkeys-lru")),
        ["memory is nearly full"] = ("Healthy memory_low", c => c.Info(0, "maxmemory:1100")),
        ["a transaction waits for a lost shard"] = ("Degraded stuck_keys", c => c.Info(0, "cross_shard_stuck_keys:1")),
        ["a clock is 3 s ahead"] = ("Healthy clocks_differ", c => c.Info(0, "server_time_usec:5000000").Info(1, "server_time_usec:8000000")),
        ["a clock was read 2 s earlier"] =
            ("Healthy", c => c.Info(0, "server_time_usec:7000000").Info(1, "server_time_usec:5000000").Node(1, node => node with { InfoAgeMs = 2_000 })),
        ["a restore is unfinished"] = ("Degraded restore_incomplete", c => c.Info(0, "restore_incomplete:1")),
        ["a cache is full"] = ("Healthy", c => c.Info(0, "maxmemory:1000|maxmemory_policy:allkeys-lru")),
        ["a cache has no volatile keys"] = ("Down memory_full", c => c.Info(0, "maxmemory:1000|maxmemory_policy:volatile-lru")),
        ["a restarted member still gets what it missed"] = ("Degraded node_syncing no_failover", c => c.Info(0, "quorum_catching_up:n2:6379")),
        ["a replica's disk stalls"] = ("Degraded disk_error no_failover", c => c.Info(1, "slave_cannot_write:1")),
        ["the master's disk stalls"] = ("Degraded disk_error no_failover", c => c.Info(0, "disk_stalled:1")),
        ["the master's disk fails"] = ("Down disk_error no_failover", c => c.Info(0, "aof_last_write_status:err")),
        ["a replica's save fails"] = ("Degraded disk_error", c => c.Info(1, "rdb_last_bgsave_status:err")),
        ["a replica refuses the sentinels"] = ("Degraded login_refused no_failover", c => c.Node(1, node => node with { RefusesLogin = true })),
        ["the certificate for applications has expired"] = ("Degraded certificate_expired",
            c => c.Info(1, "certificate_expires_soon:1|certificate_expires_in_seconds:0|tls_server_cert_expires_in_seconds:9999999")),
        ["a node's certificate expires"] = ("Healthy certificate_expiring", c => c.Info(1, "certificate_expires_soon:1|tls_server_cert_expires_in_seconds:60")),
        ["a node has no client certificate"] = ("Healthy", c => c.Info(1, "tls_client_cert_serial:none|tls_client_cert_expires_in_seconds:0")),
        ["the sentinels' certificate has expired"] = ("Degraded certificate_expired", c => c.Views(view => view with { Credentials = new(true, -1, false) })),
        ["a secret file is broken"] = ("Healthy reload_failed", c => c.AskedAt(new() { HasSecretReloadFailed = true })),
        ["the balance is paused"] = ("Healthy balance_paused", c => c.Views(view => view with { IsBalancePaused = true })),
    };

    public static TheoryData<string> Situations { get; } = [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Situations))]
    public void Each_situation_has_its_health_and_problems(string situation)
    {
        var status = Cases[situation].Damage(new ObservedClusterBuilder()).Diagnose();

        Assert.Equal(Cases[situation].Verdict, VerdictOf(StatusJson.TryRead(StatusJson.Write(status))!));
        Assert.DoesNotMatch(@":2?6379|-p \d|shard1|\b[nsz]\d\b|asked", StatusJson.Write(status.Redact()));
    }

    [Theory]
    [InlineData("role:master", "Degraded no_failover", 1)]
    [InlineData("role:master\r\nslave0:ip=b,port=1,state=wait_bgsave,offset=0,lag=0", "Degraded no_failover node_syncing", 2)]
    [InlineData("role:slave\r\nmaster_host:b\r\nmaster_port:1\r\nmaster_link_status:up", "Degraded no_failover", 2)]
    [InlineData("role:slave\r\nmaster_host:b\r\nmaster_port:1\r\nmaster_link_status:down", "Down master_down no_failover node_down", 2)]
    public void A_server_without_sentinels_is_one_shard_and_never_healthy(string info, string verdict, int nodes)
    {
        var status = ClusterStatusBuilder.Of(
            new HealthCheckInput("a", 0, new NodeReport { Data = new(info, 0, 0, 0) }, []) { ShardName = "a", Address = new HostPort("a", 1) });

        Assert.Equal((verdict, nodes), (VerdictOf(status), status.Shards.Single().Nodes.Length));
    }

    [Theory]
    [InlineData(100, 10)]
    [InlineData(995, 5)]
    [InlineData(2_000, 0)]
    public void An_older_or_newer_INFO_of_the_replica_causes_no_false_lag(long ownOffset, long lag)
    {
        var cluster = new ObservedClusterBuilder().Info(0, "master_repl_offset:1000|slave0:ip=n1,port=6379,state=online,offset=990,lag=0")
            .Info(1, $"slave_repl_offset:{ownOffset}");

        Assert.Equal(lag, cluster.Diagnose().Shards[0].Nodes[1].LagBytes);
    }

    [Fact]
    public void The_advice_for_machines_names_commands_that_work_there()
    {
        var problems = new ObservedClusterBuilder().Info(0, "maxmemory:1000").Kill(1).KillSentinels(1).Machines(3).Diagnose().Problems;

        Assert.Contains("akkakv cluster remove", problems.Single(problem => problem.Kind == "machine_down").Advice, StringComparison.Ordinal);
        Assert.StartsWith(
            "akkakv cli -h n0 -p 6379 --data-dir DIR config set maxmemory",
            problems.Single(problem => problem.Kind == "memory_full").Command, StringComparison.Ordinal);
    }

    [Fact]
    public void The_figures_of_a_dead_master_are_unknown() =>
        Assert.Equal((7, null), (new ObservedClusterBuilder().Diagnose().Totals.Keys, new ObservedClusterBuilder().Kill(0).Diagnose().Totals.Keys));

    [Fact]
    public void Failed_elections_of_all_sentinels_are_one_entry() =>
        Assert.Equal(3, Assert.Single(FailElections(new ObservedClusterBuilder()).Diagnose().Failovers).Count);

    [Theory]
    [InlineData(5, "n0:6379", 0, false)]
    [InlineData(4, "n0:6379", 1_000, false)]
    [InlineData(4, "n0:6379", 600_000, true)]
    [InlineData(4, "n2:6379", 1_000, true)]
    [InlineData(6, "n0:6379", 0, true)]
    public void A_lost_election_of_a_successful_failover_is_no_failed_attempt(long epoch, string from, long earlierMs, bool isListed)
    {
        var success = new FailoverOutlook(5, "n0:6379", "n1:6379", false, FailoverHistory.Switched, 0, []);
        var attempt = new FailoverOutlook(epoch, from, null, false, "-failover-abort-not-elected", -earlierMs, []);

        var failovers = new ObservedClusterBuilder().Shard(shard => shard with { Failovers = [attempt, success] }).Diagnose().Failovers;

        Assert.Equal(isListed ? 2 : 1, failovers.Length);
    }

    [Fact]
    public void The_suggested_command_for_data_loss_is_a_dry_run_on_a_live_sentinel() =>
        Assert.Equal("redis-cli -h s1 -p 26379 sentinel accept-data-loss shard1 dryrun",
            LoseWrites(new ObservedClusterBuilder().KillSentinels(0)).Diagnose().Problems[0].Command);

    [Theory]
    [InlineData("slave_cannot_write:1", "it does not respond")]
    [InlineData("slave_cannot_write:1|aof_last_bgrewrite_status:err", "rewrite of the append-only file")]
    public void A_disk_that_answers_with_an_error_is_not_called_silent(string info, string text) =>
        Assert.Contains(text, Assert.Single(new ObservedClusterBuilder().Info(1, info).Diagnose().Problems, problem => problem.Kind == "disk_error").Text);

    [Theory]
    [InlineData("quorum_nodes_present:2/3")]
    [InlineData("quorum_nodes_present:1/3")]
    public void The_network_is_not_blamed_for_a_member_that_cannot_write(string info) =>
        Assert.All(new ObservedClusterBuilder().Info(0, info).Info(1, "slave_cannot_write:1").Diagnose().Problems,
            problem => Assert.Contains("repair the disk", problem.Advice));

    [Fact]
    public void The_status_names_no_stuck_key_but_gives_the_command_that_does()
    {
        var status = new ObservedClusterBuilder().Info(0, "cross_shard_stuck_keys:1|cross_shard_stuck_names:session:4711").Diagnose();
        Assert.DoesNotContain("4711", StatusJson.Write(status));
        Assert.Equal("redis-cli -h n0 -p 6379 info replication", Assert.Single(status.Problems).Command);
    }

    [Fact]
    public void The_command_for_full_memory_lowers_no_limit() =>
        Assert.Equal("redis-cli -h n0 -p 6379 config set maxmemory 1mb",
            new ObservedClusterBuilder().Info(0, "maxmemory:1000").Info(1, "maxmemory:50000000").Diagnose().Problems[0].Command);

    [Theory]
    [InlineData(0, "replication.quorum.nodes")]
    [InlineData(3, "akkakv cluster plan")]
    public void The_advice_for_a_quorum_of_two_depends_on_whether_the_sentinels_assign_its_nodes(int nodesPerShard, string advice)
    {
        var cluster = new ObservedClusterBuilder().Info(0, "quorum_standing:epoch=1,whole=1,name=n0:6379,members=n0:6379 n1:6379")
            .Views(view => view with { NodesPerShard = nodesPerShard });

        Assert.Contains(advice, Assert.Single(cluster.Diagnose().Problems).Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "Both shards serve")]
    [InlineData(3, "All 3 shards serve")]
    public void The_summary_counts_the_shards(int shards, string start)
    {
        var cluster = new ObservedClusterBuilder().Views(
            view => view with { Masters = [.. Enumerable.Range(1, shards).Select(i => view.Masters[0] with { Name = $"shard{i}" })] });

        Assert.StartsWith(start, cluster.Diagnose().Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void The_latest_INFO_of_a_master_counts_although_only_one_sentinel_has_it()
    {
        var cluster = new ObservedClusterBuilder().Node(0, node => node with { InfoAgeMs = 1_500 })
            .Shard(shard => shard with { Nodes = [Restart(shard.Nodes[0]), .. shard.Nodes[1..]] }, at: "s0");

        Assert.Equal(HealthLevel.Down, cluster.Diagnose().Health);

        static InstanceOutlook Restart(InstanceOutlook master) => master with { Info = $"quorum_serving:0\r\n{master.Info}", InfoAgeMs = 100 };
    }

    [Fact]
    public void Names_in_commands_are_quoted() => Assert.Equal(@"redis-cli -h a -p 1 'it'\''s $x'", HealthFinding.RedisCli("a:1", "it's $x"));

    private static string VerdictOf(ClusterStatus status) => string.Join(' ', [status.Health.ToString(), .. status.Problems.Select(problem => problem.Kind)]);

    private static SentinelOutlook Downgrade(SentinelOutlook view) => SentinelOutlookJsonCodec.TryRead(SentinelViewWriter.Write(view))!;

    private static ObservedClusterBuilder AddStoppedShard(ObservedClusterBuilder cluster) => cluster.Views(view => view with
    {
        Masters = [.. view.Masters, view.Masters[0] with { Name = "x", Slots = "", Nodes = [new("x:1", true, "down", 0) { Info = "" }] }],
    });

    private static ObservedClusterBuilder AddReplica(ObservedClusterBuilder cluster, string info) =>
        cluster.Shard(shard => shard with { Nodes = [.. shard.Nodes, new("n3:6379", false, "ok", 0) { Info = info, IsConnected = true }] });

    private static ObservedClusterBuilder LoseWrites(ObservedClusterBuilder cluster) =>
        cluster.Info(0, "quorum_serving:0|quorum_nodes_present:1/3").Standing(1, "whole=0").Standing(2, "whole=0");

    private static ObservedClusterBuilder FailElections(ObservedClusterBuilder cluster) =>
        cluster.Kill(0).Shard(shard => shard with { Failovers = [new FailoverOutlook(2, "n0:6379", null, false, "-failover-abort-not-elected", 0, [])] });
}
