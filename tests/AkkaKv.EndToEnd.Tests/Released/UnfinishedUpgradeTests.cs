using System.Net;
using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>Starts a node on a directory of f12ec17, with a seed that answers the handshake as an earlier release does.</summary>
public sealed class UnfinishedUpgradeTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 2 })]
    public async Task A_running_cluster_of_level_1_is_told_to_finish_its_upgrade_and_no_file_changes(byte[] levelOfSeed)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var seed = new TcpListener(IPAddress.Loopback, 0);
        seed.Start();
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf("f12ec17", "cluster"), _directory.FullName);
        var port = FreePorts.Block(2);
        var configuration = _directory.Write("node.conf", $$"""
            akkakv {
              name = data-17701
              data-dir = "{{_directory.FullName.Replace('\\', '/')}}"
              gateway.port = {{port}}
              cluster { port = {{port + 1}}, seeds = ["{{seed.LocalEndpoint}}"], secret = known-to-all-of-them }
            }
            """);
        var before = DescribeFiles();

        using var node = TestProcess.AkkaKv("node", configuration);
        using var call = await seed.AcceptTcpClientAsync(deadline.Token);
        await LengthPrefixedFrames.WriteAsync(call.GetStream(), [2, .. new byte[32], .. levelOfSeed], deadline.Token);

        await node.LineAsync("Finish the upgrade to 1.0.0 (e796840) first");
        Assert.Equal(1, await node.EndAsync());
        Assert.Equal(before, DescribeFiles());
    }

    private string[] DescribeFiles() =>
    [
        .. new DirectoryInfo(_directory.FullName).EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
            .Select(entry => $"{entry.FullName} {entry.LastWriteTimeUtc.Ticks} {(entry as FileInfo)?.Length}").Order(StringComparer.Ordinal),
    ];
}
