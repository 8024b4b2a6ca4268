using System.Text;

namespace AkkaKv.Commands.Access;

/// <summary>A short text that stands for a password in a file or a message, to find out later whether the password has changed.</summary>
public static class PasswordMark
{
    private const int Length = 16;

    /// <summary>The mark of a password; empty for none.</summary>
    public static string Of(string? password) => string.IsNullOrEmpty(password) ? "" : AclUser.Hash(Encoding.UTF8.GetBytes(password))[..Length];

    /// <summary>The mark of all passwords of a user, whatever their order.</summary>
    internal static string Of(AclUser user) => Of(user.NeedsNoPassword ? "nopass" : string.Concat(user.PasswordHashes.Order(StringComparer.Ordinal)));
}
