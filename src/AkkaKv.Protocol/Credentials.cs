using AkkaKv.Platform;

namespace AkkaKv.Protocol;

/// <summary>How this process logs in at another server.</summary>
/// <param name="User">The user name to log in with; empty for the default user.</param>
/// <param name="Passwords">The current password, and the previous one for a server that a rotation has not reached yet.</param>
public sealed record Credentials(string User, CurrentAndPreviousSecret Passwords)
{
    /// <summary>Builds one AUTH command for each password, the current password first. The login succeeds if any of these commands succeeds.</summary>
    /// <remarks>The AUTH commands may be pipelined, because a refused AUTH does not undo an earlier login.</remarks>
    public string[][] ToCommands() => [.. Passwords.Accepted.Select(password => (string[])(User.Length > 0 ? ["AUTH", User, password] : ["AUTH", password]))];

    /// <summary>Returns only the user name, so that printing the credentials never reveals a password.</summary>
    public override string ToString() => User;
}
