using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Requests with keys on several shards. Keys with the tag <c>{b}</c> are on the first shard, and those with <c>{a}</c> on the last.</summary>
public sealed class CrossShardTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Increments = "MULTI | INCR {b}n | INCR {a}n | EXEC";

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    private FirewallRule[] _betweenShards = [];
    private RespValue?[]? _stalledReplies;

    [Fact]
    public void Commands_that_combine_keys_answer_as_one_server()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("1 0 1 2 0", Send(client, "MSETNX {b}1 1 {a}1 2 | MSETNX {b}2 3 {a}1 4 | MGET {b}1 {a}1 | EXISTS {b}2"));
        Assert.Equal("0 OK 1 1 0", Send(client, "RENAMENX {b}1 {a}1 | RENAME {b}1 {a}1 | GET {a}1 | COPY {a}1 {b}1 DB 3 | EXISTS {b}1"));
        Assert.Equal("2 x WRONGTYPE {a}l x", Send(client, "RPUSH {b}l x y | LMOVE {b}l {a}l LEFT LEFT | RPOPLPUSH {b}l {a}1 | LMPOP 2 {a}l {b}l LEFT"));
        Assert.Equal("2 1 2 1 2", Send(client, "SADD {b}s 1 2 | SMOVE {b}s {a}s 2 | SUNIONSTORE {a}u {b}s {a}s | SUNION {b}s {a}s"));
        Assert.Equal("OK QUEUED QUEUED QUEUED 0 OK OK 5", Send(client, "MULTI | EXISTS {b}t | SET {a}t 5 | RENAME {a}t {b}t | EXEC | GET {b}t"));
        Assert.Equal("OK QUEUED QUEUED QUEUED 6 OK 1 1", Send(client, "MULTI | INCR {b}t | SELECT 3 | INCR {a}t | EXEC | GET {b}1"));
        Assert.Equal("2 {a}t 2", Send(client, "EVAL return{redis.call('INCR',KEYS[2]),KEYS[2]} 2 {b}t {a}t | GET {a}t"));
        Assert.Equal("2", Ask(client, "EVAL", "return redis.call('GET', '{a}t')", "1", "{b}t"));
        Assert.Equal("2", Ask(client, "DBSIZE"));
    }

    [Fact]
    public void Malformed_commands_get_the_errors_of_one_server()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("ERR syntax error", Ask(client, "LMPOP", "2", "{a}l", "{b}l"));
        Assert.Equal("OK QUEUED QUEUED QUEUED 1 ERR 1", Send(client, "MULTI | INCR {a}n | LMPOP 0 {a}l LEFT | INCR {b}n | EXEC"));
    }

    [Theory]
    [InlineData("PING", "OK QUEUED 1")]
    [InlineData("SET {a}w 1", "OK QUEUED")]
    [InlineData("SET {b}w 1", "OK QUEUED")]
    [InlineData("MSET {a}w 1 {b}x 1", "OK QUEUED")]
    public void A_transaction_runs_only_if_no_watched_key_of_any_shard_has_changed(string meanwhile, string expected)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK", Send(client, "WATCH {b}w {a}w"));
        Send(Connect(Router), meanwhile);
        Assert.StartsWith(expected, Send(client, "MULTI | INCR {b}n | EXEC"));
        Assert.Equal(expected.EndsWith('1') ? "1" : "0", Ask(client, "EXISTS", "{b}n"));
        Assert.Equal("OK QUEUED 1", Send(client, "MULTI | INCR {a}n | EXEC"));
    }

    [Theory]
    [InlineData("COPY {b}w {a}w REPLACE", "{a}w", true)]
    [InlineData("EVAL redis.call('SET',KEYS[1],1) 2 {b}w {a}w", "{b}w", true)]
    [InlineData("EVAL redis.call('INCR',KEYS[2]);redis.call('DECR',KEYS[2]) 2 {b}w {a}w", "{a}w", true)]
    [InlineData("EVAL redis.call('SET',KEYS[2],1);redis.call('DEL',KEYS[2]) 2 {b}w {a}none", "{a}none", true)]
    [InlineData("EVAL redis.call('SETNX',KEYS[1],2);redis.call('SETNX',KEYS[2],2) 2 {b}w {a}w", "{b}w {a}w", false)]
    [InlineData("RENAMENX {b}w {a}w", "{b}w {a}w", false)]
    public void WATCH_notices_a_write_that_leaves_a_whole_value_as_it_was(string write, string watched, bool notices)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK OK", Send(client, $"MSET {{b}}w 1 {{a}}w 1 | WATCH {watched}"));
        Send(Connect(Router), write);
        Send(client, "MULTI | INCR {b}n | EXEC");
        Assert.Equal(notices ? "1 1 0" : "1 1 1", Send(client, "MGET {b}w {a}w | EXISTS {b}n {a}none"));
    }

    [Fact]
    public void A_script_has_its_users_permissions_at_every_shard()
    {
        StartWithPatientRouter(TwoShards);
        AwaitReply("OK", Router, "ACL", "SETUSER", "app", "on", "nopass", "~*n", "+@all");
        var replies = Send(Connect(Router), "AUTH app any | MULTI | INCR {b}n | EVAL return(redis.call('SET','{a}secret',1)) 1 {a}n | EXEC");
        Assert.Equal(("OK OK QUEUED QUEUED 1 ERR", "0"), (replies, Ask(Router, "EXISTS", "{a}secret")));
        Assert.Equal("OK 1", Send(Connect(Router), "AUTH app any | EVAL return(redis.call('INCR',KEYS[2])) 2 {b}n {a}n"));
    }

    [Fact]
    public void A_command_whose_permission_is_withdrawn_before_EXEC_does_not_run()
    {
        StartWithPatientRouter(TwoShards);
        AwaitReply("OK", Router, "ACL", "SETUSER", "app", "on", "nopass", "~*", "+@all");
        var client = Connect(Router);
        Assert.Equal("OK OK QUEUED QUEUED QUEUED", Send(client, "AUTH app any | MULTI | INCR {b}n | INCR {a}n | INCR {a}secret"));
        Assert.Equal("OK", Ask(Router, "ACL", "SETUSER", "app", "resetkeys", "~*n"));
        Assert.Equal(("1 1 NOPERM", "0"), (Send(client, "EXEC"), Ask(Router, "EXISTS", "{a}secret")));
        Assert.Equal("OK", Ask(Router, "ACL", "SETUSER", "app", "allkeys"));
        Assert.Equal("OK QUEUED QUEUED", Send(client, "MULTI | INCR {b}n | INCR {a}secret"));
        Assert.Equal("OK", Ask(Router, "ACL", "SETUSER", "app", "resetkeys", "~*n"));
        Assert.Equal(("2 NOPERM", "1"), (Send(client, "EXEC"), Ask(Router, "EXISTS", "{a}secret", "{a}n")));
    }

    [Theory]
    [InlineData("redis.call('MOVE',KEYS[2],5)", 0)]
    [InlineData("redis.call('COPY',KEYS[2],KEYS[2],'DB',5)", 1)]
    [InlineData("redis.call('SELECT',5);redis.call('SET',KEYS[2],7)", 1)]
    public void A_script_cannot_strand_the_key_of_another_shard_in_another_database(string script, int left)
    {
        StartWithPatientRouter(TwoShards);
        Assert.Equal($"OK 0 {left} OK 1 7",
            Send(Connect(Router), $"SET {{a}}n 7 | EVAL {script};return(0) 2 {{b}}n {{a}}n | EXISTS {{a}}n | SELECT 5 | DBSIZE | GET {{a}}n"));
    }

    [Theory]
    [InlineData("MSET {b}n 1 {a}n 1", 1)]
    [InlineData(Increments, 1)]
    [InlineData("EVAL redis.call('INCR','{a}n') 1 {b}n", 1)]
    [InlineData("MULTI | INCR {b}n | INCR {b}m | EXEC | MGET {b}n {a}n", 2)]
    public void WAIT_counts_the_replicas_of_each_shard_that_was_written(string write, int replicas)
    {
        StartWithPatientRouter(TwoShards with { AppendFsync = "always" });
        Pause(NodesOf("shard2").First(node => node != MasterOf("shard2")));
        var client = Connect(Router);
        Send(client, write);
        Assert.Equal($"{replicas} 1 {replicas}", Send(client, "WAIT 2 300 | WAITAOF 1 2 300"));
    }

    [Fact]
    public void WAIT_counts_the_writes_of_a_request_across_shards_at_the_next_master()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK 2", Send(client, "MSET {b}n 1 {a}n 1 | WAIT 2 0"));
        Kill(MasterOf("shard2"));
        AwaitReply("OK", Router, "SET", "{a}other", "1");
        Assert.Equal("1", Send(client, "WAIT 2 3000"));
    }

    [Fact]
    public void The_limit_of_a_query_buffer_does_not_apply_between_masters()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "CONFIG", "SET", "client-query-buffer-limit", "1mb", "rdbcompression", "no"));
        Assert.Equal("3000001 OK 3000001", Send(client, "SETRANGE {b}large 3000000 x | RENAME {b}large {a}large | STRLEN {a}large"));
    }

    [Fact]
    public void A_shard_without_memory_gives_values_away_but_takes_none()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("1 1", Send(client, "SADD {b}set x | SADD {a}set y"));
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "maxmemory", "20mb"));
        Assert.Equal("21000001", Send(client, "SETRANGE {a}ballast 21000000 x"));

        Assert.Equal("OOM OOM OOM", Send(client, "RENAME {b}set {a}new | RENAMENX {b}set {a}new | SMOVE {b}set {a}set x"));
        Assert.Equal("OK QUEUED QUEUED EXECABORT", Send(client, "MULTI | DEL {b}other | RENAME {b}set {a}set | EXEC"));
        Assert.Equal("OK OK x", Send(client, "RENAME {a}set {a}new | RENAME {a}new {b}new | SMEMBERS {b}set"));
    }

    [Fact]
    public void A_shard_without_memory_refuses_the_whole_transaction()
    {
        StartWithPatientRouter(TwoShards);
        Assert.Equal("OK", Ask(MasterOf("shard2"), "CONFIG", "SET", "maxmemory", "1"));
        Assert.Equal("OK QUEUED QUEUED EXECABORT OOM 0", Send(Connect(Router), $"{Increments} | MSET {{b}}n 1 {{a}}n 1 | DEL {{b}}n {{a}}n"));
    }

    [Theory]
    [InlineData("shard1")]
    [InlineData("shard2")]
    public void Scripts_read_and_free_memory_at_a_shard_that_is_full(string full)
    {
        StartWithPatientRouter(TwoShards);
        Assert.Equal("OK", Ask(Router, "MSET", "{b}n", "1", "{a}n", "2"));
        Assert.Equal("OK", Ask(MasterOf(full), "CONFIG", "SET", "maxmemory", "1"));
        Assert.Equal(("2", "2"), (Run("return redis.call('GET', KEYS[2])"), Run("#!lua flags=no-writes\nreturn redis.call('GET', KEYS[2])")));
        Assert.Equal("3", Run("#!lua flags=allow-oom\nreturn redis.call('INCR', KEYS[2])"));
        Assert.StartsWith("OOM", Run("return redis.call('INCR', KEYS[2])"));
        Assert.StartsWith("OOM", Run("#!lua\nreturn redis.call('GET', KEYS[2])"));
        Assert.Equal("2", Run("return redis.call('DEL', KEYS[1], KEYS[2])"));

        string Run(string script) => Ask(Router, "EVAL", script, "2", "{b}n", "{a}n");
    }

    [Fact]
    public void Blocking_pops_wait_at_all_shards_and_each_gets_one_element()
    {
        StartWithPatientRouter(TwoShards);
        var popped = new List<string>();
        foreach (var _ in Enumerable.Range(0, 3))
        {
            Connect(Router).Send(Parse("BLPOP {a}high {b}low 0"), PatienceMs, (replies, _) => popped.Add(Show(replies)));
        }

        World.Run(1_500);
        Assert.Equal("OK QUEUED QUEUED 1 1", Send(Connect(Router), "MULTI | RPUSH {b}low 2 | RPUSH {a}high 1 | EXEC"));
        Await("two pops", () => popped.Count == 2);
        Kill(MasterOf("shard1"));
        Assert.Equal("1", Ask(Router, "RPUSH", "{b}low", "3"));
        Await("the last pop", () => popped.Count == 3);
        Assert.Equal(["{a}high 1", "{b}low 2", "{b}low 3"], popped.Order());
        Assert.True(Call(Router, "BLPOP", "{a}high", "{b}low", "0.3").IsNull);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Transactions_run_once_and_whole_while_masters_die()
    {
        StartWithPatientRouter(TwoShards);
        var counters = new PairedCounters(World.Queue, Enumerable.Range(0, 4).Select(_ => Connect(Router)), pauseMs: 40);
        foreach (var shard in (string[])["shard1", "shard2", "shard2", "shard1"])
        {
            var (master, count) = (MasterOf(shard), counters.Count);
            Kill(master);
            Await("more transactions", () => counters.Count >= count + 20);
            Rejoin(master);
        }

        counters.IsStopped = true;
        World.Run(2_000);
        Assert.Equal($"{counters.Count} {counters.Count}", Send(Connect(Router), "MGET {b}n {a}n"));
        Assert.All(World.DataHosts, node => Assert.Equal("0", Info(node, "replication", "cross_shard_open_rounds")));
    }

    [Fact]
    public void Fifty_clients_on_one_hot_key_reach_ten_times_the_rate_of_one()
    {
        StartWithPatientRouter(TwoShards);
        var (one, fifty) = (CountFor(clients: 1), CountFor(clients: 50));
        Assert.True(fifty >= 10 * one, $"{one} transactions of one client, {fifty} of fifty");

        int CountFor(int clients)
        {
            var counters = new PairedCounters(World.Queue, Enumerable.Range(0, clients).Select(_ => Connect(Router)), pauseMs: 0);
            World.Run(300);
            counters.IsStopped = true;
            var count = counters.Count;
            World.Run(500);
            return count;
        }
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("failover")]
    [InlineData("restart")]
    public void A_shard_keeps_its_locks_until_it_hears_the_decision(string fault)
    {
        StartWithStalledCommit(TwoShards with { AppendFsync = "always" });
        SimulatedHost[] victims = fault switch { "failover" => [MasterOf("shard2")], "restart" => NodesOf("shard2"), _ => [] };
        Kill(victims);

        // A master that returns at once may be chosen again.
        Await("a replica's promotion", () => fault != "failover" || MasterOf("shard2") != victims[0]);
        Restart(victims);
        World.Run(10_000);
        Assert.Equal("OK", Ask(Router, "SET", "{a}other", "1"));
        Assert.StartsWith("TRYAGAIN", Ask(MasterOf("shard2"), "GET", "{a}n"));
        Assert.StartsWith("TRYAGAIN", Ask(MasterOf("shard2"), "FLUSHALL"));
        string? waited = null;
        Connect(Router).Send(Parse("GET {a}n | INCR {a}other"), PatienceMs, (replies, _) => waited = Show(replies));
        World.Run(500);
        Assert.Equal("1", Ask(Router, "GET", "{a}other"));
        Assert.Equal("1", Info(MasterOf("shard2"), "replication", "cross_shard_stuck_keys"));
        Assert.Equal("{a}n", Info(MasterOf("shard2"), "replication", "cross_shard_stuck_names"));
        AssertCommitsOnce();
        Await("the pipeline behind the lock", () => waited is not null);
        Assert.Equal("1 2", waited);
    }

    [Theory]
    [InlineData("INCR {a}n", "2", 0)]
    [InlineData("INCR {a}n", "2", 500)]
    [InlineData("SET {a}x 1 | INCR {a}n | SET {a}n 7 | INCR {a}x | GET {a}n", "OK 2 OK 2 7", 0)]
    [InlineData("GET {a}n | INCR {a}x | INCR {a}n", "1 1 2", 500)]
    [InlineData("MSET {a}n 5 {a}x 5 | INCR {a}x", "OK 6", 500)]
    public void A_request_that_waits_for_a_lock_delays_no_other_client_and_keeps_its_order(string pipeline, string expected, int afterMs)
    {
        StartWithPatientRouter(TwoShards);
        var (waiter, other) = (Connect(Router), Connect(Router));
        Assert.Equal(("1", "2"), (Send(waiter, "INCR {a}other"), Send(other, "INCR {a}other")));
        StallCommit(Increments);
        World.Run(afterMs);
        string? waited = null;
        waiter.Send(Parse(pipeline), PatienceMs, (replies, _) => waited = Show(replies));
        for (var count = 3; count < 8; count++)
        {
            World.Run(10);
            var sentMs = World.Queue.NowMs;
            Assert.Equal($"{count}", Send(other, "INCR {a}other"));
            Assert.InRange(World.Queue.NowMs - sentMs, 0, 200);
        }

        Assert.Null(waited);
        Assert.Equal("OK QUEUED QUEUED 1 1", EndStall());
        Await("the waiting request", () => waited is not null);
        Assert.Equal(expected, waited);
    }

    [Theory]
    [InlineData("EVAL redis.call('INCR',KEYS[1]);redis.call('INCR',KEYS[2]);return(0) 2 {b}# {a}#")]
    [InlineData("MULTI | INCR {b}# | INCR {a}# | EXEC")]
    public void Requests_for_a_frozen_shard_do_not_keep_stalling_a_healthy_one(string request)
    {
        StartWithPatientRouter(TwoShards);
        var (bystander, answered) = (Connect(Router), 0);
        var clients = Enumerable.Range(0, 8).Select(_ => Connect(Router)).ToArray();
        Assert.All(clients.Append(bystander), client => Assert.Equal("OK", Send(client, "MSET {b}x 1 {a}x 1")));
        Pause(NodesOf("shard2"));
        for (var second = 0; second < clients.Length; second++)
        {
            clients[second].Send(Parse(request.Replace("#", $"{second}", StringComparison.Ordinal)), PatienceMs, (_, _) => answered++);
            World.Run(10);
            var sentMs = World.Queue.NowMs;
            Assert.Equal($"1 {second + 1}", Send(bystander, "GET {b}x | INCR {b}free"));
            if (second >= 3)
            {
                Assert.Equal("1", Send(bystander, "EVAL return(1) 1 {b}x"));
            }

            Assert.InRange(World.Queue.NowMs - sentMs, 0, 250);
            World.Run(1_000);
        }

        Resume(NodesOf("shard2"));
        Await("all replies", () => answered == clients.Length);
        Assert.Equal("1 1 1 1", Send(bystander, "MGET {b}0 {a}0 {b}7 {a}7"));
    }

    [Fact]
    public void The_successor_of_a_coordinator_finishes_its_round()
    {
        StartWithStalledCommit(TwoShards);
        Kill(MasterOf("shard1"));
        AssertCommitsOnce();
    }

    [Fact]
    public void A_pause_of_writes_lets_a_committed_round_finish()
    {
        StartWithPatientRouter(TwoShards);
        var participant = MasterOf("shard2");
        Assert.Equal("OK", Ask(participant, "DEBUG", "SET-ACTIVE-EXPIRE", "0"));
        Assert.Equal("OK", Ask(participant, "SET", "{a}n", "7", "PX", "1"));
        StallCommit(Increments);
        Assert.All(new[] { MasterOf("shard1"), participant }, master => Assert.Equal("OK", Ask(master, "CLIENT", "PAUSE", "600000", "WRITE")));
        AssertCommitsOnce();
        Assert.All(NodesOf("shard2"), node => AwaitReply(Ask(participant, "DEBUG", "DIGEST"), node, "DEBUG", "DIGEST"));
    }

    [Fact]
    public void A_decision_that_no_majority_has_takes_effect_nowhere()
    {
        StartWithPatientRouter(TwoShards);
        var (client, coordinator) = (Connect(Router), MasterOf("shard1"));
        Assert.Equal("OK QUEUED QUEUED 1 1", Send(client, Increments));
        World.Fabric.Add([.. NodesOf("shard1").Where(node => node != coordinator).SelectMany(node => Cut(coordinator, node))]);
        Assert.Equal("OK QUEUED QUEUED 2 2", Send(client, Increments, () => Kill(coordinator)));
        Assert.Equal("2 2", Send(client, "MGET {b}n {a}n"));
    }

    [Fact]
    public void A_transaction_is_finished_although_its_router_dies()
    {
        StartWithStalledCommit(TwoShards);
        Kill(Router);
        World.Fabric.Remove(_betweenShards);
        World.Run(2_000);
        Assert.Equal("1", Ask(MasterOf("shard2"), "GET", "{a}n"));
    }

    [Fact]
    public void A_slot_moves_only_when_its_locks_are_gone()
    {
        StartWithStalledCommit(TwoShards with { Shards = 3 });
        var (source, target) = (MasterOf("shard3"), MasterOf("shard2"));
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "15495", "15495", "NODE", Ask(target, "CLUSTER", "MYID")));
        World.Run(2_000);
        Assert.Equal("0", Ask(source, "EXISTS", "{a}other"));
        AssertCommitsOnce();
        AwaitReply("1", target, "GET", "{a}n");
    }

    [Theory]
    [MemberData(nameof(ThrottlingLagsMs))]
    public void A_slot_move_that_waits_for_locks_no_longer_throttles_other_keys(int lagMs)
    {
        StartWithStalledCommit(TwoShards with { Shards = 3 });
        var source = MasterOf("shard3");
        BeginThrottledMove(source, MasterOf("shard2"), "{a}probe", lagMs);

        var startMs = World.Queue.NowMs;
        Assert.Equal("OK", Ask(source, "SET", "{a}other", "1"));
        Assert.InRange(World.Queue.NowMs - startMs, 0, 300);
        AssertCommitsOnce();
    }

    [Fact]
    public void A_locked_key_neither_expires_nor_gets_the_element_of_a_blocked_move()
    {
        StartWithPatientRouter(TwoShards);
        var master = MasterOf("shard2");
        string? moved = null;
        Connect(master).Send(Parse("BLMOVE {a}source {a}list LEFT RIGHT 0"), PatienceMs, (replies, _) => moved = Show(replies));
        Assert.Equal("OK", Ask(master, "SET", "{a}n", "7", "PX", "1000"));
        StallCommit("MULTI | INCR {b}n | INCR {a}n | RPUSH {a}list first | EXEC");
        Assert.Equal("1", Ask(master, "RPUSH", "{a}source", "second"));
        World.Run(1_500);
        Assert.Null(moved);
        Assert.EndsWith("1 8 1", EndStall());
        Await("the move", () => moved is not null);
        Assert.Equal("first second 0", Send(Connect(Router), "LRANGE {a}list 0 -1 | EXISTS {a}n"));
    }

    [Theory]
    [InlineData("BRPOPLPUSH {b}from {c}to 0", "RPUSH {b}from job", "LRANGE {c}to 0 -1")]
    [InlineData("BLMOVE {b}from {c}to LEFT LEFT 0", "RPUSH {b}from job", "LRANGE {c}to 0 -1")]
    [InlineData("BZMOVE {b}from {c}to MIN 0", "ZADD {b}from 1 job", "ZRANGE {c}to 0 -1")]
    public void A_blocked_move_follows_its_destination_to_another_shard(string move, string push, string read)
    {
        StartWithPatientRouter(TwoShards);
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        string? moved = null;
        Connect(Router).Send(Parse(move), PatienceMs, (replies, _) => moved = Show(replies));
        AwaitReply("blocked_clients:1", source, "INFO", "clients");

        var slot = Ask(source, "CLUSTER", "KEYSLOT", "{c}to");
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", Ask(target, "CLUSTER", "MYID")));
        AwaitReply("MOVED", source, "EXISTS", "{c}to");
        Assert.Equal("1", Send(Connect(Router), push));

        Await("the move", () => moved is not null);
        Assert.StartsWith("job", moved);
        Assert.Equal("job", Send(Connect(Router), read));
        Assert.Empty(Call(source, "KEYS", "*}to").Items);
    }

    private SimulatedHost[] NodesOf(string shard) => [.. World.DataHosts.Chunk(World.Options.NodesPerShard).ElementAt(shard[^1] - '1')];

    private void StartWithStalledCommit(ClusterOptions options)
    {
        StartWithPatientRouter(options);
        StallCommit(Increments);
    }

    /// <summary>Lets the first shard commit a transaction, and keeps the last shard, which has locked its keys, from hearing that.</summary>
    private void StallCommit(string pipeline)
    {
        var (client, coordinator) = (Connect(Router), MasterOf("shard1"));
        SimulatedHost[] replicas = [.. NodesOf("shard1").Where(node => node != coordinator)];
        Assert.Equal("OK QUEUED QUEUED OK OK", Send(client, "MULTI | SET {b}probe 1 | SET {a}probe 1 | EXEC"));
        Pause(replicas);
        client.Send(Parse(pipeline), PatienceMs, (replies, _) => _stalledReplies = replies);
        World.Run(100);
        World.Fabric.Add(_betweenShards = [.. NodesOf($"shard{World.Options.Shards}").SelectMany(node => Cut(coordinator, node))]);
        Resume(replicas);
        Assert.Equal("1", Ask(coordinator, "GET", "{b}n"));
    }

    private string EndStall()
    {
        Assert.Null(_stalledReplies);
        World.Fabric.Remove(_betweenShards);
        Await("the transaction's reply", () => _stalledReplies is not null);
        return Show(_stalledReplies!);
    }

    private void AssertCommitsOnce() => Assert.Equal(("OK QUEUED QUEUED 1 1", "1 1"), (EndStall(), Send(Connect(Router), "MGET {b}n {a}n")));
}
