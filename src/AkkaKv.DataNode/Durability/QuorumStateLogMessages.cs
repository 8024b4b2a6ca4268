using System.Globalization;

namespace AkkaKv.DataNode.Durability;

/// <summary>The log messages about a node's quorum member state.</summary>
/// <param name="shardName">The name by which the sentinels know the node's master.</param>
/// <param name="path">The path of quorum.json.</param>
internal sealed class QuorumStateLogMessages(string shardName, string path)
{
    /// <summary>The command that lets a shard continue when a majority of its members may have lost writes.</summary>
    public string AcceptLoss { get; } = $"SENTINEL ACCEPT-DATA-LOSS {shardName}";

    private string RestoreSteps =>
        "To restore a backup: stop all data nodes of the shard, move dump.rdb, appendonlydir and quorum.json out of the directory of each, "
            + "copy the backup into each, start them, "
        + $"and send a sentinel {AcceptLoss}.";

    /// <summary>
    /// The startup log message that says whether the node still has all the writes that it confirmed. For <see cref="StartupDataCheckResult.Replaced"/>, the
    /// reason why the node refuses to start.
    /// </summary>
    public string Start(StartupDataCheckResult kind, long epoch, long offset) => kind switch
    {
        StartupDataCheckResult.FirstStart => "This node starts without data. It counts in the quorum once a master has admitted it.",
        StartupDataCheckResult.Whole =>
            string.Create(CultureInfo.InvariantCulture, $"This node has every write that it ever confirmed (epoch {epoch}, offset {offset})."),
        StartupDataCheckResult.NoRecord => "This node has data but no usable quorum.json, so it cannot tell whether it has every write that it ever confirmed. "
            + "Its data begins a new replication history, and it counts in the quorum once a master has admitted it. "
            + $"If the other data nodes have the shard's data, a resynchronisation replaces this node's copy. If a backup was restored on all of them, "
            + $"send a sentinel {AcceptLoss}.",
        StartupDataCheckResult.NoData => DescribePossibleLoss("it starts without its data"),
        StartupDataCheckResult.NotReadmitted => DescribePossibleLoss("it had not caught up with a master when it stopped"),
        StartupDataCheckResult.MemoryLost => DescribePossibleLoss("it did not shut down cleanly, and had no complete append-only file"),
        StartupDataCheckResult.MachineRestarted =>
            DescribePossibleLoss("the machine has restarted, and only appendfsync always keeps the last writes through a loss of power"),
        StartupDataCheckResult.VolumeRemounted => DescribePossibleLoss(
            "it did not shut down cleanly and its volume may have been mounted again, and only appendfsync always keeps the last writes when a volume fails"),
        StartupDataCheckResult.Copied => DescribePossibleLoss("it did not shut down cleanly, and its files are a copy of those that it wrote"),
        StartupDataCheckResult.OtherFiles =>
            $"{DescribePossibleLoss("its data files are not the last ones that it wrote")} The data of a master will replace them. {RestoreSteps}",
        _ => $"the data files are not the ones that this node stopped with, and the other data nodes of the shard would overwrite them. {RestoreSteps} "
            + $"To have this node take the shard's present data instead, delete {path}.",
    };

    /// <summary>
    /// Warns that the data files were last written long ago. A node cannot tell whether its directory was restored from an old copy, so the operator must
    /// check.
    /// </summary>
    public string OldFiles(TimeSpan age) => string.Create(
        CultureInfo.InvariantCulture,
        $"The data files were last written {age.TotalMinutes:0} minutes ago. If this directory was restored from a snapshot or a copy, "
            + $"stop the node now and delete {path}: "
        + $"otherwise the node claims writes that it no longer has, and acknowledged writes can be lost.");

    /// <summary>The warning for a quorum member whose offset is lower than one that it confirmed earlier, although it claims to have lost no writes.</summary>
    public static string Regressed(string member, long confirmed, long offset) => string.Create(
        CultureInfo.InvariantCulture,
        $"{member} had confirmed offset {confirmed}, and now has only {offset} although it claims to have lost nothing. "
            + $"Its directory was probably restored from an older copy. "
        + $"It catches up now, but with this master down acknowledged writes could have been lost. Always delete quorum.json after restoring a snapshot.");

    /// <summary>The startup log message of a node that may resume after a loss of power.</summary>
    public static string AfterPowerLoss(long completeUntil) =>
        $"This node may not have every write that it confirmed from {Format(completeUntil)} on, because its machine or volume has lost power. "
        + "If a majority of the shard's data nodes is in this state, the shard goes on by itself once all of them are back with their files.";

    /// <summary>The warning that each member logs when its shard has gone on after a loss of power.</summary>
    public string Resumed(long writesMissingFrom) =>
        $"After a loss of power, {shardName} has resumed from the best log. Writes from {Format(writesMissingFrom)} until the loss of power may be missing, "
        + "and transactions across shards of that time may be torn. With appendfsync always, nothing would be missing.";

    private static string Format(long unixSeconds) => DateTimeOffset.FromUnixTimeSeconds(unixSeconds).ToString("u", CultureInfo.InvariantCulture);

    private string DescribePossibleLoss(string reason) =>
        $"This node may not have every write that it ever confirmed: {reason}. It counts in the quorum again once it has caught up with a master. "
        + $"If a majority of the shard's data nodes is in this state, nothing is served until a sentinel is sent {AcceptLoss}.";
}
