namespace AkkaKv.Backup;

/// <summary>Why a backup, restore or copy has failed. The numbers are the program's exit codes.</summary>
internal enum BackupFailureKind
{
    /// <summary>Any other backup failure: a server refused a command, or some data cannot be converted to the required format.</summary>
    Other = 1,

    /// <summary>The command-line arguments are invalid.</summary>
    Usage = 2,

    /// <summary>A server or the backup archive's storage does not answer. Retrying may help.</summary>
    Unreachable = 3,

    /// <summary>A login, a permission or a certificate was refused.</summary>
    Denied = 4,

    /// <summary>A file is damaged, missing or in cold storage.</summary>
    Damaged = 5,

    /// <summary>The target server already contains keys, or the archive or target server belongs to another backup, restore or copy job.</summary>
    InUse = 6,

    /// <summary>Source and target have different data at the cutover.</summary>
    Different = 7,
}

/// <summary>An expected failure. Its message tells an operator what happened and what to do, and holds no secret.</summary>
internal sealed class BackupException(BackupFailureKind failure, string message) : Exception(message)
{
    public BackupFailureKind Failure => failure;

    /// <summary>Whether the file is intact, but the store must bring it back before it can be read. Until then it is handled like a missing file.</summary>
    public bool IsInColdStorage { get; init; }

    /// <summary>Whether a restore's target lacks the memory for the keys.</summary>
    public bool IsTooLarge { get; init; }

    public bool IsTransient => failure == BackupFailureKind.Unreachable;
}
