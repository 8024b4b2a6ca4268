using AkkaKv.Network;
using AkkaKv.Node.DataNode;

namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// With <c>appendfsync always</c>, the requests that arrive together at a socket thread are executed first and then share one fsync, which the keyspace actor
/// runs on that same thread. Used only inside the keyspace actor.
/// </summary>
/// <param name="network">Runs a callback at the end of the socket thread's event loop iteration.</param>
/// <param name="keyspace">The keyspace's mailbox.</param>
/// <param name="fsync">Writes and fsyncs the pending bytes of the append-only file.</param>
internal sealed class GroupCommitFsync(INetwork network, IMailbox keyspace, Action fsync) : IKeyspaceWorkItem
{
    private Action? _post;
    private long _excludedOffset = -1;
    private bool _isScheduled;

    /// <summary>
    /// Whether group commit will fsync the bytes appended to the append-only file, at the end of the socket thread's event loop iteration. If not, the caller
    /// must wake the file's background writer.
    /// </summary>
    public bool TrySchedule(AofStream stream)
    {
        if (_isScheduled || stream is not { IsAlways: true, WaitingBytes: > 0 } || stream.EndOffset == _excludedOffset)
        {
            return _isScheduled;
        }

        _isScheduled = network.TryAtEndOfRound(_post ??= () => keyspace.Post(this));
        return _isScheduled;
    }

    /// <summary>Resets the group commit state when the node starts a new stream of writes to the append-only file.</summary>
    public void Reset() => _excludedOffset = -1;

    /// <summary>Excludes the bytes appended so far from group commit, so that the append-only file's background writer fsyncs them instead.</summary>
    public void Exclude(AofStream stream) => _excludedOffset = stream.EndOffset;

    /// <inheritdoc/>
    public void Execute(KeyspaceWorkContext turn)
    {
        _isScheduled = false;
        fsync();
    }
}
