using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Backup.Staging;

/// <summary>How a restore prepares its local copy of the data.</summary>
/// <param name="Directory">Where the scratch files are.</param>
/// <param name="Databases">The number of databases at the target.</param>
/// <param name="Slots">The target's slots whose keys are kept.</param>
/// <param name="ExpiredAtMs">Keys that expire before this Unix time are left out.</param>
internal sealed record StagingOptions(string Directory, int Databases, SlotSet Slots, long ExpiredAtMs)
{
    /// <summary>The lowest limits of the compact encodings at any master of the target.</summary>
    public IReadOnlyList<(Setting<long> Setting, long Value)> EncodingLimits { get; init; } = [];

    /// <summary>About this many bytes of commands are executed in one engine. The values that they build can take several times as much.</summary>
    public long PartitionBytes { get; init; } = 32 << 20;

    /// <summary>Whether the keys' share of the search indexes counts towards their memory.</summary>
    public bool MeasuresIndexes { get; init; }
}
