using AkkaKv.Backup;
using AkkaKv.Backup.Restoring;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>Restores into a cluster that is in use.</summary>
public sealed class LiveRestoreTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    private static readonly RestoreOptions Carts = new() { Match = "cart:*"u8.ToArray(), Replaces = true };
    private static readonly string Filler = new('x', 20_000);

    [Fact]
    public void A_worker_gets_no_job_that_was_finished_before_the_restored_time()
    {
        Start(SingleServer);
        Follow();
        Do(World, [.. Enumerable.Repeat($"RPUSH cart:jobs {Filler}", 60), "LPOP cart:jobs 60", "RPUSH cart:jobs open"]);
        AwaitPoint();
        Stop(Follower);
        Do(World, "DEL cart:jobs");
        string? job = null;
        Connect(Node(1)).Send([["BLPOP", "cart:jobs", "0"]], PatienceMs, (replies, _) => job = replies[0]![1].Text);

        Restore(World, Carts);

        Assert.Equal("open", job);
    }

    [Theory]
    [InlineData("volatile-lru")]
    [InlineData("allkeys-random")]
    public void A_full_cache_keeps_evicting_and_expiring_and_shows_an_interrupted_restore(string policy)
    {
        Start(SingleServer);
        Fill("cart", 60);
        Create();
        Do(World, "FLUSHALL", $"CONFIG SET maxmemory {LimitWithRoomFor(4_000_000)} maxmemory-policy {policy} repl-backlog-size 64kb");
        Fill("page", 250, " EX 3600");

        StartRestoreUntilItWrites(World, Carts).Kill();
        Fill("later", 1_500, " EX 3600");
        Do(World, "SET brief 1 PX 10");

        Await("an expiry", () => Info(Node(1), "stats", "expired_keys") == "1");
        Assert.Equal("1", Info(Node(1), "persistence", "restore_incomplete"));
        Assert.Contains("evicted", Assert.Single(Restore(World, Carts).Warnings));
        Assert.InRange(Call(Node(1), "KEYS", "cart:*").Items.Count, policy == "volatile-lru" ? 60 : 20, 60);
        Assert.Equal("0", Info(Node(1), "persistence", "restore_incomplete"));
    }

    [Theory]
    [InlineData("noeviction")]
    [InlineData("volatile-lru")]
    public void A_restore_that_cannot_fit_deletes_nothing_and_the_replaced_keys_count_as_room(string policy)
    {
        Start(SingleServer);
        Fill("cart", 200);
        Create();
        Do(World, $"CONFIG SET maxmemory {LimitWithRoomFor(2_500_000)} maxmemory-policy {policy} repl-backlog-size 64kb");
        Assert.Equal(200, Restore(World, Carts).Keys);

        Do(World, "FLUSHALL", "SET cart:1 survivor");
        Fill("other", 200);
        Assert.All([Carts, Carts with { IsDryRun = true }], AssertRefused);
        Assert.Equal(("survivor", "201"), (Ask(Node(1), "GET", "cart:1"), Ask(Node(1), "DBSIZE")));
        Assert.Equal(200, Restore(World, new() { Replaces = true }).Keys);
    }

    [Fact]
    public void A_restore_is_refused_if_its_keys_fit_but_not_their_index()
    {
        Start(SingleServer);
        var limit = LimitWithRoomFor(1_500_000);
        Do(World, [.. Enumerable.Range(0, 200).Select(key => $"HSET doc:{key} text {string.Join(',', Enumerable.Range(key * 200, 200))}")]);
        Create();
        Do(World, $"CONFIG SET maxmemory {limit} repl-backlog-size 64kb");
        Assert.Equal(200, Restore(World, new() { Replaces = true }).Keys);

        Do(World, "CONFIG SET maxmemory 0", "FT.CREATE words SCHEMA text TEXT");
        Create();
        Do(World, "FLUSHALL", $"CONFIG SET maxmemory {limit}");
        AssertRefused(new() { Replaces = true });
    }

    [Fact]
    public void A_value_that_is_too_long_and_a_full_local_disk_stop_a_restore_before_it_deletes()
    {
        Start(SingleServer);
        Do(World, "SETRANGE cart:1 2000000 x");
        Create();
        Do(World, "SET cart:1 survivor", "CONFIG SET proto-max-bulk-len 1mb");

        AssertRefused(Carts);
        Tool.Disk.Capacity = Tool.Disk.Used;
        Assert.Contains("--work-dir", Assert.Throws<BackupException>(() => Restore(World, Carts)).Message);

        Assert.Equal("survivor", Ask(Node(1), "GET", "cart:1"));
    }

    [Fact]
    public void A_restore_that_has_deleted_finishes_after_a_long_pause_without_its_archive()
    {
        Start(SingleServer);
        Fill("cart", 100);
        Create();
        var restore = StartRestoreUntilItWrites(World, Carts);

        restore.Pause();
        Tool.Disk.Mount().DeleteDirectory(Archive, recursive: true);
        Assert.Empty(Tool.Disk.Mount().ListFiles(Carts.WorkDirectory));
        World.Run(120_000);
        restore.Resume();

        Assert.Equal(100, AwaitEnd(restore).Keys);
    }

    [Fact]
    public void A_stream_that_is_sent_in_parts_keeps_its_deleted_pending_entry_and_old_parts_are_removed()
    {
        Start(SingleServer);
        Do(World, [.. Enumerable.Range(1, 450).Select(id => $"XADD cart:log {id} f {Filler}")]);
        Do(World, "XGROUP CREATE cart:log g 0", "XREADGROUP GROUP g c COUNT 2 STREAMS cart:log >", "XDEL cart:log 1");
        Create();
        StartRestoreUntilItWrites(World, Carts).Kill();
        Do(World, "SET akkakv:restore-part:{1} left");

        Assert.Equal(1, Restore(World, Carts).Keys);

        Assert.Equal((449, 2), (Call(Node(1), "XLEN", "cart:log").Integer, Call(Node(1), "XPENDING", "cart:log", "g")[0].Integer));
    }

    [Fact]
    public void One_shard_gets_its_keys_and_definitions_back_and_the_other_keeps_its_newer_writes()
    {
        Start(Sharded(2));
        Do(World, "FT.CREATE colors SCHEMA color TAG", "HSET a color red", "HSET b color red");
        Create();
        AwaitReply("newer", Router, "FUNCTION", "LOAD", "#!lua name=newer\nredis.register_function('one', function() return 1 end)");
        Do(World, "HSET b color blue", "SET {b}2 new");
        World.MoveChecker.ExpectsFlushes = true;
        var lost = World.Monitoring.Masters.ToList().Single(master => Ask(master, "EXISTS", "a") == "1");
        Assert.Equal(("OK", "OK"), (Ask(lost, "FLUSHALL"), Ask(lost, "FUNCTION", "FLUSH")));

        Assert.Equal(3, Restore(World, new() { Slots = new([new(8192, 16383)]), Replaces = true }).Keys);

        Assert.Equal(("red", "blue", "1"), (Ask(Router, "HGET", "a", "color"), Ask(Router, "HGET", "b", "color"), Ask(lost, "FCALL", "one", "1", "a")));
        Assert.Equal(1, Call(Router, "FT.SEARCH", "colors", "@color:{red}", "NOCONTENT")[0].Integer);
    }

    [Theory]
    [InlineData("HSET", "hash")]
    [InlineData("ZADD", "zset")]
    public void The_size_of_a_restore_follows_the_encodings_of_the_target(string command, string type)
    {
        Start(SingleServer);
        Do(World, $"CONFIG SET {type}-max-listpack-entries 512");
        Do(World, [.. Enumerable.Range(0, 400).Select(number => $"{command} cart:{number} {string.Join(' ', Enumerable.Range(0, 800))}")]);
        Create();
        Do(World, $"CONFIG SET maxmemory {LimitWithRoomFor(2_500_000)} repl-backlog-size 64kb");
        Assert.Equal(400, Restore(World, Carts).Keys);

        Do(World, $"CONFIG SET {type}-max-listpack-entries 16");

        AssertRefused(Carts);
    }

    [Fact]
    public void An_unfinished_restore_is_not_hidden_by_a_smaller_one_and_keeps_its_backup()
    {
        Start(SingleServer);
        Fill("cart", 100);
        Create();
        StartRestoreUntilItWrites(World, new() { Replaces = true }).Kill();

        Assert.Contains("unfinished restore", Assert.Throws<BackupException>(() => Restore(World, Carts)).Message);
        for (var round = 0; round < 4; round++)
        {
            World.Run(10_000);
            Create(retentionMs: 5_000);
        }

        Assert.Equal(100, Restore(World, new() { Replaces = true }).Keys);
    }

    private void AssertRefused(RestoreOptions options) =>
        Assert.Contains("does not fit", Assert.Throws<BackupException>(() => Restore(World, options)).Message);

    private long LimitWithRoomFor(long bytes) => long.Parse(Info(Node(1), "memory", "used_memory")) + bytes;

    private void Fill(string prefix, int count, string options = "") =>
        Do(World, [.. Enumerable.Range(0, count).Select(number => $"SET {prefix}:{number} {Filler}{options}")]);
}
