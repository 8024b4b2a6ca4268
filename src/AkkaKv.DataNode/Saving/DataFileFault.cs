using AkkaKv.Persistence.Rdb;

namespace AkkaKv.DataNode.Saving;

/// <summary>Why the content of a data file cannot be loaded.</summary>
/// <param name="IsDamage">False if the file may be sound, and only needs what this node lacks.</param>
/// <param name="Remedy">What to do if no other node has the data.</param>
internal sealed record DataFileFault(bool IsDamage, string Remedy)
{
    public static DataFileFault DamagedSnapshot { get; } = new(IsDamage: true, "Restore a backup.");

    public static DataFileFault DamagedCommands { get; } = new(
        IsDamage: true,
        "Restore a backup. To keep the commands before the damage in the last increment instead, copy the files and truncate that increment at the named "
            + "offset.");

    public static DataFileFault Of(RdbFormatException error) => error.Remedy is { } remedy ? new(IsDamage: false, remedy) : DamagedSnapshot;
}
