using AkkaKv.Platform;

namespace AkkaKv.Protocol;

/// <summary>How this process logs in at another server.</summary>
/// <param name="User">The user name to log in with; empty for the default user.</param>
/// <param name="Passwords">The current password, and the previous one for a server that a rotation has not reached yet.</param>
public sealed record Credentials(string User, CurrentAndPreviousSecret Passwords)
{
    /// <summary>The cluster's secret, which makes the user and the passwords unnecessary at the cluster's own nodes.</summary>
    public CurrentAndPreviousSecret ClusterSecret { get; init; } = CurrentAndPreviousSecret.None;

    /// <summary>The proof to offer a server before the AUTH commands; null without a cluster secret.</summary>
    public MemberProof? ProofFor(string host, int port) => ClusterSecret.IsSet ? new(ClusterSecret, new HostPort(host, port), Passwords.IsSet) : null;

    /// <summary>Builds one AUTH command for each password, the current password first. The login succeeds if any of these commands succeeds.</summary>
    /// <remarks>The AUTH commands may be pipelined, because a refused AUTH does not undo an earlier login.</remarks>
    public string[][] ToCommands() => [.. Passwords.Accepted.Select(password => (string[])(User.Length > 0 ? ["AUTH", User, password] : ["AUTH", password]))];

    /// <summary>Returns only the user name, so that printing the credentials never reveals a password.</summary>
    public override string ToString() => User;
}
