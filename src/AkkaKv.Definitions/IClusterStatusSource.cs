namespace AkkaKv.Definitions;

/// <summary>Provides <c>INFO akkakv_status</c> at the RESP ports of all roles. Safe from any thread.</summary>
/// <remarks>
/// Collecting the cluster status needs a round trip to the sentinels, and a request must not block for that. The first request therefore starts the collection
/// and is answered with <see cref="Pending"/>, and the client asks again.
/// </remarks>
public interface IClusterStatusSource
{
    /// <summary>The name of the INFO section for the cluster status, and of its only field.</summary>
    const string Section = "akkakv_status";

    /// <summary>The value of the INFO status field while there is no recent status.</summary>
    const string Pending = "pending";

    /// <summary>The name of the INFO field for <see cref="BackupReport"/>.</summary>
    const string BackupField = "akkakv_backup";

    /// <summary>This machine's part in the cluster's own backup, which the others learn from INFO; null if backups were never enabled.</summary>
    string? BackupReport => null;

    /// <summary>The state of this process's certificates and secret files, which sentinels learn from INFO.</summary>
    (bool ExpiresSoon, long SecondsLeft, bool HasReloadFailed) CredentialWarnings => default;

    /// <summary>The text of the <c>akkakv_status</c> section of INFO.</summary>
    /// <param name="isRedacted">Whether the status omits addresses and statistics, because the client's credentials could not be verified.</param>
    string Describe(bool isRedacted);
}
