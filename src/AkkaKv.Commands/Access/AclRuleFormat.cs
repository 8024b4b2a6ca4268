namespace AkkaKv.Commands.Access;

/// <summary>The format in which a user's command rules are written.</summary>
internal enum AclRuleFormat
{
    /// <summary>The ACL rules are computed from the allowed commands, as Redis 7.0 shows them.</summary>
    Computed,

    /// <summary>
    /// The ACL rules are written in the <see cref="Computed"/> format, unless that would name a command newer than Redis 7.0; then the <see cref="Given"/>
    /// format is used. Older servers can read the result, unless the user's own rules use newer names.
    /// </summary>
    Portable,

    /// <summary>The ACL rules are written in the order given, as Redis 8 shows them.</summary>
    Given,
}
