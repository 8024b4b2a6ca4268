using System.Security.Cryptography;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;
using AkkaKv.Server.Backups;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Tests archives in stores that are slower or stricter than a MinIO on loopback.</summary>
public sealed class ObjectStoreRuleTests
{
    private const string Url = MockBucket.Url;

    private readonly JobEventLoop _loop = new(MachineServices.Real, new SilentLog());

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_follower_and_a_restore_work_over_a_slow_link_without_a_retry()
    {
        using var server = await S3Server.StartAsync();
        using var link = new SlowLink(server.Port);
        using var node = await DataNode.StartAsync();
        var (url, address) = ($"s3://{S3Server.Bucket}", $"127.0.0.1:{node.Port}");
        await node.CallAsync("SET", "key", "archived");

        using var follower = TestProcess.AkkaKv(S3Server.VariablesFor(link.Endpoint), "backup", "follow", url, "--from", address);
        using var store = server.OpenStore(url);
        await Eventually.TrueAsync("a restore point", () => _loop.RunAsync(async () =>
            (await (await ArchiveReader.OpenAsync(_loop, store, default)).ListAsync(default)).Ranges.Count > 0));
        follower.Signal("TERM");
        Assert.DoesNotContain("Cannot", await BackupCommandRunner.EndAsync(follower, 0));

        await node.CallAsync("DEL", "key");
        Assert.DoesNotContain("Cannot", await RunAsync(link.Endpoint, 0, "restore", url, "--to", address));
        Assert.Equal("archived", (await node.CallAsync("GET", "key")).Text);
    }

    [Fact]
    public async Task A_listing_or_an_error_that_stalls_after_its_headers_times_out()
    {
        using var bucket = new MockBucket();
        using var store = S3Server.OpenStoreAt(bucket.Endpoint, Url, timeout: TimeSpan.FromSeconds(2));

        // On a busy machine the SDK's first call times out before it is sent.
        await Eventually.ResultAsync<object>("a listing", async () => await store.ListAsync("", default));
        bucket.Stalls = true;

        foreach (var call in (Task[])[store.ListAsync("", default), store.OpenAsync("missing", 0, default)])
        {
            Assert.Contains("does not answer", (await Assert.ThrowsAsync<BackupException>(() => call.WaitAsync(Eventually.DefaultDeadline))).Message);
        }
    }

    [Fact]
    public async Task A_snapshot_is_uploaded_in_equal_parts_with_checksums()
    {
        using var bucket = new MockBucket();
        using var store = S3Server.OpenStoreAt(bucket.Endpoint, Url);
        var bytes = RandomNumberGenerator.GetBytes(17 << 20);

        var stored = await _loop.RunAsync(async () =>
        {
            using var writer = await ArchiveWriter.OpenAsync(_loop, store, new ArchiveOptions(), default);
            using var upload = writer.BeginBase("shard", "id", 0);
            await upload.WriteAsync(bytes, default);
            await upload.CompleteAsync(default);
            Assert.Equal(bytes.Length, upload.SentBytes);
            return bucket.Objects.Values.MaxBy(file => file.Length);
        });

        Assert.True(bytes.AsSpan().SequenceEqual(stored));
    }

    [Theory]
    [InlineData(0, 8)]
    [InlineData(20, 8)]
    [InlineData(21, 16)]
    [InlineData(100, 64)]
    [InlineData(800, 128)]
    [InlineData(9_000_000_000, 128)]
    public void The_size_of_the_parts_follows_the_estimate(long gigabytes, int partMegabytes)
    {
        using var bucket = new MockBucket();
        using S3Store store = S3Server.OpenStoreAt(bucket.Endpoint, Url);

        Assert.Equal(partMegabytes << 20, store.BeginUpload("base", gigabytes * 1_000_000_000).PartBytes);
    }

    [Fact]
    public async Task A_store_that_ignores_conditional_writes_takes_single_backups_but_no_follower()
    {
        using var bucket = new MockBucket { IgnoresConditions = true };
        using var node = await DataNode.StartAsync();

        Assert.Contains("If-None-Match", await RunAsync(bucket.Endpoint, 1, "backup", "follow", Url, "--from", $"127.0.0.1:{node.Port}"));
        Assert.Empty(bucket.Objects);
        await RunAsync(bucket.Endpoint, 0, "backup", "create", Url, "--from", $"127.0.0.1:{node.Port}");
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_backup_in_cold_storage_stops_only_the_commands_that_need_it()
    {
        using var bucket = new MockBucket();
        using var node = await DataNode.StartAsync();
        string[] create = ["backup", "create", Url, "--from", $"127.0.0.1:{node.Port}", "--retention", "1ms"];
        string[] restore = ["restore", Url, "--to", $"127.0.0.1:{node.Port}", "--replace"];
        await RunAsync(bucket.Endpoint, 0, create);
        var older = bucket.Cold = [.. bucket.Objects.Keys];
        await node.CallAsync("SET", "key", "archived");

        await AssertNamesStorageClassAsync(0, create);
        await node.CallAsync("DEL", "key");
        await AssertNamesStorageClassAsync(0, "backup", "list", Url);
        await AssertNamesStorageClassAsync(0, restore);
        await AssertNamesStorageClassAsync(5, "backup", "verify", Url);

        // If the newest backup is cold, the restore must neither fall back to the older one nor delete anything.
        foreach (var suffix in (string[])["", ".rdb"])
        {
            bucket.Cold = [.. bucket.Objects.Keys.Except(older).Where(key => key.EndsWith(suffix, StringComparison.Ordinal))];
            await AssertNamesStorageClassAsync(5, restore);
        }

        Assert.Equal("archived", (await node.CallAsync("GET", "key")).Text);

        async Task AssertNamesStorageClassAsync(int exitCode, params string[] arguments) =>
            Assert.Contains("DEEP_ARCHIVE", await RunAsync(bucket.Endpoint, exitCode, arguments));
    }

    [Fact]
    public async Task A_follower_stores_nothing_before_its_interval_ends_unless_it_is_stopped()
    {
        using var bucket = new MockBucket();
        using var node = await DataNode.StartAsync();
        string[] follow = ["backup", "follow", Url, "--from", $"127.0.0.1:{node.Port}", "--json", "--interval"];
        Assert.Contains("between 100ms and 60s", await RunAsync(bucket.Endpoint, 2, [.. follow, "1ms"]));

        using var follower = TestProcess.AkkaKv(S3Server.VariablesFor(bucket.Endpoint), [.. follow, "1m"]);
        await Eventually.TrueAsync("three reports of progress", () => Task.FromResult(follower.Output.Split("\"following\"").Length > 3));
        follower.Signal("TERM");
        await BackupCommandRunner.EndAsync(follower, 0);

        Assert.Contains("follow/manifest-000000000002.json", bucket.Objects.Keys);
    }

    private static async Task<string> RunAsync(string endpoint, int exitCode, params string[] arguments)
    {
        using var process = TestProcess.AkkaKv(S3Server.VariablesFor(endpoint), arguments);
        return await BackupCommandRunner.EndAsync(process, exitCode);
    }
}
