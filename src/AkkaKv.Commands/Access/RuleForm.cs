namespace AkkaKv.Commands.Access;

/// <summary>How the rules on commands are written.</summary>
internal enum RuleForm
{
    /// <summary>Computed from the allowed commands, as Redis 7.0 shows them.</summary>
    Computed,

    /// <summary>
    /// <see cref="Computed"/>, unless that names a command newer than Redis 7.0: then <see cref="Given"/>. Older servers can read it, unless the user's own rules have new words.
    /// </summary>
    Portable,

    /// <summary>In the order given, as Redis 8 shows them.</summary>
    Given,
}
