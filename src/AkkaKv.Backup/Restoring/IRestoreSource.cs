using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;
using AkkaKv.Commands.Search;

namespace AkkaKv.Backup.Restoring;

/// <summary>The data to restore: a restore point of an archive, or RDB files.</summary>
internal interface IRestoreSource
{
    /// <summary>The backup's users, as lines of ACL LIST.</summary>
    IReadOnlyList<string> Users { get; }

    /// <inheritdoc cref="Archives.RestorePoint.Settings"/>
    IReadOnlyList<string> Settings => [];

    /// <summary>
    /// Reads and validates all data, and adds the keys to the local copy. The source is not needed afterwards. The report has the fields about the source.
    /// </summary>
    Task<(RestoreReport Report, FunctionLibrarySet Libraries, IndexDefinitionSet Indexes)> StageAsync(StagedKeys keys, CancellationToken stop);
}
