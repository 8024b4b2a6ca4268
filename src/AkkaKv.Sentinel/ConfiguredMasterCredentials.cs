using AkkaKv.Definitions.Access;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel;

/// <summary>The currently configured login for a master's nodes. A password from SENTINEL SET applies only until the configured one changes.</summary>
/// <param name="User">The user name for logging in at the master's nodes; null for the default user.</param>
/// <param name="Passwords">The configured passwords for the master's nodes.</param>
/// <param name="IsFromFile">Whether the passwords come from a file.</param>
/// <param name="IsOnlyDefault">
/// Whether the configured login is only a default, because the master was added by SENTINEL MONITOR. A password set for that master by command then survives
/// changes to the configuration.
/// </param>
public sealed record ConfiguredMasterCredentials(string? User, CurrentAndPreviousSecret Passwords, bool IsFromFile, bool IsOnlyDefault) : SentinelInput
{
    /// <summary>Returns a master's settings with the effective login.</summary>
    public MasterSettings ApplyTo(MasterSettings master)
    {
        var (mark, usedMark) = (PasswordFingerprint.Of(Passwords.Current), PasswordFingerprint.Of(master.AuthPassword));
        var wasSetByCommand = !master.IsPasswordFromFile && usedMark != master.ConfiguredPasswordMark && usedMark != mark;
        if (wasSetByCommand && (IsOnlyDefault || !Passwords.IsSet || mark == master.ConfiguredPasswordMark))
        {
            return master;
        }

        // State saved by an earlier release does not show whether the saved or the configured password is newer, so keep the saved one and use the configured
        // one as a fallback.
        if (wasSetByCommand && master is { ConfiguredPasswordMark: null, AuthPassword: not null } && !IsFromFile)
        {
            return master with { FallbackPassword = Passwords.Current };
        }

        return master with
        {
            AuthUser = mark == master.ConfiguredPasswordMark || mark == usedMark ? master.AuthUser : User ?? master.AuthUser,
            AuthPassword = Passwords.IsSet ? Passwords.Current : null,
            FallbackPassword = Passwords.Previous,
            IsPasswordFromFile = IsFromFile,
            ConfiguredPasswordMark = mark,
        };
    }
}
