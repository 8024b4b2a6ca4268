using AkkaKv.Commands.Access;
using AkkaKv.Platform;

namespace AkkaKv.Sentinel;

/// <summary>The currently configured login for a master's nodes. A password from SENTINEL SET applies only until the configured one changes.</summary>
/// <param name="User">The user name for logging in at the master's nodes; null for the default user.</param>
/// <param name="Passwords">The configured passwords for the master's nodes.</param>
/// <param name="IsFromFile">Whether the passwords come from a file.</param>
/// <param name="IsOnlyDefault">The master was added by SENTINEL MONITOR, so a password that was set for it is independent of the configuration.</param>
public sealed record ConfiguredLogin(string? User, SecretPair Passwords, bool IsFromFile, bool IsOnlyDefault) : SentinelInput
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

        // State written by an earlier release does not show which of the two passwords is newer.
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
