namespace AkkaKv.Definitions.Access;

/// <summary>The kinds of access that a user has to a key.</summary>
[Flags]
internal enum KeyPermissions
{
    /// <summary>The user has no access to the key, except to check whether it exists.</summary>
    None = 0,

    /// <summary>The user may read the key's value.</summary>
    Read = 1,

    /// <summary>The user may modify the key.</summary>
    Write = 2,

    /// <summary>The user may read and modify the key.</summary>
    All = Read | Write,
}

/// <summary>A key pattern and the access that it grants.</summary>
internal readonly record struct KeyPattern(byte[] Pattern, KeyPermissions Permissions)
{
    /// <summary>
    /// What precedes the pattern in its ACL rule. The pattern * is written as %RW~*, because ~* means allkeys. Redis writes ~* here, and then cannot
    /// read its own file if another pattern follows.
    /// </summary>
    public ReadOnlySpan<byte> RulePrefix => Permissions switch
    {
        KeyPermissions.Read => "%R~"u8,
        KeyPermissions.Write => "%W~"u8,
        _ => Pattern is [(byte)'*'] ? "%RW~"u8 : "~"u8,
    };
}
