using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;

namespace AkkaKv.Backup.Restoring;

/// <summary>The keys of one server in local files.</summary>
internal interface IShardData : IDisposable
{
    /// <summary>The file or directory, for messages.</summary>
    string Path { get; }

    /// <summary>The bytes that one pass reads.</summary>
    long Bytes { get; }

    /// <summary>Opens the files. Call it first.</summary>
    Task OpenAsync(StagingOptions staging, CancellationToken stop);

    /// <summary>Writes the wanted keys of some slots over those that the history has. With <paramref name="keysBySlot"/>, it only counts them there.</summary>
    Task<ReplayStreamState> ReplayAsync(SpooledHistory into, SlotSet slots, long[]? keysBySlot, CancellationToken stop);
}
