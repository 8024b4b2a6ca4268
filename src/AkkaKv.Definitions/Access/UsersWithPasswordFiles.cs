using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Definitions.Access;

/// <summary>
/// The users whose passwords come from files. The file is their only source, so a retired password cannot return from a saved or replicated copy of the user.
/// </summary>
internal sealed class UsersWithPasswordFiles
{
    private readonly Dictionary<string, string[]> _hashes = new(StringComparer.Ordinal);

    public bool Has(string user) => _hashes.ContainsKey(user);

    public void Set(string user, CurrentAndPreviousSecret passwords) =>
        _hashes[user] = [.. passwords.Accepted.Select(password => AclUser.Hash(Encoding.UTF8.GetBytes(password))).Distinct()];

    /// <summary>If the ACL user has a password file, replaces the user's passwords with those from the file.</summary>
    public void ApplyTo(AclUser user)
    {
        if (_hashes.TryGetValue(user.Name, out string[]? hashes))
        {
            user.SetPasswords(hashes, needsNone: false);
        }
    }

    /// <summary>
    /// Whether ACL SETUSER tries to set passwords that differ from those in the user's password file. A full user definition with password hashes, as masters
    /// and restores send it, is accepted, but its passwords are ignored.
    /// </summary>
    /// <param name="changed">The user with the rules applied.</param>
    /// <param name="rules">The rules given to ACL SETUSER.</param>
    public bool Forbids(AclUser changed, List<string> rules) =>
        _hashes.TryGetValue(changed.Name, out string[]? hashes)
        && !changed.PasswordHashes.ToHashSet().SetEquals(hashes)
        && (rules is not ["reset", ..] || rules.Exists(rule => rule.StartsWith('>')));

    /// <summary>Returns the ACL user in the form to be saved, without passwords that come from a password file.</summary>
    public AclUser ForSaving(AclUser user)
    {
        if (!Has(user.Name))
        {
            return user;
        }

        AclUser saved = user.Clone();
        saved.SetPasswords([], needsNone: false);
        return saved;
    }
}
