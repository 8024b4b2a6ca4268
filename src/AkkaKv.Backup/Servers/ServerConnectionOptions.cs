using AkkaKv.Client;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>The address and credentials of a server or cluster. It is not a record, because a record's ToString would print the passwords.</summary>
internal sealed class ServerConnectionOptions
{
    /// <summary>The address of any data node, router or sentinel of the cluster.</summary>
    public required HostPort Address { get; init; }

    /// <summary>Further data nodes of the cluster, in case <see cref="Address"/> is down from the start.</summary>
    public IReadOnlyList<HostPort> OtherAddresses { get; init; } = [];

    /// <summary>For a member: where the machines are that have changed their addresses.</summary>
    public AddressBook Addresses { get; init; } = new();

    /// <summary>Set once <see cref="Address"/> has turned out to be a router of <c>akkakv start</c>. Data nodes are then reached through these.</summary>
    public MachineRouters? Routers { get; set; }

    /// <summary>Called at each login for the cluster's secret, which makes the job a member that needs no user; null if the job has none.</summary>
    public Func<CurrentAndPreviousSecret>? ReadClusterSecret { get; init; }

    public string User { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>Called at each login to reread the file that <see cref="Password"/> comes from; null if the password is not from a file.</summary>
    public Func<CurrentAndPreviousSecret>? ReadPasswords { get; init; }

    /// <summary>Called at each login to reread the file that <see cref="SentinelPassword"/> comes from; null if the password is not from a file.</summary>
    public Func<CurrentAndPreviousSecret>? ReadSentinelPasswords { get; init; }

    /// <summary>The TLS certificates for connections to the servers; null: no TLS.</summary>
    public TlsContext? Tls { get; init; }

    /// <summary>The name of the master to look up on a sentinel; if empty, the only master that the sentinel monitors is used.</summary>
    public string MasterName { get; init; } = "";

    /// <summary>The sentinels' password, if it differs from <see cref="Password"/>.</summary>
    public string SentinelPassword { get; init; } = "";

    /// <summary>The login for a new connection.</summary>
    public Credentials ReadCredentials() =>
        new(User, ReadPasswords?.Invoke() ?? new(Password)) { ClusterSecret = ReadClusterSecret?.Invoke() ?? CurrentAndPreviousSecret.None };
}
