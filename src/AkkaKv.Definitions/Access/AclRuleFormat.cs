namespace AkkaKv.Definitions.Access;

/// <summary>The format in which a user's command rules are written.</summary>
internal enum AclRuleFormat
{
    /// <summary>The ACL rules are derived from the set of commands that the user may run, as in Redis 7.0, regardless of how they were entered.</summary>
    Computed,

    /// <summary>
    /// The ACL rules are written in the <see cref="Computed"/> format, unless that would name a command newer than Redis 7.0; then the <see cref="Given"/>
    /// format is used. Older servers can read the result, unless the user's own rules use newer names.
    /// </summary>
    Portable,

    /// <summary>The ACL rules are written in the order given, as Redis 8 shows them.</summary>
    Given,
}
