using System.Text;

namespace AkkaKv.Definitions.Access;

/// <summary>A short fingerprint of a password, stored in a file or a message to detect later that the password has changed.</summary>
public static class PasswordFingerprint
{
    private const int Length = 16;

    /// <summary>The fingerprint of a password; empty if there is none.</summary>
    public static string Of(string? password) => string.IsNullOrEmpty(password) ? "" : AclUser.Hash(Encoding.UTF8.GetBytes(password))[..Length];

    /// <summary>The fingerprint of all passwords of a user, independent of their order.</summary>
    internal static string Of(AclUser user) => Of(user.PasswordSummary);
}
