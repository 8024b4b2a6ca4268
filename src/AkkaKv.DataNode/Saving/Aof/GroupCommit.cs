using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// The requests that arrive together at a socket thread share one write to the append-only file, and with <c>always</c> one fsync. That thread makes the
/// calls at the end of its round, outside the keyspace actor. If the disk stalls, the keyspace stays free and another thread takes over the sockets.
/// </summary>
internal sealed class GroupCommit : IKeyspaceWorkItem
{
    private readonly INetwork _network;
    private readonly AofWriter _writer;
    private readonly Action _progressed;
    private readonly Action _run;
    private bool _isScheduled;
    private bool _wasDeclined;

    /// <param name="network">Provides the socket threads.</param>
    /// <param name="keyspace">The keyspace's mailbox.</param>
    /// <param name="writer">The writer of the open file.</param>
    /// <param name="progressed">Called inside the keyspace actor after each attempt to write.</param>
    public GroupCommit(INetwork network, IMailbox keyspace, AofWriter writer, Action progressed)
    {
        (_network, _writer, _progressed) = (network, writer, progressed);
        Action write = () => _wasDeclined = !writer.TryWriteInline(), report = () => keyspace.Post(this);
        _run = () => network.RunBlocking(write, report);
    }

    /// <summary>Whether a socket thread will write the pending bytes. If not, the caller must wake the worker. Called inside the keyspace actor.</summary>
    public bool TrySchedule()
    {
        if (!_isScheduled && _wasDeclined)
        {
            _wasDeclined = false;
            return false;
        }

        if (!_writer.SuitsInline)
        {
            return false;
        }

        _isScheduled = _isScheduled || _network.TryAtEndOfRound(_run);
        return _isScheduled;
    }

    /// <inheritdoc/>
    public void Execute(KeyspaceWorkContext turn)
    {
        _isScheduled = false;
        _progressed();
    }
}
