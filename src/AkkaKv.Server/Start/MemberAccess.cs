using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster.Machines;
using AkkaKv.Configuration;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>What the directory of <c>akkakv start</c> gives another command: the machines' addresses, and the identity of a member.</summary>
internal sealed class MemberAccess
{
    private MemberAccess(StartDirectory directory, NodeSettings settings) => (Directory, Settings, Tls) = (directory, settings, new TlsContext(settings.Tls));

    /// <summary>The machine's directory.</summary>
    public StartDirectory Directory { get; }

    /// <summary>The settings with which the machine starts.</summary>
    public NodeSettings Settings { get; }

    /// <summary>The certificates for the data nodes' ports.</summary>
    public TlsContext Tls { get; }

    /// <summary>Reads a machine's directory. The machine need not run.</summary>
    /// <exception cref="AdminException">The directory is not a machine's, or its configuration is wrong.</exception>
    public static MemberAccess Open(string path)
    {
        var directory = new StartDirectory(path);
        if (!directory.IsSetUp)
        {
            throw new AdminException($"{directory.FullPath} is not the directory of a machine, or you may not read it. Give the --data-dir of akkakv start.");
        }

        LoadedConfiguration loaded = directory.Load([]);
        return new MemberAccess(directory, loaded.Settings ?? throw new AdminException(string.Join('\n', loaded.Problems)));
    }

    /// <summary>The machines as this one last knew them; null if it has not been admitted yet.</summary>
    public Roster? ReadRoster() => new RosterFile(SystemDisk.Instance, Settings.StateDirectory).Read()?.Roster;

    /// <summary>Connects to a machine's data node as a member, which needs no user.</summary>
    public async Task<RespClient> ConnectAsync(HostPort dataNode, CancellationToken cancellation)
    {
        RespClient client = await RespClient.ConnectAsync(Settings.Cluster.Addresses.Resolve(dataNode), Tls, cancellation).ConfigureAwait(false);
        client.Introduce(new MemberProof(Settings.Cluster.Secret.Value, dataNode, HasPassword: false));
        return client;
    }
}
