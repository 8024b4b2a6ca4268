using System.Collections;
using AkkaKv.Actors.Composition;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using Microsoft.Extensions.Logging.Abstractions;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>A whole data node inside the test process, on a port of its own.</summary>
internal sealed class InProcessNode : IRespTestServer, IAsyncDisposable
{
    private readonly NodeHost _host;
    private readonly TestDirectory _directory;

    private InProcessNode(int port, NodeHost host, TestDirectory directory) => (Port, _host, _directory) = (port, host, directory);

    public int Port { get; }

    /// <summary>The directory of the node's files.</summary>
    public string Folder => _directory.FullName;

    /// <summary>Starts a node; settings as given for --set.</summary>
    public static Task<InProcessNode> StartAsync(params string[] sets) => StartWithFilesAsync(_ => { }, sets);

    /// <summary>Starts a node after <paramref name="fill"/> has put files into the node's own directory.</summary>
    public static async Task<InProcessNode> StartWithFilesAsync(Action<string> fill, params string[] sets)
    {
        var port = FreePorts.One();
        var directory = new TestDirectory();
        var loaded = ConfigurationLoader.Load(
            SystemDisk.Instance, [], [$"akkakv.gateway.port={port}", $"akkakv.data-dir={directory.FullName}", .. sets], new Hashtable());
        Assert.Empty(loaded.Problems);
        fill(loaded.Settings!.StateDirectory);
        var host = new NodeHost(loaded.Settings, NullLoggerFactory.Instance);
        await host.StartAsync();
        return new InProcessNode(port, host, directory);
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _directory.Dispose();
    }
}
