using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration.State;

/// <summary>The directories of a machine's further shard copies. They are inside its own, whose lock covers them.</summary>
/// <param name="disk">The disk, on which the machine's directory is pinned.</param>
/// <param name="configuration">The configuration with which the machine has started.</param>
/// <param name="log">The process's log.</param>
internal sealed class MachineCopyDirectories(IDisk disk, LoadedConfiguration configuration, ILogger log) : ICopyDirectories
{
    private readonly NodeSettings _machine = configuration.Settings!;

    /// <summary>Whether a copy has ended without saving its data.</summary>
    public bool HasLostData { get; private set; }

    /// <inheritdoc/>
    public IReadOnlyList<int> FindAssigned() =>
        CopyDirectories.List(disk, _machine.StateDirectory).FindAll(copy => disk.FileExists(Path.Combine(PathOf(copy), ShardAssignmentFile.Name)));

    /// <inheritdoc/>
    public NodeSettings Open(int copy)
    {
        DurableFiles.CreateDirectory(disk, PathOf(copy));

        // The previous process may have ended between creating or renaming something and its fsync.
        DurableFiles.SyncExistingDirectory(disk, Path.GetDirectoryName(PathOf(copy))!);
        DurableFiles.SyncExistingDirectory(disk, PathOf(copy));
        var problems = new List<string>();
        (NodeSettings settings, IReadOnlyList<string> overruled) = ConfigurationLoader.LoadCopy(disk, configuration, copy, problems);
        if (problems.Count > 0)
        {
            throw new NodeStartException(string.Join(' ', problems));
        }

        ConfigRewriteLayer.Drop(disk, settings.StateDirectory, overruled, log);
        return settings;
    }

    /// <inheritdoc/>
    public void Assign(int copy, ShardAssignmentChange change)
    {
        new ShardAssignmentFile(disk, PathOf(copy)).Change(change.Shard, _machine.Values, staysInCluster: true, change.HasRedundantFiles);
        NodeLog.ShardAssigned(log, $"Copy {copy} of {_machine.Name}", change.Shard?.Name ?? ShardReassignment.NoShard);
    }

    /// <inheritdoc/>
    public void OnDataLost() => HasLostData = true;

    private string PathOf(int copy) => CopyDirectories.PathOf(_machine.StateDirectory, copy);
}
