using System.Buffers;
using System.Security.Cryptography;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>A user: whether it may log in, with which passwords, and what it may do. Passwords are kept as SHA-256 only.</summary>
internal sealed class AclUser
{
    public AclUser(string name, CommandTable table, Func<bool>? beginsWithAllChannels = null)
    {
        Name = name;
        BeginsWithAllChannels = beginsWithAllChannels;
        Root = new AclSelector(table);
    }

    private AclUser(AclUser other)
    {
        Name = other.Name;
        BeginsWithAllChannels = other.BeginsWithAllChannels;
        Root = other.Root;
        TakeRulesOf(other);
    }

    /// <summary>The user's name; each character is one byte.</summary>
    public string Name { get; }

    /// <summary>Whether new users and selectors may use all channels (acl-pubsub-default); null means no.</summary>
    public Func<bool>? BeginsWithAllChannels { get; }

    /// <summary>Whether the user may log in.</summary>
    public bool IsEnabled { get; set; }

    /// <summary>Whether any password is accepted (nopass).</summary>
    public bool NeedsNoPassword { get; set; }

    /// <summary>
    /// The user's flag: true for sanitize-payload, false for skip-sanitize-payload, null for neither. AkkaKv always checks payloads; the flag is kept only
    /// because Redis shows it.
    /// </summary>
    public bool? SanitizesPayload { get; set; }

    /// <summary>SHA-256 of the passwords, as 64 hexadecimal digits.</summary>
    public List<string> PasswordHashes { get; } = [];

    /// <summary>The user's root selector: the ACL rules outside of any parentheses.</summary>
    public AclSelector Root { get; private set; }

    /// <summary>The user's additional ACL selectors: the rule sets written in parentheses in ACL SETUSER.</summary>
    public List<AclSelector> Selectors { get; } = [];

    /// <summary>Whether the user has all permissions, so that checks can be skipped.</summary>
    public bool HasAllPermissions { get; private set; }

    /// <summary>Whether the user is enabled and needs no password. For the default user, this logs new connections in automatically.</summary>
    public bool IsOpen => NeedsNoPassword && IsEnabled;

    /// <summary>A text that is equal for users with the same passwords, whatever their order.</summary>
    public string PasswordSummary =>
        NeedsNoPassword ? "nopass" : PasswordHashes is [var only] ? only : string.Concat(PasswordHashes.Order(StringComparer.Ordinal));

    /// <summary>The user's line in ACL LIST, kept until the rules or passwords change.</summary>
    public byte[]? ListedLine { get; set; }

    /// <summary>This thread's hash. Setting one up takes longer than hashing a password.</summary>
    [field: ThreadStatic]
    private static IncrementalHash Sha256 => field ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    public AclUser Clone() => new(this);

    /// <summary>Copies everything but the name from another user.</summary>
    public void TakeRulesOf(AclUser other)
    {
        IsEnabled = other.IsEnabled;
        SanitizesPayload = other.SanitizesPayload;
        SetPasswords([.. other.PasswordHashes], other.NeedsNoPassword);
        Root = other.Root.Clone();
        AclSelector[] selectors = [.. other.Selectors.Select(selector => selector.Clone())];
        Selectors.Clear();
        Selectors.AddRange(selectors);
        RulesChanged();
    }

    /// <summary>Replaces the user's passwords.</summary>
    public void SetPasswords(IReadOnlyList<string> hashes, bool needsNone)
    {
        ListedLine = null;
        NeedsNoPassword = needsNone;
        PasswordHashes.Clear();
        PasswordHashes.AddRange(hashes);
    }

    /// <summary>Updates what is derived from the user's rules; call it after they have changed.</summary>
    public void RulesChanged() => (HasAllPermissions, ListedLine) = (Root.AllowsEverything, null);

    /// <summary>Whether the password is valid for this user. The comparison takes constant time.</summary>
    public bool Accepts(ReadOnlySpan<byte> password)
    {
        if (!IsEnabled || NeedsNoPassword)
        {
            return IsEnabled;
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Span<byte> expected = stackalloc byte[SHA256.HashSizeInBytes];
        WriteHash(password, hash);
        bool accepted = false;
        foreach (string known in PasswordHashes)
        {
            accepted |= Convert.FromHexString(known, expected, out _, out int length) == OperationStatus.Done
                && CryptographicOperations.FixedTimeEquals(hash, expected[..length]);
        }

        return accepted;
    }

    /// <summary>SHA-256 of a password.</summary>
    public static string Hash(ReadOnlySpan<byte> password)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        WriteHash(password, hash);
        return Convert.ToHexStringLower(hash);
    }

    private static void WriteHash(ReadOnlySpan<byte> password, Span<byte> hash)
    {
        Sha256.AppendData(password);
        Sha256.GetHashAndReset(hash);
    }
}
