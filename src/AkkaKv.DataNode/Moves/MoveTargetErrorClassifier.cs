namespace AkkaKv.DataNode.Moves;

/// <summary>Classifies the errors from a slot move's target node as permanent or transient. An error during a failover, for example, is transient.</summary>
internal static class MoveTargetErrorClassifier
{
    private const string LoginAdvice = "check masteruser and masterauth at this node";

    private static readonly (string Prefix, string Advice)[] Permanent =
    [
        ("OOM", "give the target more memory, or move fewer slots"),
        ("NOPERM", "masteruser needs the permission to import slots at the target"),
        ("NOAUTH", LoginAdvice),
        ("WRONGPASS", LoginAdvice),
        ("ERR AUTH", LoginAdvice),
        ("MISCONF", "check the target's disk"),
        ("ERR unknown command", "the target must run this release, and must not rename or disable the command"),
        ("ERR Bad data format", "upgrade the target, which cannot load the type of a key"),
        ("ERR DB index", "the target needs as many databases as this node"),
    ];

    /// <summary>Returns advice for the operator if an error from a slot move's target is permanent; null if the error may be transient.</summary>
    public static string? AdviceFor(string error) => Array.Find(Permanent, known => error.StartsWith(known.Prefix, StringComparison.Ordinal)).Advice;
}
