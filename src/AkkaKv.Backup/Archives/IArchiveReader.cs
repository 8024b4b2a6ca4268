namespace AkkaKv.Backup.Archives;

/// <summary>Reads an archive: its restore points, and the chains that they refer to.</summary>
internal interface IArchiveReader : IChainReader
{
    /// <summary>Finds the last restore point at or before a time, and the first one at or after that time.</summary>
    Task<(RestorePoint? Before, RestorePoint? After)> FindPointsAsync(long timeMs, CancellationToken stop);
}
