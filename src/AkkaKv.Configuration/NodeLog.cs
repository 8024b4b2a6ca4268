using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration;

/// <summary>The log lines about a node process's start, stop and configuration.</summary>
internal static partial class NodeLog
{
    /// <summary>The process has received a stop signal.</summary>
    [LoggerMessage(1, LogLevel.Information, "{Name} was asked to stop")]
    public static partial void Stopping(ILogger log, string name);

    /// <summary>Logs that the node has stopped. It is the node's last log line.</summary>
    [LoggerMessage(2, LogLevel.Information, "{Name} has stopped")]
    public static partial void Stopped(ILogger log, string name);

    /// <summary>The process ends because of an unexpected error.</summary>
    [LoggerMessage(3, LogLevel.Critical, "{Name} ends because of an error")]
    public static partial void Failed(ILogger log, string name, Exception error);

    /// <summary>The process ends because it cannot use its files.</summary>
    [LoggerMessage(22, LogLevel.Critical, "{Name} ends because of a disk error: {Reason}")]
    public static partial void DiskFailed(ILogger log, string name, string reason);

    /// <summary>A stop was refused, because it would lose data.</summary>
    [LoggerMessage(6, LogLevel.Error, "{Name} does not stop, because {Reason}. It keeps serving. A second signal stops it even if data are unsaved",
        EventName = "GoesOn")]
    public static partial void StopRefused(ILogger log, string name, string reason);

    /// <summary>Data files were found directly in the data directory, where Redis would keep them, and are loaded.</summary>
    [LoggerMessage(7, LogLevel.Information, "{Names} in {DataDir} is loaded. From now on this node's files are in {Directory}")]
    public static partial void DataTaken(ILogger log, string names, string dataDir, string directory);

    /// <summary>Data files were found directly in the data directory, but are not loaded.</summary>
    [LoggerMessage(8, LogLevel.Warning, "{Names} in {DataDir} is not loaded: this node's files are in {Directory}. To load it, stop the node and put it there")]
    public static partial void DataNotLoaded(ILogger log, string names, string dataDir, string directory);

    /// <summary>Warns that this node's directory has no data files, while other nodes' directories under the same data directory do.</summary>
    [LoggerMessage(9, LogLevel.Warning,
        "There are no data files in {Directory}. {DataDir} has data of other nodes: {Others}. "
            + "This is expected for a new node. To load one of them instead, set akkakv.name to the name of its directory")]
    public static partial void DataOfOthers(ILogger log, string directory, string dataDir, string others);

    /// <summary>An append-only file exists, but is disabled in the settings.</summary>
    [LoggerMessage(10, LogLevel.Warning, "The append-only file in {Directory} is not loaded, because akkakv.persistence.appendonly is off")]
    public static partial void AppendOnlyNotLoaded(ILogger log, string directory);

    /// <summary>A warning about settings that are valid but probably unintended.</summary>
    [LoggerMessage(11, LogLevel.Warning, "{Doubt}")]
    public static partial void Doubt(ILogger log, string doubt);

    /// <summary>An operator has changed a setting in the configuration after CONFIG REWRITE saved it.</summary>
    [LoggerMessage(5, LogLevel.Information, "{Path} was changed in the configuration since CONFIG REWRITE saved it, so the configuration's value is used")]
    public static partial void RewriteOverruled(ILogger log, string path);

    /// <summary>
    /// Warns that outdated settings could not be removed from the file written by CONFIG REWRITE. A saved setting is outdated once the operator changes it in
    /// the configuration.
    /// </summary>
    [LoggerMessage(14, LogLevel.Warning, "Cannot remove outdated settings from {File}: {Reason}. Send CONFIG REWRITE when the disk works again")]
    public static partial void RewriteNotDropped(ILogger log, string file, string reason);

    /// <summary>Warns that several servers were started in the same directory and would overwrite each other's files.</summary>
    [LoggerMessage(
        12, LogLevel.Warning, "Another server has its files in {Directory}, too. They overwrite each other's {FileName}: give each its own dir or dbfilename")]
    public static partial void DirectoryShared(ILogger log, string directory, string fileName);

    /// <summary>Warns of settings that an earlier release saved in a directory of several servers.</summary>
    [LoggerMessage(
        20, LogLevel.Warning, "Several servers seem to use {Directory}, and its settings.json does not say which one saved it. This server has a copy in "
            + "{Own}, except for a replicaof that would demote it and a maxmemory-policy that would turn eviction on. "
            + "Check each server's role and settings, then delete the original")]
    public static partial void SettingsUnowned(ILogger log, string directory, string own);

    /// <summary>Warns of settings that are this server's only if its data files were renamed.</summary>
    [LoggerMessage(
        21, LogLevel.Warning, "{File} was saved at this address, but for other data files, so its replicaof and maxmemory-policy may not apply here. "
            + "If you have renamed this server's files, check its role and settings, then delete that file")]
    public static partial void AddressReused(ILogger log, string file);

    /// <summary>A data node has a new shard assignment.</summary>
    [LoggerMessage(13, LogLevel.Information, "{Name} belongs to {Shard} from now on. Its data node restarts within this process to apply that",
        EventName = "HasPlace")]
    public static partial void ShardAssigned(ILogger log, string name, string shard);

    /// <summary>A data node starts without a shard assignment.</summary>
    [LoggerMessage(16, LogLevel.Information,
        "{Name} is a spare: it has no shard and holds no keys. It waits until the sentinels assign it to a new shard or to one that lacks a node. "
            + "akkakv cluster plan SENTINEL shows what they plan")]
    public static partial void IsSpare(ILogger log, string name);

    /// <summary>Scripting is unavailable. EVAL, FCALL and similar commands are answered with this reason.</summary>
    [LoggerMessage(15, LogLevel.Warning, "{Reason}")]
    public static partial void NoScripts(ILogger log, string reason);
}
