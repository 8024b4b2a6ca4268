using System.Text;
using AkkaKv.Engine.State;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Keeps a replica's <see cref="LostWriteList"/> in a file, so that it still reports the losses if it restarts while its master is away.</summary>
/// <remarks>
/// A disk error is only logged: incomplete data are saved without a replication position, so a handover needs a new snapshot anyway.
/// <para>
/// WAIT counts such a replica, because Redis's FAILOVER would pause writes without end for a replica that confirms nothing. REPLCONF LOST-WRITES ACCEPT holds
/// until the list grows, a new snapshot arrives or the replica restarts.
/// </para>
/// </remarks>
internal sealed class LostWriteJournal(ReplicationContext context, string directory)
{
    private readonly StateFile _file = new(context.Machine.Disk, directory, "lost-writes.txt");
    private int _savedCount;

    private LostWriteList List => context.Engine.LostWrites;

    /// <summary>Sets the list after the node has loaded its files.</summary>
    /// <param name="leftOut">What the load has left out.</param>
    /// <param name="isReplica">If false, the data are authoritative, as after a promotion.</param>
    /// <param name="hasPosition">Whether the files have a replication position. They are then older than the saved losses.</param>
    public void Restore(IReadOnlyList<string> leftOut, bool isReplica, bool hasPosition)
    {
        string[] saved = [];
        UseDisk(() => saved = Encoding.UTF8.GetString(_file.Read() ?? []).Split('\n', StringSplitOptions.RemoveEmptyEntries));
        _savedCount = saved.Length;
        foreach (var line in saved)
        {
            context.Log.Warning("Before this start, the node lacked data of its master. {0}", line);
        }

        Reset(isReplica ? leftOut.Concat(hasPosition ? [] : saved) : []);
    }

    /// <inheritdoc cref="LostWriteList.Reset"/>
    public void Reset(IEnumerable<string> lines)
    {
        List.Reset(lines);
        if (_savedCount > 0 || List.Lines.Count > 0)
        {
            Save();
        }
    }

    /// <summary>Saves the list if it has grown. The list is bounded, so a stream of failing commands causes few writes.</summary>
    public void SaveAdditions()
    {
        if (List.Lines.Count != _savedCount)
        {
            Save();
        }
    }

    private void Save()
    {
        _savedCount = List.Lines.Count;
        var text = string.Join('\n', List.Lines) + '\n';
        Action write = _savedCount == 0 ? _file.Delete : () => _file.Write(Encoding.UTF8.GetBytes(text));
        context.DiskQueue.Add(() => UseDisk(write));
    }

    private void UseDisk(Action step)
    {
        try
        {
            step();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            context.Log.Warning("{0} cannot be used, so slave_data_may_differ may be wrong after a restart: {1}", _file.FilePath, e.Message);
        }
    }
}
