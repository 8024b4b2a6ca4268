using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>Why the ACL denied a request. If several of a user's ACL selectors deny a command, the reason with the highest enum value is reported.</summary>
internal enum AclDenialReason
{
    /// <summary>The request is allowed.</summary>
    None,

    /// <summary>The user may not access a database.</summary>
    Database,

    /// <summary>The user may not run the command.</summary>
    Command,

    /// <summary>The user may not access a key.</summary>
    Key,

    /// <summary>A password login failed.</summary>
    Login,

    /// <summary>The user may not use a channel.</summary>
    Channel,

    /// <summary>A certificate login failed.</summary>
    Certificate,
}

/// <summary>How a command that the ACL denied was issued: directly by a client, in a transaction, or by a script.</summary>
internal enum AclRequestOrigin
{
    /// <summary>The denied command came directly from a client.</summary>
    TopLevel,

    /// <summary>The denied command was part of a transaction.</summary>
    Transaction,

    /// <summary>The denied command was called by a script.</summary>
    Script,
}

/// <summary>The result of an ACL check.</summary>
/// <param name="Reason">Why the request is denied, or <see cref="AclDenialReason.None"/>.</param>
/// <param name="Argument">The index of the denied argument, if it is a key, a channel or a database.</param>
internal readonly record struct AclDenial(AclDenialReason Reason, int Argument)
{
    public bool IsAllowed => Reason == AclDenialReason.None;

    /// <summary>The text of the ACL error as Redis 8 or Valkey words it; null if Redis 7.0's wording is to be used.</summary>
    public string? Message { get; init; }

    /// <summary>The error reply for a client whose command the ACL denied.</summary>
    public string Error(CommandRow row) => Reason switch
    {
        _ when Message is not null => "NOPERM " + Message,
        AclDenialReason.Key => "NOPERM this user has no permissions to access one of the keys used as arguments",
        AclDenialReason.Channel => "NOPERM this user has no permissions to access one of the channels used as arguments",
        _ => $"NOPERM this user has no permissions to run the '{row.FullName}' command",
    };

    /// <summary>The error for a transaction's command that the ACL allowed when it was queued, but denies at EXEC.</summary>
    public string ErrorInExec() =>
        "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. "
        + "This command is no longer allowed for the following reason: "
        + Reason switch
        {
            AclDenialReason.Key => "no permission to touch the specified keys",
            AclDenialReason.Channel => "no permission to access one of the channels used as arguments to the command",
            AclDenialReason.Database => "no permission",
            _ => "no permission to execute the command or subcommand",
        };

    /// <summary>The error reply for a script's call that the ACL denied.</summary>
    public string ErrorInScript() => Reason switch
    {
        _ when Message is not null => "ERR ACL failure in script: " + Message,
        AclDenialReason.Key => "ERR The user executing the script can't access at least one of the keys mentioned in the command arguments",
        AclDenialReason.Channel => "ERR The user executing the script can't publish to the channel mentioned in the command",
        _ => "ERR The user executing the script can't run this command or subcommand",
    };
}
