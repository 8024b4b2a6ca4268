using AkkaKv.Cluster.Machines;

namespace AkkaKv.Node.Rotation;

/// <summary>The closed list of the files that all machines keep equal. Each name is that of a file in the directory of <c>akkakv start</c>.</summary>
public static class SharedSecrets
{
    /// <summary>The password of the default user and of the sentinels.</summary>
    public const string Password = "password";

    /// <summary>The credentials for the target of the cluster's own backups.</summary>
    public const string BackupCredentials = "backup-credentials";

    /// <summary>The address and login of the other cluster, for a primary or a standby.</summary>
    public const string StandbyCredentials = "standby-credentials";

    /// <summary>The longest value, in characters.</summary>
    public const int LengthMax = 16 * 1024;

    /// <summary>Whether a machine may store this secret. A file must give back the value that was written, and the password cannot be deleted.</summary>
    public static bool IsValid(SharedSecret secret) =>
        secret is { Name: Password or BackupCredentials or StandbyCredentials, Version: > 0 } && IsText(secret.Value) && IsText(secret.Previous)
        && (secret.Name != Password || !string.IsNullOrWhiteSpace(secret.Value));

    private static bool IsText(string value) =>
        value is { Length: <= LengthMax } and not ([.., '\r' or '\n'] or ['\uFEFF', ..]) && !value.AsSpan().ContainsAny('\0', '\uFFFD');
}
