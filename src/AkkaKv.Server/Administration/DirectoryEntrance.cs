using System.CommandLine;
using AkkaKv.Actors.Remoting;
using AkkaKv.Backup.Servers;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.Server.Administration;

/// <summary>Reaches data nodes and sentinels as a member, with <c>--data-dir</c>. It needs no user and no router, and the machine need not run.</summary>
internal sealed class DirectoryEntrance : IMachineEntrance
{
    /// <summary>The name of the option.</summary>
    public const string OptionName = "--data-dir";

    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(5);

    private DirectoryEntrance(MemberAccess member)
    {
        Member = member;
        NodeSettings settings = member.Settings;
        HostPort router = settings.Router.AdvertisedAddress ?? throw new FormatException("its akkakv.conf is not that of akkakv start");
        var own = new MachineAddresses(
            new(settings.Cluster.ReachableHost, settings.Gateway.ReachablePort), new(settings.Cluster.ReachableHost, settings.Sentinel.ReachablePort), router);

        // The roster does not have the routers' ports, which are usually the same everywhere.
        IEnumerable<MachineAddresses> listed = (member.ReadRoster()?.Machines.AsEnumerable() ?? [])
            .Select(machine => new MachineAddresses(
                machine.DataAddress(), machine.SentinelAddress(), router with { Host = settings.Cluster.Addresses.Resolve(machine.Host) }));
        Machines = [.. listed.Prepend(own).DistinctBy(machine => machine.DataNode)];
    }

    /// <summary>The machine's settings and identity.</summary>
    public MemberAccess Member { get; }

    /// <inheritdoc/>
    public IReadOnlyList<MachineAddresses> Machines { get; }

    /// <summary>Creates the option, for a command and its subcommands.</summary>
    /// <param name="replaced">The arguments that it makes unnecessary.</param>
    public static Option<string?> CreateOption(string replaced) => new(OptionName)
    {
        Description = $"The directory of a machine of akkakv start, instead of {replaced}. That machine may be down.",
        HelpName = "directory",
        Recursive = true,
    };

    /// <summary>Reads a machine's directory.</summary>
    /// <exception cref="AdminException">It is none, or cannot be read.</exception>
    public static DirectoryEntrance Open(string path)
    {
        try
        {
            return new DirectoryEntrance(MemberAccess.Open(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or ArgumentException or TlsConfigurationException)
        {
            throw new AdminException($"{OptionName} {path}: {e.Message}");
        }
    }

    /// <summary>How a backup, restore or copy reaches the cluster. It reads the secret at each login, because a rotation may change it.</summary>
    public ServerConnectionOptions CreateJobAccess() => new()
    {
        Address = Machines[0].DataNode,
        OtherAddresses = [.. Machines.Skip(1).Select(machine => machine.DataNode)],
        Addresses = Member.Settings.Cluster.Addresses,
        Tls = Member.Tls,
        ReadClusterSecret = new PasswordFile(
            SystemDisk.Instance, Member.Settings.SecretFileOf("akkakv.cluster.secret")?.Path ?? "", Member.Settings.Cluster.Secret.Current).Read,
    };

    /// <summary>The proof for one of a machine's ports.</summary>
    public MemberProof ProofFor(HostPort port) => new(Member.Settings.Cluster.Secret.Value, port, HasPassword: false);

    /// <inheritdoc/>
    public async Task<RespClient> ConnectAsync(HostPort node)
    {
        using var deadline = new CancellationTokenSource(ConnectMax);
        try
        {
            if (node.Port != Machines[0].Sentinel.Port)
            {
                return await Member.ConnectAsync(node, deadline.Token).ConfigureAwait(false);
            }

            HostPort present = Member.Settings.Cluster.Addresses.Resolve(node);
            RespClient client = await RespClient.ConnectAsync(present, tls: null, deadline.Token).ConfigureAwait(false);
            client.Introduce(ProofFor(node));
            return client;
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            throw AdminException.OfConnection(node, e, ConnectMax);
        }
    }
}
