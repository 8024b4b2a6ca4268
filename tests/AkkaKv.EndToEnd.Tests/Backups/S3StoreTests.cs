using System.Net;
using System.Net.Sockets;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Stores;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Server.Backups;
using Amazon.Runtime;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Tests the storage backends for backup archives against a real S3 server and a real directory.</summary>
public sealed class S3StoreTests(ITestOutputHelper output)
{
    private const string Url = $"s3://{S3Server.Bucket}/with space/and+plus";

    private readonly JobEventLoop _loop = new(MachineServices.Real, new TestLog(output));

    [RequiresProgram(S3Server.Program)]
    public async Task A_bucket_behaves_like_a_directory_and_its_failures_are_classified()
    {
        using S3Server server = await S3Server.StartAsync();
        using S3Store store = server.OpenStore(Url);
        using var directory = new TestDirectory();
        await CheckContractAsync(new DirectoryArchiveStore(_loop, directory.FullName));
        await CheckContractAsync(store);

        await AssertFailsAsync(server.OpenStore(Url, secretKey: "wrong-secret"), BackupFailureKind.Denied, "Check the AWS credentials");
        await AssertFailsAsync(server.OpenStore("s3://no-such-bucket"), BackupFailureKind.Usage, "the bucket does not exist");

        // Simulate a silent server with a bare listener. On a busy machine a real server can still answer after SIGSTOP was sent.
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var credentials = new BasicAWSCredentials("key", "secret");
        await AssertFailsAsync(S3Store.Open(Url, $"http://{silent.LocalEndpoint}", credentials, "us-east-1", TimeSpan.FromMilliseconds(100)),
            BackupFailureKind.Unreachable, "does not answer");
        server.Process.Kill();
        await server.Process.EndAsync();
        await AssertFailsAsync(server.OpenStore(Url), BackupFailureKind.Unreachable, "refused");
    }

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_large_base_is_written_and_read_through_restarts_of_the_server()
    {
        using S3Server server = await S3Server.StartAsync();
        using S3Store store = server.OpenStore(Url);
        byte[] bytes = RandomBytes(40 << 20);

        byte[] read = await _loop.RunAsync(async () =>
        {
            using ArchiveWriter writer = await ArchiveWriter.OpenAsync(_loop, store, new ArchiveOptions { IsContinuous = true }, default);
            using IBaseSnapshotWriter upload = writer.BeginBase("shard", "id", 0);
            await upload.WriteAsync(bytes.AsMemory(0, 20 << 20), default);
            server.Restart();
            await upload.WriteAsync(bytes.AsMemory(20 << 20), default);
            await upload.CompleteAsync(default);
            await writer.FlushAsync(default);
            using var copy = new MemoryStream();
            await foreach (ReadOnlyMemory<byte> piece in (await ArchiveReader.OpenAsync(_loop, store, default)).ReadBaseAsync(upload.ChainId, default))
            {
                if (copy.Length == 0)
                {
                    server.Restart();
                }

                copy.Write(piece.Span);
            }

            return copy.ToArray();
        }).WaitAsync(4 * Eventually.DefaultDeadline);

        Assert.True(bytes.AsSpan().SequenceEqual(read));
    }

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_download_from_a_frozen_server_times_out()
    {
        using S3Server server = await S3Server.StartAsync();
        using S3Store store = server.OpenStore(Url, timeout: TimeSpan.FromSeconds(5));
        byte[] bytes = new byte[40 << 20];
        await store.TryCreateAsync("large", bytes, default);
        using IArchiveFileDownload download = (await store.OpenAsync("large", 0, default))!;

        server.Process.Signal("STOP");

        BackupException failure = await Assert.ThrowsAsync<BackupException>(async () =>
        {
            while (true)
            {
                Assert.NotEqual(0, await download.ReadAsync(bytes, default).WaitAsync(Eventually.DefaultDeadline));
            }
        });
        Assert.True(failure.IsTransient);
    }

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_folder_with_more_files_than_one_listing_holds_is_listed_and_deleted()
    {
        using S3Server server = await S3Server.StartAsync();
        using S3Store store = server.OpenStore(Url);
        await ConcurrentStoreCalls.MapAsync(Enumerable.Range(0, 1_010), i => store.TryCreateAsync($"many/{i}", default, default));

        Assert.Equal(1_010, (await store.ListAsync("many", default)).Files.Count);
        await store.DeleteFolderAsync("many", default);
        Assert.Empty((await store.ListAsync("many", default)).Files);
    }

    [Theory]
    [InlineData("s3://", "http://127.0.0.1")]
    [InlineData("s3://bucket/../other", "http://127.0.0.1")]
    [InlineData("s3://key:secret@bucket", "http://127.0.0.1")]
    [InlineData("s3://bucket", "127.0.0.1:9000")]
    [InlineData("s3://bucket", "http://key:secret@127.0.0.1")]
    public void A_wrong_name_or_endpoint_is_refused_before_any_call(string url, string endpoint)
    {
        BackupException refusal = Assert.Throws<BackupException>(() => S3Server.OpenStoreAt(endpoint, url));

        Assert.Equal(BackupFailureKind.Usage, refusal.Failure);
        Assert.DoesNotContain("secret", refusal.Message);
    }

    private static async Task CheckContractAsync(IArchiveStore store)
    {
        Assert.Empty((await store.ListAsync("a", default)).Files);
        Assert.Null(await store.OpenAsync("a/small", 0, default));
        Assert.Single(await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => store.TryCreateAsync("a/small", new byte[1], default))), isNew => isNew);
        Assert.True(await store.TryCreateAsync("ab/empty", default, default));

        IArchiveFileUpload upload = store.BeginUpload("a/b/large", 0);
        byte[] part = RandomBytes(upload.PartBytes);
        await upload.WriteAsync(part, default);
        Assert.Null(await store.OpenAsync("a/b/large", 0, default));
        for (int attempt = 0; attempt < 2; attempt++)
        {
            await upload.CompleteAsync(new byte[] { 7 }, default);
        }

        using (IArchiveFileDownload download = (await store.OpenAsync("a/b/large", part.Length - 1, default))!)
        {
            byte[] end = new byte[2];
            Assert.Equal((part.Length + 1L, 2), (download.Length, await download.ReadAsync(end, default)));
            Assert.Equal([part[^1], 7], end);
        }

        IArchiveFileUpload aborted = store.BeginUpload("a/aborted", 0);
        await aborted.WriteAsync(new byte[1], default);
        await aborted.AbortAsync();
        Assert.Equivalent(new FolderEntries(["small"], ["b"]), await store.ListAsync("a", default), strict: true);
        await store.DeleteAsync(["a/small", "never/there"], default);
        Assert.Empty((await store.ListAsync("a", default)).Files);
        await store.DeleteFolderAsync("a", default);
        Assert.Equal(["ab"], (await store.ListAsync("", default)).Folders);
    }

    private static async Task AssertFailsAsync(S3Store store, BackupFailureKind expected, string text)
    {
        using (store)
        {
            BackupException failure = await Assert.ThrowsAsync<BackupException>(() => store.ListAsync("", default));
            Assert.Contains(text, failure.Message);
            Assert.Equal(expected, failure.Failure);
        }
    }

    private static byte[] RandomBytes(int count)
    {
        byte[] bytes = new byte[count];
        System.Security.Cryptography.RandomNumberGenerator.Fill(bytes);
        return bytes;
    }

    private sealed class TestLog(ITestOutputHelper output) : ILog
    {
        public void Debug(string format, params object?[] arguments) => output.WriteLine(format, arguments);

        public void Info(string format, params object?[] arguments) => output.WriteLine(format, arguments);

        public void Warning(string format, params object?[] arguments) => output.WriteLine(format, arguments);

        public void Error(string format, params object?[] arguments) => output.WriteLine(format, arguments);

        public void Error(Exception cause, string format, params object?[] arguments) => output.WriteLine(cause.ToString());
    }
}
